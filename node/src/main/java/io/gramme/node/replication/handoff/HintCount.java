package io.gramme.node.replication.handoff;

import io.gramme.node.base.metrics.HandoffMetrics.DropReason;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts one partition's readable hints, a page per event loop task. Any other hint blocks the partition's purges, so a
 * corrupt one is dropped, and one whose read failed makes the count incomplete. Confined to the shard's event loop.
 */
final class HintCount {
    private static final int PAGE_BYTES = 128 << 10;

    /** What a hint adds to a page besides its size. */
    private static final int HINT_COST_BYTES = 512;

    private final Storage storage;
    private final Hints.Ports ports;
    private final HintCounts counts;
    private final int partition;
    private Runnable onEnd = () -> {};
    private boolean complete = true;

    /** The last key counted. A page ends between two hashes. */
    private @Nullable Key lastKey;

    private record Page(Map<Key, Storage.ReadOutcome> hints, boolean last, boolean failed) {}

    HintCount(Storage storage, Hints.Ports ports, HintCounts counts, int partition) {
        this.storage = storage;
        this.ports = ports;
        this.counts = counts;
        this.partition = partition;
    }

    /** Adds a task to run after the last page. */
    void onEnd(Runnable task) {
        Runnable earlier = onEnd;
        onEnd = () -> {
            earlier.run();
            task.run();
        };
    }

    /** Replaces the partition's counts. It may end within this call. */
    void start() {
        long pendingBefore = counts.pending();
        long bytesBefore = counts.bytes();
        counts.clear(partition);
        ports.metrics().stored(counts.pending() - pendingBefore, counts.bytes() - bytesBefore);
        if (storage.isEmpty(KeySpace.HINT, partition)) {
            onEnd.run();
        } else {
            countNextPage();
        }
    }

    boolean hasPassed(Key key) {
        return lastKey != null && Long.compareUnsigned(key.hash(), lastKey.hash()) <= 0;
    }

    /** Whether every hint was counted or dropped. If not, the count must be repeated later. */
    boolean isComplete() {
        return complete;
    }

    private void countNextPage() {
        storage.prefetcher().read(this::readPage, this::onPage);
    }

    private Page readPage() {
        List<Key> keys = new ArrayList<>();
        boolean last = true;
        boolean failed;
        try (Storage.Cursor cursor = lastKey == null
                ? storage.scan(KeySpace.HINT, partition, null)
                : storage.scanFrom(KeySpace.HINT, partition, lastKey.hash())) {
            long bytes = 0;
            while (last && cursor.next()) {
                last = bytes < PAGE_BYTES
                        || cursor.key().hash() == keys.get(keys.size() - 1).hash();
                if (last && !hasPassed(cursor.key())) {
                    keys.add(cursor.key());
                    bytes += HINT_COST_BYTES + cursor.payloadBytes();
                }
            }
            failed = cursor.readFailure() != null;
        }
        storage.prefetcher().readAhead(KeySpace.HINT, Part.RECORD, () -> keys);
        Map<Key, Storage.ReadOutcome> hints = new LinkedHashMap<>();
        keys.forEach(key -> hints.put(key, storage.read(KeySpace.HINT, key)));
        return new Page(hints, last, failed);
    }

    private void onPage(Page page) {
        complete &= !page.failed;
        page.hints.forEach((key, outcome) -> {
            lastKey = key;
            boolean corrupt = outcome instanceof Storage.Unreadable unreadable && unreadable.corrupt();
            complete &= corrupt ? drop(key) : count(outcome);
        });
        if (!page.last) {
            ports.timers().schedule(0, this::countNextPage);
            return;
        }
        if (!complete) {
            ports.duePartitions().markDue(partition);
        }
        onEnd.run();
    }

    /** Returns {@code false} if the hint cannot be read or decoded. */
    private boolean count(Storage.ReadOutcome outcome) {
        if (!(outcome instanceof Storage.Found found)) {
            return false;
        }
        byte[] payload = found.entry().payload();
        try {
            counts.add(partition, HintRecord.stateOf(payload), payload.length);
        } catch (MalformedRecordException e) {
            return false;
        }
        ports.metrics().stored(1, payload.length);
        return true;
    }

    /** Returns {@code false} if the disk has no space for the removal. */
    private boolean drop(Key key) {
        if (!(storage.reserve(Storage.WriteKind.RECLAIM, 0) instanceof Storage.Reserved reserved)) {
            return false;
        }
        storage.remove(reserved.reservation(), KeySpace.HINT, key, durability -> {});
        ports.metrics().stored(1, 0);
        ports.metrics().dropped(DropReason.CORRUPT, 1, 0);
        ports.duePartitions().markDue(partition);
        return true;
    }
}
