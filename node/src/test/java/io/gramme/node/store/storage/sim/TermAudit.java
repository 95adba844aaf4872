package io.gramme.node.store.storage.sim;

import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TermEntry;
import io.gramme.node.store.storage.TermIndexSizes;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Compares one group's entries of a ready secondary index with its committed records. Each record must have exactly the
 * entries of its terms, with its partition and expiry. A scan may jump over an entry only if it has expired. Keys with
 * an uncommitted write, unreadable records and groups with an unreadable index are inconclusive. Used once.
 */
public final class TermAudit {
    private static final NameRange ALL_ENTRIES = new NameRange(new byte[0], new byte[] {(byte) 0xff}, false);

    private final Storage storage;
    private final Partitions partitions;
    private final IndexSpec index;
    private final long nowMillis;
    private final boolean allowsLeftovers;
    private final Map<byte[], Header> unexplained = new TreeMap<>(Arrays::compareUnsigned);
    private final Set<Key> unreadable = new HashSet<>();
    private final List<String> problems = new ArrayList<>();
    private boolean jumped;

    /**
     * @param allowsLeftovers whether records may have been unreadable. Their old entries then remain, and an overflow
     *     entry may stand for their terms
     */
    public TermAudit(Storage storage, Partitions partitions, IndexSpec index, long nowMillis, boolean allowsLeftovers) {
        this.storage = storage;
        this.partitions = partitions;
        this.index = index;
        this.nowMillis = nowMillis;
        this.allowsLeftovers = allowsLeftovers;
    }

    /** Returns the differences, and none if the index is not ready in the group. */
    public List<String> check(int group, boolean reverse) {
        if (!scanEntries(group, reverse ? ALL_ENTRIES.reversed() : ALL_ENTRIES)) {
            return List.of();
        }
        for (int partition = group; partition < partitions.count(); partition += IndexGroups.COUNT) {
            List<Key> keys = new ArrayList<>();
            try (Storage.Cursor cursor = storage.scan(KeySpace.LIVE, partition, null)) {
                while (cursor.next()) {
                    keys.add(cursor.key());
                }
                if (cursor.readFailure() != null) {
                    return List.of();
                }
            }
            keys.stream()
                    .filter(key -> !key.isStrong() && Arrays.equals(key.bucket(), index.bucket()) && isCommitted(key))
                    .forEach(this::checkRecord);
        }
        for (byte[] entry : unexplained.keySet()) {
            Key key = TermEntry.key(index, entry);
            if (!allowsLeftovers && !unreadable.contains(key) && isCommitted(key)) {
                report("has a surplus entry", key, entry);
            }
        }
        return problems;
    }

    /** Returns the size of the group's entries as quotas count it, or -1 unless the index is ready and readable. */
    public static long scanSize(Storage storage, int group, IndexSpec index) {
        long bytes = 0;
        try (NameCursor cursor = storage.terms().scan(group, index.id(), ALL_ENTRIES, 0)) {
            NameCursor.Step step = cursor == null ? NameCursor.Step.DAMAGED : cursor.next();
            for (; step != NameCursor.Step.END && step != NameCursor.Step.DAMAGED; step = cursor.next()) {
                bytes += step == NameCursor.Step.NAME ? cursor.name().length + TermIndexSizes.BYTES_PER_ENTRY : 0;
            }
            return step == NameCursor.Step.END ? bytes : -1;
        }
    }

    /** Returns whether the index is ready and readable. */
    private boolean scanEntries(int group, NameRange range) {
        try (NameCursor cursor = storage.terms().scan(group, index.id(), range, nowMillis)) {
            NameCursor.Step step = cursor == null ? NameCursor.Step.DAMAGED : cursor.next();
            for (; step != NameCursor.Step.END && step != NameCursor.Step.DAMAGED; step = cursor.next()) {
                jumped |= step == NameCursor.Step.JUMPED;
                if (step == NameCursor.Step.NAME) {
                    unexplained.put(cursor.name(), cursor.header());
                }
            }
            return step == NameCursor.Step.END;
        }
    }

    private void checkRecord(Key key) {
        if (!(storage.read(KeySpace.LIVE, key) instanceof Storage.Found found)) {
            unreadable.add(key);
            return;
        }
        Terms terms = termsOf(found);
        Header expected = new Header(partitions.of(key), 0, 0, terms.expiryMillis());
        Header overflow = unexplained.get(TermEntry.of(Terms.overflowTerm(), key));
        if (allowsLeftovers && overflow != null && overflow.expiryMillis() == 0) {
            return;
        }
        for (byte[] term : terms.encoded()) {
            byte[] entry = TermEntry.of(term, key);
            Header actual = unexplained.remove(entry);
            if (actual == null && (!jumped || expected.isVisibleAt(nowMillis))) {
                report(jumped ? "lacks or jumps over an entry" : "lacks an entry", key, entry);
            } else if (actual != null && !actual.equals(expected)) {
                report("has " + actual + " instead of " + expected + " in an entry", key, entry);
            }
        }
    }

    private Terms termsOf(Storage.Found found) {
        try {
            return Terms.of(
                    index, RecordCodec.decodeStored(found.entry().payload()).record());
        } catch (MalformedRecordException e) {
            return Terms.overflow(0);
        }
    }

    private boolean isCommitted(Key key) {
        return storage.checkDurability(KeySpace.LIVE, key, durability -> {}) != null;
    }

    private void report(String problem, Key key, byte[] entry) {
        problems.add("the index " + index + " " + problem + " of " + key + ": "
                + HexFormat.of().formatHex(entry));
    }
}
