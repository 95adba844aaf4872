package io.gramme.node.replication.coordinator.read;

import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.ring.ReplicaSet;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/**
 * Chooses the owners that a read leaves out at first (decision 63). A busy shard queries only as many owners as the
 * quorum needs, preferring itself and then those with the fewest requests in flight. A quiet shard has capacity to
 * spare, and queries all owners for the lowest latency. Pure; one per shard.
 */
public final class SpareOwners {
    /** One read in this many queries all owners regardless, so that read repair reaches each of them. */
    static final int READS_PER_FULL_READ = 16;

    private static final int WINDOWS_PER_SECOND = 10;
    private static final long WINDOW_NANOS = 1_000_000_000L / WINDOWS_PER_SECOND;
    /** Multiples of the golden ratio spread the full reads evenly, even over keys that are read in a cycle. */
    private static final int GOLDEN_RATIO = 0x9e3779b9;

    private final int busyReadsPerSecond;
    private final IntUnaryOperator inFlight;
    private long window;
    private long readsInWindow;
    private long readsPerSecond;
    private int sequence;

    /**
     * @param busyReadsPerSecond the rate from which the shard counts as busy
     * @param inFlight the shard's requests in flight to a node
     */
    public SpareOwners(int busyReadsPerSecond, IntUnaryOperator inFlight) {
        this.busyReadsPerSecond = busyReadsPerSecond;
        this.inFlight = inFlight;
    }

    /**
     * Counts a read and chooses its spare owners. There are none unless all owners are reachable.
     *
     * @return their slots in the current replica set, as a bit set
     */
    public int choose(PreferenceList preferences, ConsistencyLevel level, IntPredicate reachable, long nowNanos) {
        countRead(nowNanos);
        sequence += GOLDEN_RATIO;
        if (readsPerSecond < busyReadsPerSecond
                || Integer.toUnsignedLong(sequence) < (1L << 32) / READS_PER_FULL_READ) {
            return 0;
        }
        ReplicaSet owners = preferences.current();
        for (int slot = 0; slot < owners.size(); slot++) {
            if (owners.owner(slot) != preferences.self() && !reachable.test(owners.owner(slot))) {
                return 0;
            }
        }
        int spareSlots = 0;
        for (int remaining = owners.size() - Math.max(level.count(), level.ownersNeeded());
                remaining > 0;
                remaining--) {
            spareSlots |= 1 << busiestSlot(preferences, spareSlots);
        }
        return spareSlots;
    }

    private void countRead(long nowNanos) {
        long currentWindow = Math.floorDiv(nowNanos, WINDOW_NANOS);
        if (currentWindow != window) {
            readsPerSecond = currentWindow == window + 1 ? readsInWindow * WINDOWS_PER_SECOND : 0;
            readsInWindow = 0;
            window = currentWindow;
        }
        readsInWindow++;
    }

    /** The slot of the remote owner with the most requests in flight. Ties rotate, which spreads the reads. */
    private int busiestSlot(PreferenceList preferences, int excludedSlots) {
        ReplicaSet owners = preferences.current();
        int busiest = 0;
        int maxInFlight = -1;
        for (int i = 0; i < owners.size(); i++) {
            int slot = ((sequence >>> 16) + i) % owners.size();
            int owner = owners.owner(slot);
            if ((excludedSlots & (1 << slot)) == 0
                    && owner != preferences.self()
                    && inFlight.applyAsInt(owner) > maxInFlight) {
                busiest = slot;
                maxInFlight = inFlight.applyAsInt(owner);
            }
        }
        return busiest;
    }
}
