package io.gramme.node.store.storage;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers ranges of a group's name index in which scans found only deleted or expired keys, so that later scans can
 * jump over them. Without it, every poll of a queue would walk all items that were consumed since the last merge. The
 * stretches do not overlap, and the least recently used one is forgotten first. Not thread-safe.
 */
final class DeadStretches {
    /** The maximum number of stretches. Each takes two index keys of heap. */
    static final int MAX_STRETCHES = 256;

    private final NavigableMap<byte[], Stretch> byStart = new TreeMap<>(IndexKey::compare);
    private long uses;

    /** The index keys from {@code from} (inclusive) to {@code to} (exclusive). */
    static final class Stretch {
        final byte[] from;
        final byte[] to;

        /** The latest expiry in the stretch. If the clock is set back before it, a value becomes visible again. */
        final long deadSinceMillis;

        private long lastUse;

        Stretch(byte[] from, byte[] to, long deadSinceMillis) {
            this.from = from;
            this.to = to;
            this.deadSinceMillis = deadSinceMillis;
        }

        /** The smallest stretch that contains both. Nothing between them may be visible. */
        Stretch join(Stretch other) {
            return new Stretch(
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

    /** The stretch that contains an index key and is dead at this time, or {@code null}. */
    @Nullable
    Stretch around(byte[] indexKey, long nowMillis) {
        Stretch found = containing(indexKey);
        if (found == null) {
            return null;
        }
        if (nowMillis < found.deadSinceMillis) {
            byStart.remove(found.from);
            return null;
        }
        found.lastUse = ++uses;
        return found;
    }

    private @Nullable Stretch containing(byte[] indexKey) {
        Map.Entry<byte[], Stretch> floor = byStart.floorEntry(indexKey);
        return floor != null && IndexKey.compare(indexKey, floor.getValue().to) < 0 ? floor.getValue() : null;
    }

    /** Remembers a stretch, joined with those that it overlaps or touches. */
    void add(Stretch stretch) {
        Stretch joined = stretch;
        Map.Entry<byte[], Stretch> last = byStart.floorEntry(stretch.to);
        while (last != null && IndexKey.compare(last.getValue().to, stretch.from) >= 0) {
            joined = joined.join(last.getValue());
            byStart.remove(last.getKey());
            last = byStart.floorEntry(stretch.to);
        }
        put(joined);
    }

    /** Splits the stretch that contains a name whose key may have become visible. */
    void exclude(byte[] indexKey) {
        Stretch found = containing(indexKey);
        if (found != null) {
            byStart.remove(found.from);
            put(new Stretch(found.from, indexKey, found.deadSinceMillis));
            put(new Stretch(IndexKey.after(indexKey), found.to, found.deadSinceMillis));
        }
    }

    private void put(Stretch stretch) {
        if (IndexKey.compare(stretch.from, stretch.to) >= 0) {
            return;
        }
        stretch.lastUse = ++uses;
        byStart.put(stretch.from, stretch);
        if (byStart.size() > MAX_STRETCHES) {
            byStart.values().stream()
                    .min(Comparator.comparingLong(each -> each.lastUse))
                    .ifPresent(oldest -> byStart.remove(oldest.from));
        }
    }
}
