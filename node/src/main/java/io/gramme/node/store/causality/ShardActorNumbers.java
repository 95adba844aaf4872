package io.gramme.node.store.causality;

/**
 * The actor numbers that one shard may issue, refilled from {@link CounterRangeAllocator}. Confined to the shard's
 * loop.
 */
public final class ShardActorNumbers {
    private long next;
    private long end;
    private long spareFrom;
    private long spareTo;

    /** Creates an empty range, which must be refilled before use. */
    public ShardActorNumbers() {}

    /** Whether the spare range is empty, so that the caller should request another. */
    public boolean isLow() {
        return spareFrom == spareTo;
    }

    /** Whether no number is left, so that a write that needs a new actor must wait. */
    public boolean isExhausted() {
        return next == end && spareFrom == spareTo;
    }

    /** Adds a range; at most two are held. */
    public void refill(CounterRangeAllocator.Granted range) {
        if (next == end) {
            next = range.from();
            end = range.to();
        } else if (spareFrom == spareTo) {
            spareFrom = range.from();
            spareTo = range.to();
        } else {
            throw new IllegalStateException("two ranges are held already");
        }
    }

    /** @throws IllegalStateException when exhausted */
    long next() {
        if (next == end) {
            next = spareFrom;
            end = spareTo;
            spareFrom = spareTo;
        }
        if (next == end) {
            throw new IllegalStateException("no actor number left: refill before coordinating");
        }
        return next++;
    }
}
