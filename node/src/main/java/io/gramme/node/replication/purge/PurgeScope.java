package io.gramme.node.replication.purge;

import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Decides which owners take part in the purges of a partition, across all regions, and when. Pure. */
final class PurgeScope {
    private static final long FOLD_STEP_MILLIS = 60_000;

    private PurgeScope() {}

    /**
     * Whether the partition's owners are settled everywhere. While it moves, or a region is filling or leaving, records
     * are copied in bulk, and a copy could outlast the ledger entry of its key.
     */
    static boolean hasStableOwners(Ring ring, int partition) {
        return !ring.isMovingAnywhere(partition)
                && ring.regions().all().stream().allMatch(Region::isServing);
    }

    /**
     * Returns a node's place in the order in which owners take over a purge: first the owners of the home region, then
     * those of the other regions.
     *
     * @return -1 if the node is not an owner, or if the partition is not {@linkplain #hasStableOwners settled}
     */
    static int rank(Ring ring, int partition, int node) {
        if (!hasStableOwners(ring, partition)) {
            return -1;
        }
        int[] home = ring.regions().home().current(partition).toArray();
        return IntStream.concat(Arrays.stream(home), Arrays.stream(ring.ownersInAllRegions(partition)))
                .distinct()
                .boxed()
                .toList()
                .indexOf(node);
    }

    /** Returns the current and target owners of all regions, except one node. */
    static List<Integer> otherOwners(Ring ring, int partition, int self) {
        return ring.regions().all().stream()
                .flatMapToInt(region -> IntStream.concat(
                        Arrays.stream(region.current(partition).toArray()),
                        Arrays.stream(region.target(partition).toArray())))
                .filter(owner -> owner != self)
                .distinct()
                .boxed()
                .toList();
    }

    /**
     * Returns the time by which a fold judges the age of receipts. A round between regions takes so long that some
     * receipt of a busy document would always become old during it, and the owners would never agree. The time
     * therefore advances in steps.
     */
    static long foldMillis(Ring ring, long wallMillis) {
        return ring.regions().isMultiRegion() ? wallMillis - Math.floorMod(wallMillis, FOLD_STEP_MILLIS) : wallMillis;
    }
}
