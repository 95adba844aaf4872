package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.KnownRing;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.change.Change;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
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
    public Set<Integer> unreliable(Ring ring) {
        ClusterView view = publisher.current();
        Set<Integer> dead = new TreeSet<>();
        for (Member member : ring.members().all()) {
            boolean other = member.index() != view.selfIndex();
            boolean gone = other && view.peer(member.index()).liveness().isGone();
            if (gone || (other && membership.isRestored(member.id()))) {
                dead.add(member.index());
            }
        }
        return dead;
    }

    /** Whether this node is cut off from the other regions' voters, and too few remain to decide a ring version. */
    public boolean isCutOffFromVoters(Ring ring) {
        if (!ring.regions().isSeveral()) {
            return false;
        }
        ClusterView view = publisher.current();
        List<Integer> voters = ring.group().nodes();
        long present = voters.stream()
                .filter(node -> ring.isLocal(node) || view.peer(node).liveness() == Liveness.ALIVE)
                .count();
        return present <= voters.size() / 2;
    }

    /** Returns the members that are not gone and report a condition, including this node. */
    Set<Integer> reporting(Condition condition) {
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
    Set<Integer> silent(Ring ring) {
        return register.abstaining(ring);
    }

    /** Returns the unreliable members, and those that this node has not seen since it started. */
    Set<Integer> unavailable(Ring ring) {
        Set<Integer> nodes = unreliable(ring);
        ring.members().all().stream()
                .filter(member -> !liveness(member).isPresent())
                .forEach(member -> nodes.add(member.index()));
        return nodes;
    }

    /** Whether a majority of the voters can vote without these members. */
    boolean canDecideWithout(Ring ring, Collection<Integer> lost) {
        Set<Integer> absent = new TreeSet<>(lost);
        absent.addAll(unavailable(ring));
        absent.addAll(silent(ring));
        return ring.group().outlives(absent);
    }

    /** Applies {@code step} to the newest ring and proposes the result. */
    public void propose(Function<Ring, Change> step, Consumer<ProposalResult> onProposed) {
        Ring ring = ring();
        if (ring == null) {
            onProposed.accept(new ProposalResult.NotPossible("no ring is known"));
            return;
        }
        Change change = step.apply(ring);
        if (change instanceof Change.Changed changed) {
            membership.onProposal(changed.next().epoch());
            register.propose(changed.next(), onProposed);
        } else {
            onProposed.accept(new ProposalResult.NotPossible(
                    ((Change.Refused) change).refusal().text()));
        }
    }
}
