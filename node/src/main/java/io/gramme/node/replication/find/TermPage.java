package io.gramme.node.replication.find;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.TermEntry;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * All entries of an index in some partitions, from the start of a range up to a position. The pages of groups, shards
 * and owners merge in the same way. Pure.
 *
 * <pre>
 * page = 1 | building | partitions | position | count | entry* | count | overflow entry*
 * </pre>
 *
 * @param partitions the partitions that were scanned; the owner declined the others
 * @param building whether a partition was declined because the index is not ready there
 * @param entries in reading order
 * @param overflow the entries of keys that could not be indexed, at most one more than {@link #MAX_OVERFLOW}
 */
@SuppressWarnings("ArrayRecordComponent") // pages are never compared
record TermPage(BitSet partitions, boolean building, byte[] position, List<byte[]> entries, List<byte[]> overflow) {
    /** The most keys without terms that a page reads. */
    static final int MAX_OVERFLOW = 16;

    private static final int VERSION = 1;

    static TermPage declined(NameRange range, boolean building) {
        return new TermPage(new BitSet(), building, range.end(), List.of(), List.of());
    }

    /**
     * Merges pages as far as all of them have scanned, because beyond its position a page may lack entries.
     *
     * @param limit ends the result earlier if it has more entries
     */
    static TermPage merge(NameRange range, List<TermPage> pages, int limit) {
        BitSet partitions = new BitSet();
        boolean building = false;
        byte[] position = range.end();
        List<byte[]> entries = new ArrayList<>();
        List<byte[]> overflow = new ArrayList<>();
        for (TermPage page : pages) {
            partitions.or(page.partitions);
            building |= page.building;
            position = range.compare(page.position, position) < 0 ? page.position : position;
            entries.addAll(page.entries);
            overflow.addAll(page.overflow);
        }
        entries.removeIf(range.remainderAfter(position)::contains);
        entries = firstDistinct(entries, range::compare, limit + 1);
        if (entries.size() > limit) {
            position = range.before(entries.remove(limit));
        }
        return new TermPage(
                partitions,
                building,
                position,
                entries,
                firstDistinct(overflow, Arrays::compareUnsigned, MAX_OVERFLOW + 1));
    }

    private static List<byte[]> firstDistinct(List<byte[]> entries, Comparator<byte[]> order, int count) {
        entries.sort(order);
        List<byte[]> distinct = new ArrayList<>(Math.min(count, entries.size()));
        for (int i = 0; i < entries.size() && distinct.size() < count; i++) {
            if (i == 0 || !Arrays.equals(entries.get(i), entries.get(i - 1))) {
                distinct.add(entries.get(i));
            }
        }
        return distinct;
    }

    byte[] encode() {
        ByteSink out = new ByteSink(128 + 64 * entries.size());
        out.fixed8(VERSION).fixed8(building ? 1 : 0).bytes(partitions.toByteArray());
        out.bytes(position).varint(entries.size());
        entries.forEach(out::bytes);
        out.varint(overflow.size());
        overflow.forEach(out::bytes);
        return out.toByteArray();
    }

    /** @throws MalformedRecordException if the body is not a page of that index and range */
    static TermPage decode(byte[] body, IndexSpec index, NameRange range) throws MalformedRecordException {
        ByteSource in = new ByteSource(body, 0);
        require(in.fixed8() == VERSION, "has an unknown version");
        boolean building = in.fixed8() != 0;
        BitSet partitions = BitSet.valueOf(in.array(in.boundedInt(Partitions.MAX / Byte.SIZE)));
        byte[] position = in.array(in.boundedInt(TermEntry.MAX_BYTES));
        require(range.compare(range.start(), position) < 0 || range.isEmpty(), "makes no progress");
        TermPage page = new TermPage(partitions, building, position, readEntries(in, index), readEntries(in, index));
        in.requireEnd();
        require(page.entries.stream().allMatch(range::contains), "has an entry outside its range");
        return page;
    }

    private static List<byte[]> readEntries(ByteSource in, IndexSpec index) throws MalformedRecordException {
        List<byte[]> entries = new ArrayList<>();
        for (int remaining = in.readCount(1); remaining > 0; remaining--) {
            byte[] entry = in.array(in.boundedInt(TermEntry.MAX_BYTES));
            try {
                TermEntry.key(index, entry);
            } catch (IllegalArgumentException e) {
                throw new MalformedRecordException("the page of terms has an invalid entry");
            }
            entries.add(entry);
        }
        return entries;
    }

    private static void require(boolean valid, String problem) throws MalformedRecordException {
        if (!valid) {
            throw new MalformedRecordException("the page of terms " + problem);
        }
    }
}
