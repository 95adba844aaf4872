package io.gramme.node.app;

import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.time.Duration;

/** A disk on which one kind of access takes a fixed time. If that is a read, only the first read of a page is slow. */
record SlowAccess(SimLoop loop, Access slow, Duration each) implements DiskLatency {
    @Override
    public void onAccess(Access access, String path, long bytes) {
        if (access == slow) {
            loop.spend(each.toNanos());
        }
    }

    @Override
    public int cachedPages() {
        return slow == Access.UNCACHED_READ ? Integer.MAX_VALUE : 0;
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
        return loop.eventId();
    }
}
