package io.gramme.node.replication.coordinator.list;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;

/**
 * One owner's keys of a bucket in a range of a partition, in ring order (by unsigned hash). The page covers everything
 * from the start of the scan up to {@link #next}; keys with the same hash are never split across pages.
 *
 * @param entries in ring order, including tombstones
 * @param next the first hash that was not scanned; undefined if complete
 * @param complete whether the end of the partition was reached
 * @param hasOmissions whether keys were omitted because too many share one hash
 */
public record ScanPage(List<Entry> entries, long next, boolean complete, boolean hasOmissions) {
    private static final int VERSION = 1;
    private static final int COMPLETE = 1;
    private static final int HAS_OMISSIONS = 2;
    private static final int MIN_ENTRY_BYTES = 12;

    public ScanPage {
        entries = List.copyOf(entries);
    }

    /**
     * A scanned key.
     *
     * @param versionHash the hash that replicas use to compare records
     * @param tombstone whether no version holds a value
     * @param expiryMillis the earliest expiry among its versions, 0 for none
     */
    public record Entry(Key key, long versionHash, boolean tombstone, long expiryMillis) {}

    public byte[] encode() {
        ByteSink sink = new ByteSink(64 + entries.size() * 32);
        sink.fixed8(VERSION);
        sink.fixed8((complete ? COMPLETE : 0) | (hasOmissions ? HAS_OMISSIONS : 0));
        sink.fixed64(next);
        sink.varint(entries.size());
        for (Entry entry : entries) {
            sink.bytes(entry.key.name());
            sink.fixed64(entry.versionHash);
            sink.fixed8(entry.tombstone ? 1 : 0);
            sink.varint(entry.expiryMillis);
        }
        return sink.toByteArray();
    }

    /**
     * @param bucket the bucket of all keys, which is not part of the encoding
     * @throws MalformedRecordException if the body was not produced by {@link #encode}
     */
    public static ScanPage decode(byte[] body, byte[] bucket) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        int version = source.fixed8();
        int flags = source.fixed8();
        if (version != VERSION || flags > (COMPLETE | HAS_OMISSIONS)) {
            throw new MalformedRecordException("unsupported scan page version " + version + ", flags " + flags);
        }
        long next = source.fixed64();
        List<Entry> entries = new ArrayList<>();
        for (int remaining = source.readCount(MIN_ENTRY_BYTES - 1); remaining > 0; remaining--) {
            ValueBytes name = source.slice((int) source.varint(Key.MAX_KEY_BYTES));
            if (name.length() == 0) {
                throw new MalformedRecordException("empty key");
            }
            long versionHash = source.fixed64();
            boolean tombstone = source.fixed8() == 1;
            Key key = Key.of(bucket, name.toByteArray());
            entries.add(new Entry(key, versionHash, tombstone, source.varint(Long.MAX_VALUE)));
        }
        source.requireEnd();
        return new ScanPage(entries, next, (flags & COMPLETE) != 0, (flags & HAS_OMISSIONS) != 0);
    }
}
