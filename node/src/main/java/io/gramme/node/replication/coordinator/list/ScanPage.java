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
 * @param hole whether keys were omitted because too many share one hash
 */
public record ScanPage(List<Entry> entries, long next, boolean complete, boolean hole) {
    private static final int VERSION = 1;
    private static final int COMPLETE = 1;
    private static final int HOLE = 2;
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
        sink.raw(VERSION);
        sink.raw((complete ? COMPLETE : 0) | (hole ? HOLE : 0));
        sink.fixed64(next);
        sink.varint(entries.size());
        for (Entry entry : entries) {
            sink.bytes(entry.key.name());
            sink.fixed64(entry.versionHash);
            sink.raw(entry.tombstone ? 1 : 0);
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
        int version = source.raw();
        int flags = source.raw();
        if (version != VERSION || flags > (COMPLETE | HOLE)) {
            throw new MalformedRecordException("unsupported scan page version " + version + ", flags " + flags);
        }
        long next = source.fixed64();
        List<Entry> entries = new ArrayList<>();
        for (int left = source.count(MIN_ENTRY_BYTES - 1); left > 0; left--) {
            ValueBytes name = source.slice((int) source.varint(Key.MAX_KEY_BYTES));
            if (name.length() == 0) {
                throw new MalformedRecordException("empty key");
            }
            long versionHash = source.fixed64();
            boolean tombstone = source.raw() == 1;
            Key key = Key.of(bucket, name.toByteArray());
            entries.add(new Entry(key, versionHash, tombstone, source.varint(Long.MAX_VALUE)));
        }
        source.end();
        return new ScanPage(entries, next, (flags & COMPLETE) != 0, (flags & HOLE) != 0);
    }
}
