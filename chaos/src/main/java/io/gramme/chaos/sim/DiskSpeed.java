package io.gramme.chaos.sim;

import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The latency of a simulated disk, per fsync or directory change and per byte appended. Only the thread that waits for
 * the disk is delayed.
 *
 * @param readLatency the latency of a read that misses the page cache
 * @param cachedPages the capacity of the page cache, in pages of 4 KiB; 0 if everything is always cached
 */
public record DiskSpeed(Duration fsyncLatency, long nanosPerByte, Duration readLatency, int cachedPages) {
    /** An SSD: 0.5 ms per fsync, 1 GB/s. */
    public static final DiskSpeed FAST = new DiskSpeed(Duration.ofNanos(500_000), 1);

    /** A disk whose data is all cached. */
    public DiskSpeed(Duration fsyncLatency, long nanosPerByte) {
        this(fsyncLatency, nanosPerByte, Duration.ZERO, 0);
    }

    /** Returns this disk with a limited page cache. */
    public DiskSpeed withSlowReads(Duration latency, int pages) {
        return new DiskSpeed(fsyncLatency, nanosPerByte, latency, pages);
    }

    /** @param onBlockingMiss receives the path of each read that waits; {@code null} unless the cache is always small */
    DiskLatency latencyOn(SimLoop loop, @Nullable Consumer<String> onBlockingMiss) {
        return new DiskLatency() {
            @Override
            public boolean isCacheAlwaysSmall() {
                return onBlockingMiss != null;
            }

            @Override
            public void onBlockingMiss(String path) {
                if (onBlockingMiss != null) {
                    onBlockingMiss.accept(path);
                }
            }

            @Override
            public void onAccess(Access access, String path, long bytes) {
                switch (access) {
                    case FORCE -> loop.spend(fsyncLatency.toNanos());
                    case NAME_CHANGE -> loop.spend(fsyncLatency.toNanos() / 10);
                    case APPEND -> loop.spend(bytes * nanosPerByte);
                    case UNCACHED_READ -> {
                        if (!loop.eventName().contains("/loop") || !SimNode.isInspecting()) {
                            loop.spend(readLatency.toNanos());
                        }
                    }
                    case READ -> {
                        // A read from the page cache takes no time.
                    }
                }
            }

            @Override
            public int cachedPages() {
                return cachedPages;
            }

            @Override
            public long nowNanos() {
                return loop.eventStartNanos();
            }

            @Override
            public long completionNanos() {
                return loop.nowNanos();
            }

            @Override
            public long eventId() {
                return loop.eventId();
            }
        };
    }
}
