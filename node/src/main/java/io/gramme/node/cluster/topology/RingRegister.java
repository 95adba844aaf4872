package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.membership.KnownRing;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.cluster.register.Decision;
import io.gramme.node.cluster.register.MessageCodec;
import io.gramme.node.cluster.register.ProposalPlan;
import io.gramme.node.cluster.register.RegisterId;
import io.gramme.node.cluster.register.RegisterOutcome;
import io.gramme.node.cluster.register.Reply;
import io.gramme.node.cluster.register.Request;
import io.gramme.node.cluster.register.Value;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterReply;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterRequest;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.codec.Decoded;
import io.gramme.ring.codec.RingCodec;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next ring version with the current version's voters, and votes if this node is one of them. Runs at most
 * one proposal of each kind at a time. Confined to the control loop.
 */
public final class RingRegister {
    private static final int BUDGET_MILLIS = 5_000;
    /** A shorter budget, because a proposal for a new term usually gets no majority and is retried. */
    private static final int TERM_BUDGET_MILLIS = 2_000;

    /** The first attempt succeeds if two fsyncs take no longer than this. */
    private static final int PHASE_MILLIS = 500;
    /** Also allows for a round trip between regions, and for the handshake of a new connection. */
    private static final int WIDE_AREA_PHASE_MILLIS = 1_500;

    private final Ports ports;
    private final RingStore ringStore;
    private final AcceptorShell acceptor;
    /** Whether a proposal in the current term is in progress. */
    private boolean proposing;

    /**
     * The dependencies.
     *
     * @param isPeerAbstaining whether another node reports that it cannot vote on the next ring
     */
    record Ports(
            ProposalShell.Ports proposals,
            Transport control,
            LocalIdentity identity,
            Predicate<NodeId> isPeerAbstaining) {}

    RingRegister(Ports ports, RingStore ringStore, AcceptorShell acceptor) {
        this.ports = ports;
        this.ringStore = ringStore;
        this.acceptor = acceptor;
        ringStore.onRing(this::onRing);
    }

    /**
     * Proposes the successor of the known ring.
     *
     * @param next a ring whose epoch is the next number in the known ring's term
     * @param onResult called once on this loop, within about 5 s
     */
    public void propose(Ring next, Consumer<ProposalResult> onResult) {
        KnownRing known = ringStore.known();
        String refusalReason = refusalReason(known, next);
        if (known == null || refusalReason != null) {
            onResult.accept(new ProposalResult.NotProposed(refusalReason == null ? "no ring is known" : refusalReason));
            return;
        }
        proposing = true;
        propose(known, next, known.ring().voters().nodes(), BUDGET_MILLIS, onResult);
    }

    /**
     * Proposes a ring in the next term to members that lost their promises of this term in a restore. It needs a
     * majority of all members, because a minority might have been left behind by a running cluster. It does not wait
     * for a proposal in this term, which may need the new term to succeed, and may be repeated until then.
     */
    void proposeTerm(Ring next, Consumer<ProposalResult> onResult) {
        KnownRing known = ringStore.known();
        if (known == null
                || !mustAbstain(known.ring())
                || !next.epoch().equals(known.ring().epoch().nextTerm())) {
            onResult.accept(new ProposalResult.NotProposed("there is no new term to decide"));
            return;
        }
        List<Integer> members = known.ring().members().active().stream()
                .map(Member::index)
                .limit(ProposalPlan.MAX_ACCEPTORS)
                .toList();
        int budgetMillis = known.ring().regions().isMultiRegion() ? BUDGET_MILLIS : TERM_BUDGET_MILLIS;
        propose(known, next, members, budgetMillis, onResult);
    }

    /** How long the first attempt waits for each phase's responses from the members of this ring. */
    static int phaseMillis(Ring ring) {
        return ring.regions().isMultiRegion() ? WIDE_AREA_PHASE_MILLIS : PHASE_MILLIS;
    }

