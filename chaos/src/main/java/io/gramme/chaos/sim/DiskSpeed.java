package io.gramme.chaos.sim;

import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.time.Duration;

/**
 * The latency of a simulated disk, per fsync or directory change and per byte appended. Only the thread that waits for
 * the disk is delayed.
 */
public record DiskSpeed(Duration force, long nanosPerByte) {
    /** An SSD: 0.5 ms per fsync, 1 GB/s. */
    public static final DiskSpeed FAST = new DiskSpeed(Duration.ofNanos(500_000), 1);

    DiskLatency on(SimLoop loop) {
        return new DiskLatency() {
            @Override
            public void onAccess(Access access, String path, long bytes) {
                switch (access) {
                    case FORCE -> loop.spend(force.toNanos());
                    case NAMES -> loop.spend(force.toNanos() / 10);
                    case APPEND -> loop.spend(bytes * nanosPerByte);
                    case READ -> {
                        // Reads are from the page cache.
                    }
                }
            }

            @Override
            public long nowNanos() {
                return loop.eventNanos();
            }

            @Override
            public long doneNanos() {
                return loop.nowNanos();
            }

            @Override
            public long turn() {
                return loop.turn();
            }
        };
    }
}
