package io.gramme.node.base.runtime.sim;

/** Notified before each access to a simulated disk, so that the simulator can add latency. */
public interface DiskLatency {
    /** A disk that takes no time. */
    DiskLatency NONE = new DiskLatency() {
        @Override
        public void onAccess(Access access, String path, long bytes) {}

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
    };

    /**
     * @param bytes read or appended; 0 for a force and for names
     */
    void onAccess(Access access, String path, long bytes);

    /** The current time for everything except the caller that is waiting for an access. */
    long nowNanos();

    /** When the running access will be done. */
    long completionNanos();

    /** Identifies the running event. Its operations after a force take effect when that force completes. */
    long eventId();

    /** The capacity of the page cache, in pages of 4 KiB; 0 if everything is always cached. */
    default int cachedPages() {
        return 0;
    }

    /** Whether the cache is limited from the start of each process, so that no read may wait on an event loop. */
    default boolean isCacheAlwaysSmall() {
        return false;
    }

    /** Reports a read that waited for the disk and was not a reader thread's load. */
    default void onBlockingMiss(String path) {}

    /** The kind of access. */
    enum Access {
        READ,
        /** Follows a {@link #READ} that missed the page cache. */
        UNCACHED_READ,
        APPEND,
        FORCE,
        NAME_CHANGE
    }
}
