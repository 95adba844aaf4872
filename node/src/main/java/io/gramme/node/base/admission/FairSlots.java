package io.gramme.node.base.admission;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * A pool that the buckets divide by their {@linkplain BucketShare shares}. Not thread-safe.
 *
 * <p>A caller with many buckets can take slots up to the limit, because nothing shows that it will ever have to share
 * them. The pool therefore has a reserve beyond the limit, which only other callers can use.
 */
public final class FairSlots {
    private final long limit;
    private final Map<ByteBuffer, Long> heldByBucket = new HashMap<>();
    private final Map<String, Long> heldByCaller = new HashMap<>();
    private long used;

    /** @param limit the most slots that one caller can hold */
    public FairSlots(long limit) {
        this.limit = limit;
    }

    /** The size of a pool with its reserve. */
    public static long withReserve(long limit) {
        return limit + (limit - 1) / BucketShare.DEFAULT_WEIGHT + 1;
    }

    /** Whether a caller may take more of a pool and its reserve. Callers divide them like buckets with equal shares. */
    public static boolean allowsCaller(long held, long free) {
        return held < BucketShare.DEFAULT_WEIGHT * free;
    }

    /** @param caller the name of the access token or the client certificate */
    public boolean hasRoom(BucketShare share, String caller) {
        long callerHeld = heldByCaller.getOrDefault(caller, 0L);
        long free = withReserve(limit) - used;
        return allowsCaller(callerHeld, free) && share.allows(held(share), Math.min(free, limit - callerHeld));
    }

    /** Takes a slot, which must be released. */
    public boolean tryAcquire(BucketShare share, String caller) {
        boolean hasRoom = hasRoom(share, caller);
        if (hasRoom) {
            add(share, 1);
            heldByCaller.merge(caller, 1L, Long::sum);
        }
        return hasRoom;
    }

    public void release(BucketShare share, String caller) {
        add(share, -1);
        heldByCaller.computeIfPresent(caller, (name, held) -> held == 1 ? null : held - 1);
    }

    /** Counts slots regardless of the limit and of callers, or frees them if their number is negative. */
    void add(BucketShare share, long slots) {
        if (slots != 0) {
            heldByBucket.merge(share.name(), slots, (held, added) -> held + added == 0 ? null : held + added);
            used += slots;
        }
    }

    public long held(BucketShare share) {
        return heldByBucket.getOrDefault(share.name(), 0L);
    }

    /** The most that any other bucket holds. */
    long mostHeldByOthers(BucketShare share) {
        long most = 0;
        for (Map.Entry<ByteBuffer, Long> bucket : heldByBucket.entrySet()) {
            most = bucket.getValue() > most && !bucket.getKey().equals(share.name()) ? bucket.getValue() : most;
        }
        return most;
    }

    /** The sum over the buckets that each hold more than this. */
    long heldByThoseAbove(long slots) {
        long sum = 0;
        for (long held : heldByBucket.values()) {
            sum += held > slots ? held : 0;
        }
        return sum;
    }

    /** The mean over the buckets that hold any slots. */
    long meanHeld() {
        return used / Math.max(1, heldByBucket.size());
    }

    public long used() {
        return used;
    }

    /** The number of buckets that hold slots. */
    public int holders() {
        return heldByBucket.size();
    }

    /** Whether at most the reserve is left. */
    public boolean isFull() {
        return used >= limit;
    }
}
