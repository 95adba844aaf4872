package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.OwnerVerification;
import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.node.cluster.transport.TransferMessage.VerifiedCopy;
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
    record NextSteps(Set<Integer> sealed, Map<Integer, List<SourceState>> toSeal) {}

    /**
     * @param ring the ring that the next version would follow
     * @param live the members that are not known to be dead
     * @param states the live members' reports by node index; members that did not respond are absent
     */
    static NextSteps nextSteps(Ring ring, Set<Integer> live, Map<Integer, MovesState> states) {
        Set<Integer> sealed = new TreeSet<>();
        Map<Integer, List<SourceState>> toSeal = new TreeMap<>();
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            if (!ring.target(p).isEmpty()) {
                List<OwnerReport> owners = ownerReports(ring, p, live, states);
                if (ring.hasOnlyLostOwners(p)) {
                    if (newOwnersAreReady(ring, p, states)) {
                        sealed.add(p);
                    }
                } else if (owners != null && !owners.isEmpty()) {
                    evaluate(ring, p, owners, new MemberProgress(live, states), new NextSteps(sealed, toSeal));
                }
            }
        }
        return new NextSteps(sealed, toSeal);
    }

    /**
     * Whether all new owners have reinstated any data that they kept of a partition. Lost owners accept no more writes,
     * so they need no seal.
     */
    private static boolean newOwnersAreReady(Ring ring, int partition, Map<Integer, MovesState> states) {
        return Arrays.stream(ring.target(partition).toArray())
                .allMatch(node -> findVerifiedCopy(states.get(node), partition, ring.changedAt(partition)) != null);
    }

    private record OwnerReport(int node, SourceState sourceState) {}

    private record MemberProgress(Set<Integer> live, Map<Integer, MovesState> states) {}

    private static void evaluate(
            Ring ring, int partition, List<OwnerReport> owners, MemberProgress progress, NextSteps next) {
        if (owners.stream().allMatch(owner -> owner.sourceState.sealed())) {
            next.sealed.add(partition);
            return;
        }
        List<Integer> verifiers = verifiers(ring, partition, progress.live);
        boolean verified = keepsMajority(ring, partition, verifiers, owners.size())
                && verifiers.stream().allMatch(node -> hasVerified(progress.states.get(node), node, partition, owners));
        if (verified) {
            owners.forEach(owner -> next.toSeal
                    .computeIfAbsent(owner.node, node -> new ArrayList<>())
                    .add(owner.sourceState));
        }
    }

    /**
     * Whether the data will be on a majority of a shrinking replica set, or on all its owners that survive. Strong keys
     * always need this. Other keys need it if the switch would leave them with fewer live owners.
     */
    private static boolean keepsMajority(Ring ring, int partition, List<Integer> verifiers, int liveOwners) {
        ReplicaSet target = ring.target(partition);
        return (!ring.hasAcceptors() && verifiers.size() >= liveOwners)
                || !survivorsMustVerify(ring, partition)
                || verifiers.size() > target.size() / 2
                || (!verifiers.isEmpty()
                        && Arrays.stream(target.toArray())
                                .allMatch(node -> verifiers.contains(node) || ring.isLost(node)));
    }

    /** Returns the live owners' reports for a partition, or {@code null} if one has none for this ring yet. */
    private static @Nullable List<OwnerReport> ownerReports(
            Ring ring, int partition, Set<Integer> live, Map<Integer, MovesState> states) {
        List<OwnerReport> owners = new ArrayList<>();
        for (int node : ring.current(partition).toArray()) {
            if (!live.contains(node)) {
                continue;
            }
            MovesState state = states.get(node);
            SourceState sourceState = state == null
                    ? null
                    : state.sources().stream()
                            .filter(candidate -> candidate.partition() == partition
                                    && candidate.targetEpoch() == ring.changedAt(partition))
                            .findFirst()
                            .orElse(null);
            if (sourceState == null) {
                return null;
            }
            owners.add(new OwnerReport(node, sourceState));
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
    private static List<Integer> verifiers(Ring ring, int partition, Set<Integer> live) {
        List<Integer> verifiers = new ArrayList<>();
        for (int node : ring.target(partition).toArray()) {
            boolean stays = ring.current(partition).contains(node);
            if (!stays || (survivorsMustVerify(ring, partition) && live.contains(node))) {
                verifiers.add(node);
            }
        }
        return verifiers;
    }

    private static @Nullable VerifiedCopy findVerifiedCopy(
            @Nullable MovesState state, int partition, long attemptEpoch) {
        return state == null
                ? null
                : state.verified().stream()
                        .filter(candidate ->
                                candidate.partition() == partition && candidate.targetEpoch() == attemptEpoch)
                        .findFirst()
                        .orElse(null);
    }

    private static boolean hasVerified(
            @Nullable MovesState state, int verifier, int partition, List<OwnerReport> owners) {
        VerifiedCopy copy =
                findVerifiedCopy(state, partition, owners.get(0).sourceState.targetEpoch());
        return copy != null
                && owners.stream().filter(owner -> owner.node != verifier).allMatch(owner -> isProven(copy, owner));
    }

    private static boolean isProven(VerifiedCopy checked, OwnerReport owner) {
        for (OwnerVerification proof : checked.verifications()) {
            if (proof.source() == owner.node) {
                return proof.bootCounter() == owner.sourceState.bootCounter()
                        && proof.missedWrites() == owner.sourceState.missedWrites();
            }
        }
        return false;
    }
}
