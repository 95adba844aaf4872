package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.transport.TransferMessage.Checked;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.Owned;
import io.gramme.node.cluster.transport.TransferMessage.Proof;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Decides from the members' reports when a partition may switch. Pure. */
final class SwitchRules {
    private SwitchRules() {}

    /**
     * The next steps.
     *
     * @param sealed partitions that all live owners have sealed, and that may therefore switch
     * @param toSeal by owner, the partitions that it should seal
     */
    record Next(Set<Integer> sealed, Map<Integer, List<Owned>> toSeal) {}

    /**
     * @param ring the ring that the next version would follow
     * @param live the members that are not known to be dead
     * @param states the live members' reports by node index; members that did not respond are absent
     */
    static Next next(Ring ring, Set<Integer> live, Map<Integer, MovesState> states) {
        Set<Integer> sealed = new TreeSet<>();
        Map<Integer, List<Owned>> toSeal = new TreeMap<>();
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            if (!ring.target(p).isEmpty()) {
                List<OwnedBy> owners = owners(ring, p, live, states);
                if (ring.hasOnlyLostOwners(p)) {
                    if (newOwnersAreReady(ring, p, states)) {
                        sealed.add(p);
                    }
                } else if (owners != null && !owners.isEmpty()) {
                    evaluate(ring, p, owners, new Known(live, states), new Next(sealed, toSeal));
                }
            }
        }
        return new Next(sealed, toSeal);
    }

    /**
     * Whether all new owners have reinstated any data that they kept of a partition. Lost owners accept no more writes,
     * so they need no seal.
     */
    private static boolean newOwnersAreReady(Ring ring, int partition, Map<Integer, MovesState> states) {
        return Arrays.stream(ring.target(partition).toArray())
                .allMatch(node -> checked(states.get(node), partition, ring.changedAt(partition)) != null);
    }

    private record OwnedBy(int node, Owned owned) {}

    private record Known(Set<Integer> live, Map<Integer, MovesState> states) {}

    private static void evaluate(Ring ring, int partition, List<OwnedBy> owners, Known known, Next next) {
        if (owners.stream().allMatch(owner -> owner.owned.sealed())) {
            next.sealed.add(partition);
            return;
        }
        List<Integer> checkers = checkers(ring, partition, known.live);
        boolean checked = keepsMajority(ring, partition, checkers, owners.size())
                && checkers.stream().allMatch(node -> isChecked(known.states.get(node), node, partition, owners));
        if (checked) {
            owners.forEach(owner -> next.toSeal
                    .computeIfAbsent(owner.node, node -> new ArrayList<>())
                    .add(owner.owned));
        }
    }

    /**
     * Whether the data will be on a majority of a shrinking replica set, or on all its owners that survive. Strong keys
     * always need this. Other keys need it if the switch would leave them with fewer live owners.
     */
    private static boolean keepsMajority(Ring ring, int partition, List<Integer> checkers, int liveOwners) {
        ReplicaSet target = ring.target(partition);
        return (!ring.hasAcceptors() && checkers.size() >= liveOwners)
                || !survivorsMustVerify(ring, partition)
                || checkers.size() > target.size() / 2
                || (!checkers.isEmpty()
                        && Arrays.stream(target.toArray())
                                .allMatch(node -> checkers.contains(node) || ring.isLost(node)));
    }

    /** Returns the live owners' reports for a partition, or {@code null} if one has none for this ring yet. */
    private static @Nullable List<OwnedBy> owners(
            Ring ring, int partition, Set<Integer> live, Map<Integer, MovesState> states) {
        List<OwnedBy> owners = new ArrayList<>();
        for (int node : ring.current(partition).toArray()) {
            if (!live.contains(node)) {
                continue;
            }
            MovesState state = states.get(node);
            Owned owned = state == null
                    ? null
                    : state.owned().stream()
                            .filter(one -> one.partition() == partition && one.attempt() == ring.changedAt(partition))
                            .findFirst()
                            .orElse(null);
            if (owned == null) {
                return null;
            }
            owners.add(new OwnedBy(node, owned));
        }
        return owners;
    }

    /**
     * Whether the replica set shrinks, in which case the remaining owners must verify that they have the departing
     * owners' data.
     */
    static boolean survivorsMustVerify(Ring ring, int partition) {
        ReplicaSet current = ring.current(partition);
        ReplicaSet target = ring.target(partition);
        return !target.isEmpty() && target.size() < current.size();
    }

    /**
     * Returns the nodes that must verify their copy: all new owners and, if the replica set shrinks, all remaining live
     * owners.
     */
    private static List<Integer> checkers(Ring ring, int partition, Set<Integer> live) {
        List<Integer> checkers = new ArrayList<>();
        for (int node : ring.target(partition).toArray()) {
            boolean stays = ring.current(partition).contains(node);
            if (!stays || (survivorsMustVerify(ring, partition) && live.contains(node))) {
                checkers.add(node);
            }
        }
        return checkers;
    }

    private static @Nullable Checked checked(@Nullable MovesState state, int partition, long attempt) {
        return state == null
                ? null
                : state.checked().stream()
                        .filter(one -> one.partition() == partition && one.attempt() == attempt)
                        .findFirst()
                        .orElse(null);
    }

    private static boolean isChecked(@Nullable MovesState state, int checker, int partition, List<OwnedBy> owners) {
        Checked checked = checked(state, partition, owners.get(0).owned.attempt());
        return checked != null
                && owners.stream().filter(owner -> owner.node != checker).allMatch(owner -> isProven(checked, owner));
    }

    private static boolean isProven(Checked checked, OwnedBy owner) {
        for (Proof proof : checked.proofs()) {
            if (proof.source() == owner.node) {
                return proof.boot() == owner.owned.boot() && proof.marks() == owner.owned.marks();
            }
        }
        return false;
    }
}
