package io.gramme.node.store.storage;

import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LedgerEntry;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking up a key in the purge ledger.
 *
 * @param entry {@code null} if there is none or it is unreadable
 * @param unreadable whether the read failed, so that it is unknown which versions were purged
 */
public record LedgerRead(@Nullable LedgerEntry entry, boolean unreadable) {
    public static final LedgerRead MISSING = new LedgerRead(null, false);
    public static final LedgerRead UNREADABLE = new LedgerRead(null, true);

    public static LedgerRead of(LedgerEntry entry) {
        return new LedgerRead(entry, false);
    }

    /**
     * The record that represents a purged key in reads and in writes that find no local record: its context, without
     * siblings. Returns {@code null} if no purge of the key is known.
     */
    public @Nullable KeyRecord purgedRecord() {
        return entry == null || entry.kind() != LedgerEntry.Kind.PURGED ? null : entry.asRecord();
    }
}