    private void propose(
            KnownRing known, Ring next, List<Integer> acceptors, int budgetMillis, Consumer<ProposalResult> onResult) {
        ProposalPlan plan = new ProposalPlan(
                idOf(known.ring(), next.epoch()),
                acceptors,
                Value.of(RingCodec.encode(next)),
                Math.max(0, ownIndexIn(known.ring())),
                ports.proposals().randomness().nextLong(),
                budgetMillis,
                phaseMillis(known.ring()));
        ProposalShell.start(plan, ports.proposals(), acceptorClient(known.ring()), outcome -> {
            if (next.epoch().term() == known.ring().epoch().term()) {
                proposing = false;
            }
            if (outcome instanceof RegisterOutcome.Decided decided) {
                notifyNewMembers(known.ring(), new Decision(plan.id(), decided.value()));
            }
            onResult.accept(toResult(next, outcome));
        });
    }

    /**
     * Sends the decision to new ring members, which receive requests as soon as the ring is in effect anywhere. Voters
     * learn it from the proposal, and other members by gossip.
     */
    private void notifyNewMembers(Ring before, Decision decision) {
        if (!(RingCodec.decode(decision.value().bytes()) instanceof Decoded.Valid<Ring> after)) {
            return;
        }
        RegisterRequest learn = new RegisterRequest(MessageCodec.encode(new Request.Learn(decision)));
        for (Member member : after.value().members().all()) {
            boolean isNew = before.members().byId(member.id()).isEmpty();
            if (isNew && !member.id().equals(self())) {
                ports.control().send(member.id(), learn);
            }
        }
    }

    private @Nullable String refusalReason(@Nullable KnownRing known, Ring next) {
        if (known == null) {
            return "no ring is known yet";
        }
        if (ringStore.hasConflictingRings()) {
            return "two different rings have the same epoch, so ring changes are suspended";
        }
        if (proposing) {
            return "another proposal from this node is in progress";
        }
        return next.epoch().equals(known.ring().epoch().next())
                ? null
                : "ring " + next.epoch() + " does not follow the known ring "
                        + known.ring().epoch();
    }

    private ProposalResult toResult(Ring next, RegisterOutcome outcome) {
        if (outcome instanceof RegisterOutcome.Decided decided) {
            return adoptDecided(next, decided.value());
        }
        if (outcome instanceof RegisterOutcome.Superseded superseded) {
            return adoptDecided(next, superseded.newest().value());
        }
        return new ProposalResult.Unknown(
                outcome instanceof RegisterOutcome.Unknown unknown && unknown.mayTakeEffect());
    }

    private ProposalResult adoptDecided(Ring next, Value value) {
        Decoded<Ring> decoded = RingCodec.decode(value.bytes());
        if (decoded instanceof Decoded.Valid<Ring> valid) {
            ringStore.offer(valid.value());
            return valid.value().equals(next.seenFromHome())
                    ? new ProposalResult.Decided(next)
                    : new ProposalResult.Superseded(valid.value());
        }
        return new ProposalResult.Unknown(false);
    }

    private AcceptorClient acceptorClient(Ring ring) {
        return (node, request, onReply) -> {
            Member member = ring.member(node);
            if (member == null) {
                return;
            }
            if (member.id().equals(self())) {
                handle(request, onReply);
            } else if (request instanceof Request.Learn) {
                ports.control().send(member.id(), new RegisterRequest(MessageCodec.encode(request)));
            } else {
                RegisterRequest message = new RegisterRequest(MessageCodec.encode(request));
                ports.control().request(member.id(), message, BUDGET_MILLIS, outcome -> {
                    if (outcome instanceof RegisterReply reply) {
                        deliver(reply, onReply);
                    }
                });
            }
        };
    }

    /** Delivers a reply. A malformed one is treated as no reply. */
    static void deliver(RegisterReply message, Consumer<Reply> onReply) {
        Reply reply;
        try {
            reply = MessageCodec.decodeReply(message.body());
        } catch (IllegalArgumentException e) {
            return;
        }
        onReply.accept(reply);
    }

