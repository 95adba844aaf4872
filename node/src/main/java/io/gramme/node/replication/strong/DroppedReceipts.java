package io.gramme.node.replication.strong;

import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.Receipt;
import io.gramme.node.store.causality.Receipts;
import io.gramme.ring.Key;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The recent receipts that no longer fit into the records of a shard's busy keys, as far as this node proposed those
 * records. Kept only in memory, and confined to the shard's event loop.
 *
 * <p>A proxy may resend a change without marking it. On a busy key, the record alone cannot distinguish that copy from
 * a new change with an old {@code since}, whose client must start over. With these receipts, the copy gets its
 * original result, and the new change is known not to have been applied.
 */
final class DroppedReceipts {
    /** About 4 MB. */
    static final int MAX_RECEIPTS = 32_768;

    /** The time within which an unmarked copy must arrive. It leaves a margin to {@link Receipts#RETENTION_MILLIS}. */
    static final long COPY_WINDOW_MILLIS = 50_000;

    /** All receipts of one key with versions above {@code floor}, up to {@code horizon}, oldest first. */
    private static final class Range {
        final Key key;
        final Map<Long, Receipt> byFingerprint = new LinkedHashMap<>();
        long floor;
        long horizon;
        /** The horizon at least a window ago. No change with an older {@code since} has been applied since then. */
        long oldHorizon;

        private long sampledHorizon;
        private long sampledMillis;

        Range(Key key, long floor) {
            this.key = key;
            this.floor = floor;
        }

        void advance(long newHorizon, long nowMillis) {
            horizon = newHorizon;
            if (nowMillis - sampledMillis > COPY_WINDOW_MILLIS) {
                oldHorizon = sampledHorizon;
                sampledHorizon = newHorizon;
                sampledMillis = nowMillis;
            }
        }
    }

    private final Map<Key, Range> ranges = new HashMap<>();

    /** The range of each receipt, in the order of their arrival. */
    private final ArrayDeque<Range> arrivals = new ArrayDeque<>();

    private final int capacity;

    DroppedReceipts(int capacity) {
        this.capacity = capacity;
    }

    /** Keeps what a chosen record has dropped from its base. A record that is not chosen may be on a dead branch. */
    void onChosen(Key key, Receipts base, Receipts chosen, long nowMillis) {
        if (chosen.horizon() > base.horizon() && isRecent(chosen.horizon(), nowMillis)) {
            Range existing = rangeBelow(key, base);
            Range range = existing != null ? existing : new Range(key, base.horizon());
            range.advance(chosen.horizon(), nowMillis);
            ranges.put(key, range);
            for (Receipt receipt : base.list()) {
                if (receipt.version() > chosen.horizon()) {
                    break;
                } else if (range.byFingerprint.putIfAbsent(receipt.fingerprint(), receipt) == null) {
                    arrivals.add(range);
                }
            }
        }
        evict(nowMillis);
    }

    private void evict(long nowMillis) {
        while (!arrivals.isEmpty()) {
            Range range = arrivals.element();
            Iterator<Receipt> receipts = range.byFingerprint.values().iterator();
            long oldest = receipts.next().version();
            if (arrivals.size() <= capacity && isRecent(oldest, nowMillis)) {
                return;
            }
            arrivals.remove();
            receipts.remove();
            range.floor = oldest;
            if (range.byFingerprint.isEmpty()) {
                ranges.remove(range.key, range);
            }
        }
    }

    /** Returns the receipt of a change that the key's record has dropped, if it is still known. */
    @Nullable
    Receipt find(Key key, Receipts stored, Proposal change) {
        Range range = rangeBelow(key, stored);
        return range == null ? null : range.byFingerprint.get(change.fingerprint());
    }

    /** Whether a recent copy of a change may have been applied, although it has no known receipt. */
    boolean mayHaveMissed(Key key, Receipts stored, Proposal change, long nowMillis) {
        Range range = rangeBelow(key, stored);
        if (range != null && change.since() < range.oldHorizon) {
            return false;
        }
        long floor = range == null ? stored.horizon() : range.floor;
        return change.since() < floor && isRecent(floor, nowMillis);
    }

    /** Returns the range that continues the stored receipts, or {@code null} if another proposer has left a gap. */
    private @Nullable Range rangeBelow(Key key, Receipts stored) {
        Range range = ranges.get(key);
        return range != null && range.horizon == stored.horizon() ? range : null;
    }

    private static boolean isRecent(long version, long nowMillis) {
        return HybridClock.millis(version) >= nowMillis - COPY_WINDOW_MILLIS;
    }
}
