package io.gramme.node.replication.expiry;

import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.Header;

/**
 * The expiry times that the current sweep of one bucket reports: those after the previous sweep's limit, up to its own.
 * Pure.
 *
 * <p>A header holds only a record's earliest expiry, so once that has passed, only the record itself shows whether
 * another is due. To avoid reading all expired records in every sweep, the window remembers when the next such hidden
 * expiry is due. In most buckets there is none.
 */
final class ExpiryWindow {
    /** How far the limit stays behind the clock, so that the node that serves a feed also finds the value expired. */
    static final long MARGIN_MILLIS = 15_000;

    /** How far back the first sweep begins. It covers a restart, and repeats the events of this period. */
    static final long INITIAL_LOOKBACK_MILLIS = 3_600_000;

    private boolean started;
    private long startMonotonicMillis;
    private long fromMillis;
    private long limitMillis;
    private long nextHiddenExpiryMillis;
    private boolean readsExpired;

    /** Moves the window for the next sweep. The previous one must be complete. */
    void advance(long wallMillis, long monotonicMillis) {
        // If the clock was set back, values written since the previous sweep can have an expiry before its limit.
        long previousSweepMillis = wallMillis - (monotonicMillis - startMonotonicMillis);
        boolean continues = started && previousSweepMillis >= limitMillis;
        fromMillis = continues ? limitMillis : started ? previousSweepMillis : wallMillis - INITIAL_LOOKBACK_MILLIS;
        limitMillis = wallMillis - MARGIN_MILLIS;
        readsExpired = !continues || nextHiddenExpiryMillis <= limitMillis;
        if (readsExpired) {
            nextHiddenExpiryMillis = SteadyTime.NEVER;
        }
        started = true;
        startMonotonicMillis = monotonicMillis;
    }

    long limitMillis() {
        return limitMillis;
    }

    /** Whether the sweep must read a record, and pass it to {@link #trackHiddenExpiries} and {@link #isDue}. */
    boolean mustRead(Header header) {
        return hasExpiredByLimit(header) && (readsExpired || header.expiryMillis() > fromMillis);
    }

    /**
     * Whether a record's earliest expiry is at or before the limit. Such a record must be tracked when it is written.
     */
    boolean hasExpiredByLimit(Header header) {
        return header.expiryMillis() != 0 && header.expiryMillis() <= limitMillis;
    }

    /** Remembers the expiries of a record that its header hides from later sweeps. */
    void trackHiddenExpiries(KeyRecord record) {
        for (Sibling version : record.siblings()) {
            if (version.content().expiryMillis() > limitMillis) {
                nextHiddenExpiryMillis =
                        Math.min(nextHiddenExpiryMillis, version.content().expiryMillis());
            }
        }
    }

    /** Whether a version expires in this window. An emptied one does not count: emptying it has written a frame. */
    boolean isDue(KeyRecord record) {
        for (Sibling version : record.siblings()) {
            Content content = version.content();
            long expiryMillis = content.expiryMillis();
            if (expiryMillis != 0 && !content.emptied() && expiryMillis > fromMillis && expiryMillis <= limitMillis) {
                return true;
            }
        }
        return false;
    }
}
