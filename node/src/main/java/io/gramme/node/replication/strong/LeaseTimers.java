package io.gramme.node.replication.strong;

import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the age of leases on this node's monotonic clock, so that no jump of the cluster's time ends one early.
 * Pure, and confined to the shard's event loop.
 *
 * <p>A lease's timer starts when this node first sees its version, which is always after the holder began to count.
 * Every owner times the leases that it stores, so a change of proposer does not prolong them. A lease ends once its
 * timer has run out and its expiry time has passed. If the cluster's time was set back, it ends after twice its
 * duration.
 */
final class LeaseTimers {
    /** The bound of each map. Evicting a timer can only prolong a lease. */
    static final int MAX_TIMERS = 16_384;

    private final Map<Key, Timer> stored = new LinkedHashMap<>();
    /** The timers that requests have started. They are separate, so that a flood of new leases cannot restart them. */
    private final Map<Key, Timer> requested = new LinkedHashMap<>();
    /** A time at which this node already had every stored lease that has no timer. */
    private long untimedSinceNanos;

    private record Timer(Dot version, long startNanos) {}

    /** Records that the store is open, and that every lease stored from now on is reported. */
    void onOpened(long nowNanos) {
        untimedSinceNanos = nowNanos;
    }

    void onStored(Key key, KeyRecord record, long nowNanos) {
        Sibling lease = leaseOf(record);
        if (lease != null && timerOf(key, lease) != null) {
            return;
        }
        stored.remove(key);
        requested.remove(key);
        if (lease != null) {
            add(stored, key, new Timer(lease.dot(), nowNanos));
        }
    }

    /**
     * Returns the time until a record's value or lease ends: 0 or less if it is over, and {@link Long#MAX_VALUE} if it
     * has no end.
     *
     * @param isStored whether this node's store holds the record's version
     */
    long millisUntilExpiry(Key key, KeyRecord record, BooleanSupplier isStored, long wallMillis, long nowNanos) {
        long wallRemainingMillis = wallMillisUntilExpiry(record, wallMillis);
        Sibling lease = leaseOf(record);
        if (lease == null) {
            return wallRemainingMillis;
        }
        Timer timer = timerOf(key, lease);
        if (timer == null) {
            timer = new Timer(lease.dot(), isStored.getAsBoolean() ? untimedSinceNanos : nowNanos);
            add(requested, key, timer);
        }
        long durationMillis = lease.content().expiryMillis() - lease.content().lastModifiedMillis();
        long timerRemainingMillis = durationMillis - (nowNanos - timer.startNanos) / 1_000_000;
        return Math.max(timerRemainingMillis, Math.min(wallRemainingMillis, timerRemainingMillis + durationMillis));
    }

    /** Like {@link #millisUntilExpiry}, by the wall clock alone. */
    static long wallMillisUntilExpiry(KeyRecord record, long wallMillis) {
        long expiryMillis = record.hasOnlyTombstones()
                ? 0
                : record.siblings().get(0).content().expiryMillis();
        return expiryMillis == 0 ? Long.MAX_VALUE : expiryMillis - wallMillis;
    }

    private static @Nullable Sibling leaseOf(KeyRecord record) {
        Sibling value = record.hasOnlyTombstones() ? null : record.siblings().get(0);
        return value != null && Leases.isLease(value.content()) ? value : null;
    }

    private @Nullable Timer timerOf(Key key, Sibling lease) {
        Timer timer = stored.get(key);
        if (timer == null || !timer.version.equals(lease.dot())) {
            timer = requested.get(key);
        }
        return timer != null && timer.version.equals(lease.dot()) ? timer : null;
    }

    private void add(Map<Key, Timer> timers, Key key, Timer timer) {
        Timer evicted = timers.put(key, timer);
        if (timers.size() > MAX_TIMERS) {
            evicted = timers.remove(timers.keySet().iterator().next());
        }
        if (evicted != null && evicted.startNanos - untimedSinceNanos > 0) {
            untimedSinceNanos = evicted.startNanos;
        }
    }
}
