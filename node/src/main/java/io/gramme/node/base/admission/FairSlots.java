package io.gramme.node.base.admission;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** A pool that the buckets divide by their {@linkplain BucketShare shares}. Not thread-safe. */
public final class FairSlots {
    private final long limit;
    private final Map<ByteBuffer, Long> heldByBucket = new HashMap<>();
    private long used;

    public FairSlots(long limit) {
        this.limit = limit;
    }

    public boolean hasRoom(BucketShare share) {
        return share.allows(held(share), limit - used);
    }

    /** Takes a slot, which the caller must release. */
    public boolean tryAcquire(BucketShare share) {
        boolean hasRoom = hasRoom(share);
        if (hasRoom) {
            add(share, 1);
        }
        return hasRoom;
    }

    public void release(BucketShare share) {
        add(share, -1);
    }

    /** Counts slots regardless of the limit, or frees them if their number is negative. */
    public void add(BucketShare share, long slots) {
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

    /** Whether no bucket finds a slot. */
    public boolean isFull() {
        return used >= limit;
    }
}
