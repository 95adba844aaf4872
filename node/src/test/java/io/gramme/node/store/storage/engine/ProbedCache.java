package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.sim.DiskLatency;
import java.util.ArrayList;
import java.util.List;

/** A page cache that the store probes before every read. It counts the bytes read from the log. */
final class ProbedCache implements DiskLatency {
    final List<String> blockingReads = new ArrayList<>();
    long bytesRead;
    private int pages;

    ProbedCache withPages(int count) {
        pages = count;
        return this;
    }

    @Override
    public void onAccess(Access access, String path, long bytes) {
        bytesRead += path.startsWith("log") && (access == Access.READ || access == Access.UNCACHED_READ) ? bytes : 0;
    }

    @Override
    public int cachedPages() {
        return pages;
    }

    @Override
    public boolean isCacheAlwaysSmall() {
        return true;
    }

    @Override
    public void onBlockingMiss(String path) {
        blockingReads.add(path);
    }

    @Override
    public long nowNanos() {
        return 0;
    }

    @Override
    public long completionNanos() {
        return 0;
    }

    @Override
    public long eventId() {
        return 0;
    }
}
