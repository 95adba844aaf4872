package io.gramme.node.base.admission;

/**
 * Records when a transfer last moved, so that only a stalled one loses its memory. Confined to the transfer's event
 * loop.
 */
public final class Progress {
    /** Outlasts a few retransmissions on a mobile link. */
    public static final long CLIENT_STALL_MILLIS = 5_000;

    /** Less than this fraction of a transfer is no progress, or a trickle of bytes could keep its memory for ever. */
    private static final int STEPS = 1_000;

    private final MemoryBudget budget;
    private long movedMillis;
    private long bytesInStep;

    public Progress(MemoryBudget budget) {
        this.budget = budget;
        this.movedMillis = budget.nowMillis();
    }

    /** Records that some of a transfer's bytes have moved. */
    public void onBytes(long bytes, long transferBytes) {
        bytesInStep += bytes;
        if (bytesInStep >= transferBytes / STEPS) {
            restart();
        }
    }

    /** Records progress, or the end of a wait that was not the other side's fault. */
    public void restart() {
        movedMillis = budget.nowMillis();
        bytesInStep = 0;
    }

    public long idleMillis() {
        return budget.nowMillis() - movedMillis;
    }

    /** Whether a client's transfer has stopped. */
    public boolean isStalled() {
        return idleMillis() >= CLIENT_STALL_MILLIS;
    }
}
