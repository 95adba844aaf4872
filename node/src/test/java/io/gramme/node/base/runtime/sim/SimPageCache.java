package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.sim.DiskLatency.Access;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The page cache of a simulated disk, which evicts the least recently read pages. It decides only how long a read
 * takes, not what it returns. Written pages are not cached.
 */
public final class SimPageCache {
    private static final int PAGE_BYTES = 4096;

    private final DiskLatency latency;
    /** The time at which each page arrives from the disk, least recently read first. */
    private final Map<Page, Long> pages = new LinkedHashMap<>();

    private int blockingMisses;
    private int prefetchedMisses;

    private record Page(long inode, long number) {}

    SimPageCache(DiskLatency latency) {
        this.latency = latency;
    }

    /** The ordinary and mapped reads that waited for the disk. */
    public int blockingMisses() {
        return blockingMisses;
    }

    /** The prefetches that waited for the disk. */
    public int prefetchedMisses() {
        return prefetchedMisses;
    }

    public void evictAll() {
        pages.clear();
    }

    boolean isCached(long inode, long position, int length) {
        if (latency.cachedPages() == 0) {
            return true;
        }
        for (long page = position / PAGE_BYTES; page * PAGE_BYTES < position + length; page++) {
            if (pages.getOrDefault(new Page(inode, page), Long.MAX_VALUE) > latency.completionNanos()) {
                return false;
            }
        }
        return true;
    }

    void read(String path, long inode, long position, int length, boolean prefetch) {
        if (latency.cachedPages() == 0) {
            return;
        }
        if (!isCached(inode, position, length)) {
            latency.onAccess(Access.UNCACHED_READ, path, length);
            if (prefetch) {
                prefetchedMisses++;
            } else {
                blockingMisses++;
                latency.onBlockingMiss(path);
            }
        }
        for (long pageNumber = position / PAGE_BYTES; pageNumber * PAGE_BYTES < position + length; pageNumber++) {
            Page page = new Page(inode, pageNumber);
            Long cachedAtNanos = pages.remove(page);
            pages.put(
                    page,
                    cachedAtNanos == null
                            ? latency.completionNanos()
                            : Math.min(cachedAtNanos, latency.completionNanos()));
            if (pages.size() > latency.cachedPages()) {
                pages.remove(pages.keySet().iterator().next());
            }
        }
    }
}
