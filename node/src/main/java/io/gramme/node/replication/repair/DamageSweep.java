package io.gramme.node.replication.repair;

import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds a shard's unreadable records in damaged segments, and queues their repair. Anti-entropy would miss them, because
 * it compares the index, which still lists them. Confined to the shard's event loop.
 */
final class DamageSweep {
    private static final int KEYS_PER_STEP = 2_048;
    private static final int RECORDS_PER_STEP = 64;
    private static final long PAUSE_MILLIS = 5;
    private static final long RETRY_MILLIS = 200;

    private final ExchangePorts ports;
    private final DamagedRecords damaged;
    private final Set<Integer> waiting = new TreeSet<>();
    private final Set<Integer> known = new TreeSet<>();
    private Set<Integer> segments = Set.of();
    private Runnable onFinished = () -> {};
    private @Nullable Storage storage;
    private int[] partitions = {};

    /** @param last the key to resume after, or {@code null} at the end of the partition */
    private record Batch(List<Key> suspects, @Nullable Key last) {}

    DamageSweep(ExchangePorts ports, DamagedRecords damaged) {
        this.ports = ports;
        this.damaged = damaged;
        damaged.setSearchListener(this::repeat);
    }

    void open(Storage openedStorage, int[] shardPartitions) {
        storage = openedStorage;
        partitions = shardPartitions;
        startIfIdle();
    }

    void stop() {
        storage = null;
    }

    /** @param onSwept called once all records that have an intact copy are repaired; replaces the previous callback */
    void add(int segment, Runnable onSwept) {
        known.add(segment);
        waiting.add(segment);
        onFinished = onSwept;
        ports.timers().schedule(PAUSE_MILLIS, this::startIfIdle);
    }

    private void repeat() {
        waiting.addAll(known);
        ports.timers().schedule(PAUSE_MILLIS, this::startIfIdle);
    }

    private void startIfIdle() {
        if (storage != null && segments.isEmpty() && !waiting.isEmpty()) {
            segments = new TreeSet<>(waiting);
            waiting.clear();
            step(0, null);
        }
    }

    private void step(int index, @Nullable Key after) {
        Storage store = storage;
        if (store == null) {
            return;
        }
        boolean isLast = index == partitions.length;
        boolean mustWait = isLast ? waiting.isEmpty() : damaged.hasBacklog();
        if (mustWait && damaged.hasRepairable()) {
            ports.timers().schedule(RETRY_MILLIS, () -> step(index, after));
        } else if (!isLast) {
            store.prefetcher()
                    .read(() -> collect(store, partitions[index], after), batch -> check(store, index, batch));
        } else {
            segments = Set.of();
            if (waiting.isEmpty()) {
                onFinished.run();
                onFinished = () -> {};
            }
            startIfIdle();
        }
    }

    private Batch collect(Storage store, int partition, @Nullable Key after) {
        List<Key> suspects = new ArrayList<>();
        if (storage == null) {
            return new Batch(suspects, null);
        }
        try (Storage.Cursor cursor = store.scan(KeySpace.LIVE, partition, after)) {
            for (int keys = 1; cursor.next(); keys++) {
                if (segments.contains(cursor.segment())) {
                    suspects.add(cursor.key());
                }
                if (keys == store.scaled(KEYS_PER_STEP) || suspects.size() == RECORDS_PER_STEP) {
                    return new Batch(suspects, cursor.key());
                }
            }
        }
        return new Batch(suspects, null);
    }

    private void check(Storage store, int index, Batch batch) {
        Consumer<Key> check = key -> {
            if (storage != null && store.read(KeySpace.LIVE, key) instanceof Storage.Unreadable) {
                damaged.enqueue(partitions[index], key);
            }
        };
        Runnable next = () -> step(batch.last == null ? index + 1 : index, batch.last);
        store.prefetcher()
                .forEach(
                        batch.suspects,
                        key -> key,
                        Prefetcher.Part.RECORD,
                        check,
                        () -> ports.timers().schedule(PAUSE_MILLIS, next));
    }
}
