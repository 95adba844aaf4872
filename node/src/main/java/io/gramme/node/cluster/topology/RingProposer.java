package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.KnownRing;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.membership.RefusingMembers;
import io.gramme.ring.Member;
import io.gramme.ring.Refusal;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Proposes changes to the newest ring, and identifies the unreliable members to exclude from the next voters. Confined
 * to the control loop.
 */
public final class RingProposer {
    private final RingStore ringStore;
    private final RingRegister register;
    private final Membership membership;
    private final ClusterViewPublisher publisher;

    public RingProposer(
            RingStore ringStore, RingRegister register, Membership membership, ClusterViewPublisher publisher) {
        this.ringStore = ringStore;
        this.register = register;
        this.membership = membership;
        this.publisher = publisher;
    }

    @Nullable
    public Ring ring() {
        KnownRing known = ringStore.known();
        return known == null ? null : known.ring();
    }

    ClusterView view() {
        return publisher.current();
    }

    Membership membership() {
        return membership;
    }

    /** The failure detector's verdict on a member, which may be this node. */
    Liveness liveness(Member member) {
        return member.id().equals(membership.self()) ? Liveness.ALIVE : membership.liveness(member.id());
    }

    RingStore ringStore() {
        return ringStore;
    }

    /** Returns the members that are dead, or restored and not named by a later ring version. */
    public Set<Integer> unreliableMembers(Ring ring) {
        ClusterView view = publisher.current();
        Set<Integer> nodes = new TreeSet<>();
        for (Member member : ring.members().all()) {
            boolean isPeer = member.index() != view.selfIndex();
            boolean gone = isPeer && view.peer(member.index()).liveness().isDeadOrLeft();
            if (gone || (isPeer && membership.reports().isRestored(member.id()))) {
                nodes.add(member.index());
            }
        }
        return nodes;
    }

    RefusingMembers refusingMembers(Ring ring) {
        return new RefusingMembers(publisher.current(), ring);
    }

    /** Returns a refusal to give up these members if one that looks absent shows a sign of life, or else {@code null}. */
    PlanResult.@Nullable Refused refuseIfSignOfLife(Ring ring, Predicate<Member> isGivenUp) {
        return refusingMembers(ring)
                .signOfLife(isGivenUp)
                .map(sign -> new PlanResult.Refused(
                        Refusal.Reason.STILL_NEEDED.text(),
                        sign + "; correct that as gramme cluster status advises, or stop it and wait for two minutes"))
                .orElse(null);
    }

    /** Whether this node was removed from the ring, which may be newer than the given one. */
    boolean isRemoved(Ring ring) {
        return publisher.current().otherClusterEvidence().isRemoved(ring, membership.self());
    }

    /** Whether this node is cut off from the other regions' voters, and too few remain to decide a ring version. */
    public boolean isCutOffFromVoters(Ring ring) {
        if (!ring.regions().isMultiRegion()) {
            return false;
        }
        ClusterView view = publisher.current();
        List<Integer> voters = ring.voters().nodes();
        long present = voters.stream()
                .filter(node -> ring.isLocal(node) || view.peer(node).liveness() == Liveness.ALIVE)
                .count();
        return present <= voters.size() / 2;
    }

    /** Returns the members that are not gone and report a condition, including this node. */
    Set<Integer> membersReporting(Condition condition) {
        ClusterView view = publisher.current();
        Ring ring = view.ring();
        return ring == null
                ? Set.of()
                : ring.members().all().stream()
                        .map(Member::index)
                        .filter(node -> view.peer(node).conditions().contains(condition))
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the live voters that cannot vote because their disks were restored. */
    Set<Integer> abstainingVoters(Ring ring) {
        return register.abstainingVoters(ring);
    }

    /** Whether this member's disk was restored, so that it cannot vote on this ring's successor. */
    boolean mustAbstain(Ring ring) {
        return register.mustAbstain(ring);
    }

    /** Returns the unreliable members, and those that this node has not seen since it started. */
    Set<Integer> unavailableMembers(Ring ring) {
        Set<Integer> nodes = unreliableMembers(ring);
        ring.members().all().stream()
                .filter(member -> !liveness(member).isAliveOrSuspect())
                .forEach(member -> nodes.add(member.index()));
        return nodes;
    }

    /** Whether a majority of the voters can vote without these members. */
    boolean canDecideWithout(Ring ring, Collection<Integer> lost) {
        Set<Integer> absent = new TreeSet<>(lost);
        absent.addAll(unavailableMembers(ring));
        absent.addAll(abstainingVoters(ring));
        return ring.voters().hasMajorityWithout(absent);
    }

    /** Applies {@code step} to the newest ring and proposes the result. */
    public void propose(Function<Ring, ChangeResult> step, Consumer<ProposalResult> onResult) {
        Ring ring = ring();
        if (ring == null) {
            onResult.accept(new ProposalResult.NotProposed("no ring is known"));
            return;
        }
        ChangeResult change = step.apply(ring);
        if (change instanceof ChangeResult.Changed changed) {
            membership.onProposal(changed.next().epoch());
            register.propose(changed.next(), onResult);
        } else {
            onResult.accept(new ProposalResult.NotProposed(
                    ((ChangeResult.Refused) change).refusal().text()));
        }
    }
}
