package io.gramme.client;

import io.gramme.ring.Key;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a {@link NearCache} may store and serve. It has no I/O, clock or thread; times are arguments, in
 * monotonic nanoseconds. Thread-safe: {@link #lookUp} takes no lock, and no application code runs under the lock.
 *
 * <p>Entries come only from loads, which are consistent reads at a majority of the owners. Events and the client's own
 * writes only invalidate, so their order does not matter: ETags and contexts are opaque, and the client could not
 * determine whether an event is older than an entry. For any change that the feed has delivered, a load either began
 * after the event, and its majority has the change, or it began before, and the event removed its entry or its right to
 * store one. The same holds for a write of this client, except that a majority may lack it. The next load therefore
 * passes the write's context, which the result must cover.
 *
 * <p>The feed skips what the logs held when it began. If a load missed such a version, only the log of the owner that
 * stores it next reports it. An entry therefore outlives the staleness bound only while all logs are being followed.
 *
 * <p>Eviction gives an entry that has been read a second chance (the CLOCK algorithm), so a hit only sets a flag.
 *
 * @param <T> the state of a key, as returned by a read
 */
final class NearCacheCore<T> {
    /** The number of keys for which the context of the last write is kept, as in a {@link Session}. */
    static final int MAX_OWN_WRITES = 10_000;

    /** How long such a context is required. No read could cover it after a purged delete has been forgotten. */
    static final long OWN_WRITE_RETENTION_NANOS = Duration.ofMinutes(1).toNanos();

    /** The lifetime of a state that does not expire. */
    static final long FOREVER = Long.MAX_VALUE;

    private final NearCacheOptions options;
    private final long maxStalenessNanos;
    private final Map<Key, Entry<T>> entries = new ConcurrentHashMap<>();
    private final Set<Entry<T>> evictionOrder = new LinkedHashSet<>();
    /** The loads in flight that may store their result. The client's limit on pending requests bounds them. */
    private final Map<Key, Miss<T>> loads = new HashMap<>();

    private final Map<Key, OwnWrite> ownWrites = new LinkedHashMap<>();
    private final LongAdder hits = new LongAdder();
    private long misses;
    private long evictions;
    private long bytes;
    private volatile boolean isFollowingFeed;
    /** Every change that a majority had stored at this time has been applied. */
    private volatile long currentAsOfNanos;
    /** Every member's log has been passed up to this time. */
    private volatile long allLogsAsOfNanos;

    /** What a read that was not a hit must do. */
    enum Action {
        /** Wait for the result of another read. */
        JOIN,
        /** Read at a majority, and then call {@link #onLoaded} or {@link #onNotLoaded}. */
        LOAD,
        /** Read with the bucket's settings. The result is not cached. */
        BYPASS
    }

    /**
     * A read that was not a hit.
     *
     * @param readAfter the context that the result must cover
     * @param result completed by the caller unless it joins, and only after it has reported the load
     */
    record Miss<T>(Action action, Key key, Context readAfter, long startNanos, CompletableFuture<T> result) {}

    private record OwnWrite(Context context, long writtenNanos) {}

    private static final class Entry<T> {
        final Key key;
        final T state;
        final long bytes;
        final long startNanos;
        final long lifetimeNanos;
        volatile boolean wasRead;

        Entry(Miss<T> load, T state, long bytes, long lifetimeNanos) {
            this.key = load.key;
            this.state = state;
            this.bytes = bytes;
            this.startNanos = load.startNanos;
            this.lifetimeNanos = lifetimeNanos;
        }
    }

    NearCacheCore(NearCacheOptions options, long nowNanos) {
        this.options = options;
        this.maxStalenessNanos = options.maxStaleness().toNanos();
        this.currentAsOfNanos = nowNanos;
        this.allLogsAsOfNanos = nowNanos;
    }

    /** Returns the cached state of a key, or {@code null} if the caller must call {@link #onMiss}. */
    @Nullable
    T lookUp(Key key, long nowNanos) {
        // A page removes its entries before it advances the time, so the time must be read first.
        long maxAgeNanos = nowNanos - allLogsAsOfNanos <= maxStalenessNanos ? FOREVER : maxStalenessNanos;
        Entry<T> entry = isServing(nowNanos) ? entries.get(key) : null;
        if (entry == null || nowNanos - entry.startNanos >= Math.min(entry.lifetimeNanos, maxAgeNanos)) {
            return null;
        }
        if (!entry.wasRead) {
            entry.wasRead = true;
        }
        hits.increment();
        return entry.state;
    }

    private boolean isServing(long nowNanos) {
        return isFollowingFeed && nowNanos - currentAsOfNanos <= maxStalenessNanos;
    }

    /** @param key is retained, so its arrays must not change */
    synchronized Miss<T> onMiss(Key key, long nowNanos) {
        T loadedMeanwhile = lookUp(key, nowNanos);
        if (loadedMeanwhile != null) {
            return new Miss<>(
                    Action.JOIN, key, Context.none(), nowNanos, CompletableFuture.completedFuture(loadedMeanwhile));
        }
        misses++;
        boolean serving = isServing(nowNanos);
        Miss<T> inFlight = serving ? loads.get(key) : null;
        if (inFlight != null) {
            return new Miss<>(Action.JOIN, key, inFlight.readAfter, nowNanos, inFlight.result);
        }
        // Also before a bypass, which may return a newer state than the entry has.
        invalidate(key);
        OwnWrite write = ownWrites.get(key);
        Context readAfter = write == null || nowNanos - write.writtenNanos > OWN_WRITE_RETENTION_NANOS
                ? Context.none()
                : write.context;
        Miss<T> miss =
                new Miss<>(serving ? Action.LOAD : Action.BYPASS, key, readAfter, nowNanos, new CompletableFuture<>());
        if (serving) {
            loads.put(key, miss);
        }
        return miss;
    }

    /**
     * Stores the result of a load, unless the key was invalidated while it was in flight.
     *
     * @param lifetimeNanos the time from the beginning of the load until the state changes by expiry
     */
    synchronized void onLoaded(Miss<T> load, T state, long valueBytes, long lifetimeNanos) {
        long sizeBytes = load.key.name().length + valueBytes;
        if (!loads.remove(load.key, load) || sizeBytes > options.maxBytes()) {
            return;
        }
        // Readers may set the flags again as fast as they are cleared, so the second chances are counted.
        int secondChances = evictionOrder.size();
        while (evictionOrder.size() >= options.maxEntries() || sizeBytes > options.maxBytes() - bytes) {
            Entry<T> oldest = evictionOrder.iterator().next();
            if (oldest.wasRead && secondChances-- > 0) {
                oldest.wasRead = false;
                evictionOrder.remove(oldest);
                evictionOrder.add(oldest);
            } else {
                invalidate(oldest.key);
                evictions++;
            }
        }
        Entry<T> entry = new Entry<>(load, state, sizeBytes, lifetimeNanos);
        entries.put(load.key, entry);
        evictionOrder.add(entry);
        bytes += sizeBytes;
    }

    /** Ends a load that failed, or whose result must not be stored. */
    synchronized void onNotLoaded(Miss<T> load) {
        loads.remove(load.key, load);
    }

    /** @param asOfNanos the feed has now delivered every change that a majority had stored at this time */
    synchronized void onPage(List<Key> changedKeys, long asOfNanos) {
        changedKeys.forEach(this::invalidate);
        if (!isFollowingFeed || asOfNanos - currentAsOfNanos > 0) {
            currentAsOfNanos = asOfNanos;
        }
        isFollowingFeed = true;
    }

    /** Call after {@link #onPage}. */
    synchronized void onAllLogsDelivered(long asOfNanos) {
        if (asOfNanos - allLogsAsOfNanos > 0) {
            allLogsAsOfNanos = asOfNanos;
        }
    }

    /** Empties the cache, because the next page, if there is one, does not continue the last. */
    synchronized void onFeedEnded() {
        isFollowingFeed = false;
        onCleared();
    }

    /**
     * Handles the end of a write of this client, whatever its outcome.
     *
     * @param key is retained, so its arrays must not change
     * @param context the context of the write if it succeeded, otherwise none
     */
    synchronized void onWritten(Key key, Context context, long nowNanos) {
        invalidate(key);
        if (!context.isNone()) {
            ownWrites.remove(key);
            ownWrites.put(key, new OwnWrite(context, nowNanos));
            if (ownWrites.size() > MAX_OWN_WRITES) {
                ownWrites.remove(ownWrites.keySet().iterator().next());
            }
        }
    }

    /** Handles the end of a request of this client that may have deleted any key. */
    synchronized void onCleared() {
        loads.clear();
        entries.clear();
        evictionOrder.clear();
        bytes = 0;
    }

    private void invalidate(Key key) {
        loads.remove(key);
        Entry<T> entry = entries.remove(key);
        if (entry != null) {
            evictionOrder.remove(entry);
            bytes -= entry.bytes;
        }
    }

    synchronized NearCacheStats stats(long nowNanos) {
        Duration staleness = Duration.ofNanos(Math.max(0, nowNanos - currentAsOfNanos));
        return new NearCacheStats(
                hits.sum(), misses, evictions, evictionOrder.size(), bytes, staleness, isServing(nowNanos));
    }
}
