package io.gramme.node.store.storage;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.HeaderValues;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.Storage.Entry;

/** Encodes stored records and their headers for the byte store. Confined to the shard's event loop. */
final class EntryEncoder {
    /** Records up to this size are encoded in a reused buffer, and then copied to an array of their exact size. */
    private static final int MAX_REUSED_BUFFER_BYTES = 128 << 10;

    /** The size of a new record without its content, which does not count as bookkeeping. */
    private static final int BASE_RECORD_BYTES = 24;

    private final ByteSink encoder = new ByteSink(0);
    private final SipHash treeKey;
    private final Storage storage;

    EntryEncoder(SipHash treeKey, Storage storage) {
        this.storage = storage;
        this.treeKey = treeKey;
    }

    /** @param withBookkeeping whether the header may hold the {@linkplain Header#bookkeepingBytes size of the bookkeeping} */
    Entry entryOf(StoredRecord stored, boolean withBookkeeping) {
        HeaderValues values = stored.record().headerValues(treeKey);
        int flags = (values.onlyTombstones() ? Header.TOMBSTONE : 0) | (values.lww() ? Header.LWW : 0);
        if (stored.record().context().vector().size() > storage.scaled(Header.MAX_UNTRIMMED_ENTRIES)
                || stored.record().mayNeedFolding()) {
            flags |= Header.LARGE_METADATA;
        }
        if (!values.onlyTombstones() && stored.record().hasTombstone()) {
            flags |= Header.PARTLY_DELETED;
        }
        if (stored.record().hasEmptiedValue() || stored.record().isDocument()) {
            flags |= Header.PARTLY_DELETED | (stored.record().canBeEmptied() ? 0 : Header.EMPTIED);
        }
        flags |= stored.isVote() ? Header.VOTE : 0;
        byte[] payload;
        if (RecordCodec.sizeBound(stored.record()) > MAX_REUSED_BUFFER_BYTES) {
            payload = RecordCodec.encodeStored(stored);
        } else {
            int contentBytes = RecordCodec.writeStored(stored, encoder.clear());
            payload = encoder.copy();
            if (withBookkeeping) {
                flags |= bookkeepingBytes(stored.record(), payload.length - contentBytes) << Header.BOOKKEEPING_SHIFT;
            }
        }
        return new Entry(new Header(values.versionHash(), flags, values.hlc(), values.expiryMillis()), payload);
    }

    private static int bookkeepingBytes(KeyRecord record, int bytesWithoutContent) {
        boolean isEmptied = record.hasEmptiedValue()
                && record.siblings().stream()
                        .allMatch(version ->
                                version.content().emptied() || version.content().tombstone());
        return isEmptied
                ? Header.ONLY_BOOKKEEPING
                : Math.max(0, Math.min(bytesWithoutContent - BASE_RECORD_BYTES, Header.ONLY_BOOKKEEPING - 1));
    }
}
