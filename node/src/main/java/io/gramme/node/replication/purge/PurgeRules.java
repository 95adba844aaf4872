package io.gramme.node.replication.purge;

import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.node.store.storage.Header;

/** Selects purge candidates: records with no live version, and records whose version vector is too long. Pure. */
final class PurgeRules {
    /** The due time of a record with a version that never expires. */
    static final long NEVER = Long.MAX_VALUE;

    private PurgeRules() {}

    /**
     * Returns the wall-clock time from which a record has no live version: its latest delete or expiry. A document
     * counts as live until its last patch can no longer be retried.
     *
     * @return milliseconds since 1970, or {@link #NEVER} if it has a value without expiry
     */
    static long deadSinceMillis(KeyRecord record) {
        long sinceMillis = record.siblings().isEmpty() ? HybridClock.millis(record.hlc()) : 0;
        for (Sibling sibling : record.siblings()) {
            long expiryMillis = sibling.content().expiryMillis();
            if (sibling.content().tombstone()) {
                long retentionMillis = sibling.entry() == null ? 0 : PatchReceipts.RETENTION_MILLIS;
                sinceMillis = Math.max(sinceMillis, HybridClock.millis(sibling.hlc()) + retentionMillis);
            } else if (expiryMillis > 0) {
                sinceMillis = Math.max(sinceMillis, expiryMillis);
            } else {
                return NEVER;
            }
        }
        return sinceMillis;
    }

    /** Whether a record has no live version at the given time. */
    static boolean isDead(KeyRecord record, long nowMillis) {
        return record.liveAt(nowMillis).isNotFound();
    }

    /** Whether the version vector exceeds the limit and can be shortened. */
    static boolean isTrimmable(KeyRecord record, int maxEntries) {
        return record.context().vector().size() > maxEntries && record.trimmed() != null;
    }

    /**
     * Returns the earliest time at which a record can be due, from its header alone, to avoid reading values.
     *
     * @param ageMillis how long the record must have been dead
     * @return milliseconds since 1970, or {@link #NEVER}
     */
    static long dueAtMillis(Header header, long ageMillis) {
        if ((header.flags() & Header.LARGE_METADATA) != 0) {
            return 0;
        }
        if ((header.flags() & Header.TOMBSTONE) != 0) {
            return HybridClock.millis(header.hlc())
                    + (header.isDeletedDocument() ? PatchReceipts.RETENTION_MILLIS : 0)
                    + ageMillis;
        }
        return header.expiryMillis() > 0 ? saturatedAdd(header.expiryMillis(), ageMillis) : NEVER;
    }

    /**
     * Whether a purge must wait for members that are down. Their old copies later meet only the ledger entry, which
     * rejects the versions that the purged record covered. That is all that a record with siblings does, but a
     * last-writer-wins record also supersedes earlier concurrent writes, and a trim has no notice to repair it. A
     * deleted document's resets apply to later versions of its shares.
     */
    static boolean needsAllMembers(Header header, boolean trim) {
        return trim || (header.flags() & Header.LWW) != 0 || header.isDeletedDocument();
    }

    /** Adds a duration to a time, saturating at {@link #NEVER}. */
    static long saturatedAdd(long millis, long durationMillis) {
        return millis > NEVER - durationMillis ? NEVER : millis + durationMillis;
    }
}
