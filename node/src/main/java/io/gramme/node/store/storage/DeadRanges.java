package io.gramme.node.store.storage;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers ranges of a group's name index or secondary indexes in which scans found only deleted or expired keys, so that later scans can
 * jump over them. Without it, every poll of a queue would scan all items that were consumed since the last merge. The
 * ranges do not overlap, and the least recently used one is forgotten first. Not thread-safe.
 */
final class DeadRanges {
    /** The maximum number of ranges. Each takes two index keys of heap. */
    static final int MAX_RANGES = 256;

    private final NavigableMap<byte[], Range> byStart = new TreeMap<>(IndexKey::compare);
    private long useCounter;

    /** The index keys from {@code from} (inclusive) to {@code to} (exclusive). */
    static final class Range {
        final byte[] from;
        final byte[] to;

        /** The latest expiry in the range. If the clock is set back before it, a value becomes visible again. */
        final long deadSinceMillis;

        private long lastUse;

        Range(byte[] from, byte[] to, long deadSinceMillis) {
            this.from = from;
            this.to = to;
            this.deadSinceMillis = deadSinceMillis;
        }

        /** The smallest range that contains both. Nothing between them may be visible. */
        Range join(Range other) {
            return new Range(
                    IndexKey.compare(from, other.from) <= 0 ? from : other.from,
                    IndexKey.compare(to, other.to) >= 0 ? to : other.to,
                    Math.max(deadSinceMillis, other.deadSinceMillis));
        }
    }

    boolean isEmpty() {
        return byStart.isEmpty();
    }

    int size() {
        return byStart.size();
    }

    /** The range that contains an index key and is dead at this time, or {@code null}. */
    @Nullable
    Range findDead(byte[] indexKey, long nowMillis) {
        Range found = containing(indexKey);
        if (found == null) {
            return null;
        }
        if (nowMillis < found.deadSinceMillis) {
            byStart.remove(found.from);
            return null;
        }
        found.lastUse = ++useCounter;
        return found;
    }

    private @Nullable Range containing(byte[] indexKey) {
        Map.Entry<byte[], Range> floor = byStart.floorEntry(indexKey);
        return floor != null && IndexKey.compare(indexKey, floor.getValue().to) < 0 ? floor.getValue() : null;
    }

    /** Adds a range, joined with those that it overlaps or touches. */
    void add(Range range) {
        Range joined = range;
        Map.Entry<byte[], Range> last = byStart.floorEntry(range.to);
        while (last != null && IndexKey.compare(last.getValue().to, range.from) >= 0) {
            joined = joined.join(last.getValue());
            byStart.remove(last.getKey());
            last = byStart.floorEntry(range.to);
        }
        put(joined);
    }

    /** Splits the range that contains a name whose key may have become visible. */
    void exclude(byte[] indexKey) {
        Range found = containing(indexKey);
        if (found != null) {
            byStart.remove(found.from);
            put(new Range(found.from, indexKey, found.deadSinceMillis));
            put(new Range(IndexKey.after(indexKey), found.to, found.deadSinceMillis));
        }
    }

    private void put(Range range) {
        if (IndexKey.compare(range.from, range.to) >= 0) {
            return;
        }
        range.lastUse = ++useCounter;
        byStart.put(range.from, range);
        if (byStart.size() > MAX_RANGES) {
            byStart.values().stream()
                    .min(Comparator.comparingLong(candidate -> candidate.lastUse))
                    .ifPresent(oldest -> byStart.remove(oldest.from));
        }
    }
}
