package io.gramme.node.replication.coordinator.range;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.NameRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One owner's response to a scan of names: all of its keys that may be visible, from the start of the range up to a
 * position. Committed deletes and expired keys are left out. On the wire, names and the position are {@linkplain
 * NameRange#stripSharedPrefix shortened}:
 *
 * <pre>
 * page  = 1 | 0 (not indexed)
 *       | 1 | 1 | position | count | entry*
 * entry = name | version hash (8) | record size | flags | [record]
 * </pre>
 *
 * @param entries in reading order
 * @param position the end of the part that the owner has scanned
 */
@SuppressWarnings("ArrayRecordComponent") // pages are never compared
record NamePage(List<Entry> entries, byte[] position) {
    /** The response of an owner that has not yet given names to all plain keys of the partition. */
    static final byte[] NOT_INDEXED = {1, 0};

    private static final int VERSION = 1;
    private static final int VISIBLE = 1;
    private static final int RECORD = 2;
    private static final int MIN_ENTRY_BYTES = 11;

    /**
     * A scanned key.
     *
     * @param bytes the size of the stored record
     * @param visible whether the header alone shows that the key has a value
     * @param record the record in wire format; {@code null} if it was not requested or is unreadable
     */
    record Entry(byte[] name, long versionHash, int bytes, boolean visible, byte @Nullable [] record) {}

    /** Returns this page, without its records if there is no room for them. Ordinary reads then replace those. */
    NamePage keptIn(MemoryHold memory) {
        long recordBytes = 0;
        for (Entry entry : entries) {
            recordBytes += entry.record == null ? 0 : entry.record.length;
        }
        if (memory.tryAdd(recordBytes)) {
            return this;
        }
        List<Entry> names = entries.stream()
                .map(entry -> new Entry(entry.name, entry.versionHash, entry.bytes, entry.visible, null))
                .toList();
        return new NamePage(names, position);
    }

    byte[] encode(NameRange range) {
        int sharedBytes = range.sharedBytes();
        int estimatedBytes = 64;
        for (Entry entry : entries) {
            estimatedBytes += entry.name.length - sharedBytes + 16 + (entry.record == null ? 0 : entry.record.length);
        }
        ByteSink sink = new ByteSink(estimatedBytes);
        sink.fixed8(VERSION).fixed8(1).bytes(range.stripSharedPrefix(position)).varint(entries.size());
        for (Entry entry : entries) {
            sink.varint(entry.name.length - sharedBytes)
                    .slice(entry.name, sharedBytes, entry.name.length - sharedBytes);
            sink.fixed64(entry.versionHash).varint(entry.bytes);
            sink.fixed8((entry.visible ? VISIBLE : 0) | (entry.record == null ? 0 : RECORD));
            if (entry.record != null) {
                sink.bytes(entry.record);
            }
        }
        return sink.toByteArray();
    }

    /**
     * @param range the range of the request
     * @return {@code null} for {@link #NOT_INDEXED}
     * @throws MalformedRecordException if the body is not a page of that range
     */
    static @Nullable NamePage decode(byte[] body, NameRange range) throws MalformedRecordException {
        if (Arrays.equals(body, NOT_INDEXED)) {
            return null;
        }
        ByteSource source = new ByteSource(body, 0);
        require(source.fixed8() == VERSION && source.fixed8() == 1, "has an unknown version");
        byte[] position = readName(source, range);
        require(range.compare(range.start(), position) < 0 || range.isEmpty(), "makes no progress");
        require(range.compare(position, range.end()) <= 0, "ends beyond its range");
        List<Entry> entries = new ArrayList<>();
        KeyNames.Decoder decoder = new KeyNames.Decoder();
        byte[] previousName = null;
        for (int remaining = source.readCount(MIN_ENTRY_BYTES); remaining > 0; remaining--) {
            byte[] name = readName(source, range);
            require(
                    range.contains(name) && (previousName == null || range.compare(previousName, name) < 0),
                    "is out of order");
            require(isValidName(decoder, name), "has an invalid name");
            long versionHash = source.fixed64();
            int bytes = source.boundedInt(Integer.MAX_VALUE);
            int flags = source.fixed8();
            byte[] record = (flags & RECORD) == 0 ? null : source.array(source.boundedInt(WireLimits.MAX_BODY_BYTES));
            entries.add(new Entry(name, versionHash, bytes, (flags & VISIBLE) != 0, record));
            previousName = name;
        }
        source.requireEnd();
        return new NamePage(entries, position);
    }

    private static byte[] readName(ByteSource source, NameRange range) throws MalformedRecordException {
        return range.restoreSharedPrefix(source.array(source.boundedInt(KeyNames.MAX_BYTES)));
    }

    private static boolean isValidName(KeyNames.Decoder decoder, byte[] name) {
        try {
            decoder.key(name);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static void require(boolean valid, String problem) throws MalformedRecordException {
        if (!valid) {
            throw new MalformedRecordException("the page of names " + problem);
        }
    }
}
