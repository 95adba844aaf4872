package io.gramme.node.cluster.membership;

import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.ReplicaSet;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether a region may lack writes that a quorum of its owners acknowledged, and which owners in the other
 * regions can supply them. Pure.
 *
 * @param writeQuorum the configured W; a majority is assumed if that is smaller
 */
public record OwnerLoss(OwnerLiveness liveness, int writeQuorum) {
    /** Whether the selected owners may be the only ones in their replica set that stored some write. */
    public boolean formsWriteQuorum(ReplicaSet owners, IntPredicate selected) {
        return Arrays.stream(owners.toArray()).filter(selected).count() >= Math.min(writeQuorum, owners.size() / 2 + 1);
    }

    /** Whether a member was declared lost, or is known to be down while a plan removes it. */
    public boolean isAbandoned(int node) {
        return liveness.ring().isLost(node)
                || (liveness.isLostOrDownAndLeaving(node)
                        && liveness.view().peer(node).liveness().isDeadOrLeft());
    }

    /** Whether a write quorum of a partition's owners in a region is down, and at least one of them will not return. */
    public boolean needsRefill(Region region, int partition) {
        ReplicaSet owners = region.current(partition);
        return region.state() != RegionState.LEAVING
                && Arrays.stream(owners.toArray()).anyMatch(this::isAbandoned)
                && formsWriteQuorum(owners, node -> !liveness.isUp(node));
    }

    /** Returns the owners from which a region refills a partition: all that are up in the other regions. */
    public IntStream refillSources(Region region, int partition) {
        return otherRegions(region)
                .flatMapToInt(other -> Arrays.stream(other.current(partition).toArray()))
                .filter(liveness::isUp);
    }

    /**
     * Returns the owners that are down and without which a refill could miss writes. If all of a region's owners seem
     * down, it may merely be cut off, so only an operator's declaration ends the wait for them.
     */
    public IntStream awaitedOwners(Region region, int partition) {
        return otherRegions(region)
                .filter(other -> other.state() != RegionState.FILLING)
                .map(other -> other.current(partition))
                .filter(owners -> formsWriteQuorum(owners, node -> !liveness.isUp(node)))
                .flatMapToInt(owners -> {
                    boolean reachable = Arrays.stream(owners.toArray()).anyMatch(liveness::isUp);
                    IntPredicate skipped = reachable ? liveness::isLostOrDownAndLeaving : liveness.ring()::isLost;
                    return Arrays.stream(owners.toArray()).filter(node -> !liveness.isUp(node) && !skipped.test(node));
                });
    }

    private Stream<Region> otherRegions(Region region) {
        return liveness.ring().regions().all().stream().filter(other -> other.id() != region.id());
    }
}
