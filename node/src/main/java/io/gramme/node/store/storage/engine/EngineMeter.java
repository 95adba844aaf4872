package io.gramme.node.store.storage.engine;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.Clock;
import java.util.function.Supplier;

/**
 * The engine's instrumentation.
 *
 * @param clock measures durations
 * @param metrics called once per recording thread, because histograms are fastest with a single writer
 */
public record EngineMeter(Clock clock, Supplier<StorageMetrics> metrics) {
    /** Measures nothing. */
    public static final EngineMeter NONE = new EngineMeter(
            new Clock() {
                @Override
                public long wallMillis() {
                    return 0;
                }

                @Override
                public long monotonicNanos() {
                    return 0;
                }
            },
            () -> StorageMetrics.NONE);
}
