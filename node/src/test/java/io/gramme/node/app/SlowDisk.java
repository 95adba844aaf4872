package io.gramme.node.app;

import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.time.Duration;

/** A disk on which one kind of access takes a fixed time. If that is a read, only the first read of a page is slow. */
public record SlowDisk(SimLoop loop, Access slowAccess, Duration latency) implements DiskLatency {
    @Override
    public void onAccess(Access access, String path, long bytes) {
        if (access == slowAccess) {
            loop.spend(latency.toNanos());
        }
    }

    @Override
    public int cachedPages() {
        return slowAccess == Access.UNCACHED_READ ? Integer.MAX_VALUE : 0;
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
}
