package io.gramme.node.store.causality;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the purge ledger. It is kept for a while to prevent delayed copies from resurrecting purged versions. In
 * a merge it acts as a record with this context and no siblings.
 *
 * @param kind whether the whole key was purged or only old actors were trimmed
 * @param context the purged record's context, or only the removed actors after a trim
 * @param ballot the purged record's ballot if the key is strong; the entry then rejects all positions up to its own
 */
public record LedgerEntry(
        Kind kind, CausalContext context, @Nullable StrongBallot ballot) {
    /** The entry of a key that is not strong. */
    public LedgerEntry(Kind kind, CausalContext context) {
        this(kind, context, null);
    }

    /** The entry that replaces a whole record. */
    public static LedgerEntry ofPurged(KeyRecord record) {
        StrongState strong = record.strong();
        return new LedgerEntry(Kind.PURGED, record.context(), strong == null ? null : strong.ballot());
    }

    /** Whether this entry rejects everything that the other one does. */
    public boolean covers(LedgerEntry other) {
        return ballot != null
                ? StrongState.compare(asRecord(), other.asRecord()) >= 0
                : kind == other.kind && context.covers(other.context);
    }

    /** The extent of the purge. */
    public enum Kind {
        /** The whole record. */
        PURGED,
        /** Actors without a live dot. */
        TRIMMED
    }

    /**
     * Merges an incoming record for this entry's key.
     *
     * @param local the local record, whose context lacks the purged part; {@code null} if there is none
     * @return the record to store, or {@code null} if no version survives
     */
    public @Nullable KeyRecord merge(@Nullable KeyRecord local, KeyRecord incoming) {
        if (ballot != null) {
            KeyRecord higher = local == null ? incoming : KeyRecord.merge(local, incoming);
            return StrongState.compare(higher, asRecord()) > 0 ? higher : null;
        }
        KeyRecord purged = new KeyRecord(context, List.of(), incoming.mode(), List.of());
        KeyRecord filteredIncoming = KeyRecord.merge(purged, incoming);
        KeyRecord merged =
                local == null ? filteredIncoming : KeyRecord.merge(KeyRecord.merge(local, purged), filteredIncoming);
        if (merged.siblings().isEmpty()) {
            return local != null && losesToPurgedTombstone(local, incoming) ? KeyRecord.merge(local, incoming) : null;
        }
        if (kind == Kind.PURGED) {
            return merged;
        }
        // An owner that has missed the trim has no entry, and could never agree with one that kept trimming.
        KeyRecord trimmed = trim(merged);
        CausalContext received =
                local == null ? incoming.context() : incoming.context().union(local.context());
        return trimmed.with(trimmed.context().union(received), trimmed.siblings());
    }

    /**
     * Whether the sender still holds the tombstone that was purged here, and has discarded a later local write in its
     * favour because that write has a lower timestamp. The tombstone must then win here too. Otherwise the replicas
     * would differ for as long as this entry exists, and the other replicas could not purge the tombstone. Restoring a
     * tombstone exposes no data.
     */
    private boolean losesToPurgedTombstone(KeyRecord local, KeyRecord incoming) {
        return kind == Kind.PURGED
                && local.mode() == SiblingsMode.LWW
                && incoming.mode() == SiblingsMode.LWW
                && !incoming.siblings().isEmpty()
                && incoming.hasOnlyTombstones()
                && !KeyRecord.merge(local, asRecord()).siblings().isEmpty();
    }

    /**
     * This entry as a record with its context and no siblings. Its mode is LWW, which yields in a merge, so a key that
     * is written again takes its bucket's mode.
     */
    public KeyRecord asRecord() {
        return ballot != null
                ? StrongState.purgedRecord(ballot, context)
                : new KeyRecord(context, List.of(), SiblingsMode.LWW, List.of());
    }

    /** Combines this entry with an older one for the same key, keeping this entry's kind. */
    public LedgerEntry combineWith(LedgerEntry older) {
        if (ballot != null) {
            return covers(older) ? this : older;
        }
        return new LedgerEntry(kind, context.union(older.context));
    }

    /** Removes the trimmed actors again, unless the record has a newer counter or a live dot for them. */
    public KeyRecord trim(KeyRecord merged) {
        VersionVector vector = merged.context().vector();
        boolean[] removed = new boolean[vector.size()];
        for (int i = 0; i < removed.length; i++) {
            long actor = vector.actorAt(i);
            removed[i] = context.vector().counter(actor) == merged.context().maxCounter(actor)
                    && !merged.hasLiveDotOf(actor);
        }
        CausalContext trimmedContext = merged.context().withVector(vector.without(removed));
        return merged.with(trimmedContext, merged.siblings());
    }
}