    /** Passes a proposer's request to this node's acceptor. A decided ring is adopted before its register closes. */
    void handle(Request request, Consumer<Reply> onReply) {
        if (request instanceof Request.Learn learn) {
            ringStore.offer(learn.decision().value().bytes());
        }
        Decision before = acceptor.newestDecision();
        acceptor.handle(request, mayVote(request.id()) || mayVoteForTerm(request.id()), onReply);
        Decision after = acceptor.newestDecision();
        if (after != null && !after.equals(before)) {
            ringStore.offer(after.value().bytes());
        }
    }

    /** Whether the register belongs to this cluster. */
    boolean belongsToCluster(RegisterId id) {
        KnownRing known = ringStore.known();
        return known != null && idOf(known.ring(), known.ring().epoch()).sameCluster(id);
    }

    /**
     * Only the previous ring version's voters may vote. After a restore, that version must also be newer than the
     * restore, because the node's earlier promises are lost.
     */
    private boolean mayVote(RegisterId id) {
        KnownRing known = ringStore.known();
        if (known == null || ringStore.hasConflictingRings()) {
            return false;
        }
        Ring ring = known.ring();
        return id.equals(idOf(ring, ring.epoch().next()))
                && ring.voters().contains(ownIndexIn(ring))
                && !ports.identity().current().mustAbstainAfter(ring.epoch().packed());
    }

    /**
     * A member may vote on a new term if it may have lost its promises in this term. All members may if too many voters
     * have lost theirs to form a majority. No acceptor can have earlier promises in a new term.
     */
    private boolean mayVoteForTerm(RegisterId id) {
        KnownRing known = ringStore.known();
        return known != null
                && !ringStore.hasConflictingRings()
                && id.equals(idOf(known.ring(), known.ring().epoch().nextTerm()))
                && (mustAbstain(known.ring())
                        || !known.ring().voters().hasMajorityWithout(restoredVoters(known.ring())));
    }

    /**
     * Like {@link #restoredVoters}, but includes this node while it still waits for a peer's epoch after a restore. The
     * only survivor of a cluster would wait forever, so a recovery must not count on its vote.
     */
    Set<Integer> abstainingVoters(Ring ring) {
        Set<Integer> voters = restoredVoters(ring);
        int self = ownIndexIn(ring);
        if (ring.voters().contains(self)
                && ports.identity().current().votesAfterEpoch() == DiskIdentity.PEER_EPOCH_UNKNOWN) {
            voters.add(self);
        }
        return voters;
    }

    /** Returns the live voters that cannot vote because their disks were restored. */
    private Set<Integer> restoredVoters(Ring ring) {
        Set<Integer> voters = new TreeSet<>();
        for (int voter : ring.voters().nodes()) {
            Member member = ring.member(voter);
            boolean isSelf = member != null && member.id().equals(self());
            if (isSelf
                    ? mustAbstain(ring)
                    : member != null && ports.isPeerAbstaining().test(member.id())) {
                voters.add(voter);
            }
        }
        return voters;
    }

    /** Whether this member's disk was restored and no later ring version has named it. */
    boolean mustAbstain(Ring ring) {
        long votesAfter = ports.identity().current().votesAfterEpoch();
        return !ringStore.hasConflictingRings()
                && votesAfter != DiskIdentity.PEER_EPOCH_UNKNOWN
                && ports.identity().current().mustAbstainAfter(ring.epoch().packed())
                && ownIndexIn(ring) != ClusterView.NOT_JOINED;
    }

    /** Closes the registers up to an adopted ring, however this node learned of it. */
    private void onRing(KnownRing ring) {
        RegisterId id = idOf(ring.ring(), ring.ring().epoch());
        Value value = Value.of(RingCodec.encode(ring.ring()));
        acceptor.handle(new Request.Learn(new Decision(id, value)), false, reply -> {});
    }

    private int ownIndexIn(Ring ring) {
        return ring.members().byId(self()).map(Member::index).orElse(ClusterView.NOT_JOINED);
    }

    private NodeId self() {
        return ports.identity().current().node();
    }

    private static RegisterId idOf(Ring ring, Epoch epoch) {
        return new RegisterId(
                ring.shape().cluster().high(), ring.shape().cluster().low(), epoch.term(), epoch.number());
    }
}
