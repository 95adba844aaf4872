package io.gramme.node.replication.rebalance;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;

/** Requests bytes from the node's background budget. Called on the shard's event loop. */
@FunctionalInterface
public interface Pacing {
    /**
     * @param onGranted called later on this event loop, once the bytes are granted
     * @return {@code false} if too many requests are queued; the callback is then never called
     */
    boolean request(long bytes, Runnable onGranted);

    /** See {@link Background#transferStepBytes}. */
    default int stepBytes() {
        return Background.SMALL_STEP_BYTES;
    }

    /** Charges the requests to the budget's transfer task. */
    static Pacing of(Background budget) {
        return new Pacing() {
            @Override
            public boolean request(long bytes, Runnable onGranted) {
                return budget.request(Task.TRANSFER, bytes, onGranted);
            }

            @Override
            public int stepBytes() {
                return budget.transferStepBytes();
            }
        };
    }
}
