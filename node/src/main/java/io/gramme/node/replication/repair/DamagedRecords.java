package io.gramme.node.replication.repair;

import io.gramme.common.time.Backoff;
import io.gramme.node.replication.repair.RecordRepair.Result;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues a shard's unreadable records and repairs them one at a time, retrying if the other owners are unreachable. The
 * queue is bounded; the next scrub finds any overflow again. Confined to the shard's event loop.
 */
public final class DamagedRecords {
    static final int MAX_PENDING = 10_000;
    private static final Backoff BACKOFF_MILLIS = new Backoff(1_000, 30_000);

    private final ExchangePorts ports;
    private final Listener listener;
    private final Map<Key, Integer> pending = new LinkedHashMap<>();

    /** The records without an intact copy. They are retried last, in case an operator restores an owner's files. */
    private final Map<Key, Integer> unrepairable = new LinkedHashMap<>();

    /** Delays all repairs, because an owner has not responded. */
    private final Pause ownerPause = new Pause();

    /** Delays only the retries of unrepairable records. */
    private final Pause unrepairablePause = new Pause();

    private @Nullable RecordStore records;
    private @Nullable RecordRepair repair;
    private IntConsumer onVoteLost = partition -> {};
    private Runnable onSearchDue = () -> {};
    private boolean hasForgotten;
    private boolean busy;

    /** Receives the result of repairing a damaged record. */
    public interface Listener {
        /** @param lossless whether all versions of the record were recovered */
        void onRepaired(int partition, boolean lossless);
    }

    public DamagedRecords(ExchangePorts ports, Listener listener) {
        this.ports = ports;
        this.listener = listener;
    }

    /** Sets the store that receives the repaired records. */
    public void open(RecordStore newRecords) {
        records = newRecords;
    }

    /** Sets the listener for partitions in which a strong key's record was lost. It runs before any other request. */
    void setVoteLostListener(IntConsumer onLost) {
        onVoteLost = onLost;
    }

    /** Sets the listener that finds the forgotten unrepairable records again, once the remembered ones are repaired. */
    void setSearchListener(Runnable onDue) {
        onSearchDue = onDue;
    }

    /** Stops repairing before the store closes. */
    public void stop() {
        records = null;
        RecordRepair current = repair;
        if (current != null) {
            current.abandon();
        }
    }

    /** Queues an unreadable record. Returns {@code false} if it is already queued or the queue is full. */
    public boolean enqueue(int partition, Key key) {
        if (pending.containsKey(key) || unrepairable.containsKey(key) || pending.size() >= MAX_PENDING) {
            return false;
        }
        ports.metrics().corruptRecordFound();
        pending.put(key, partition);
        // The caller may be in the middle of a read.
        ports.timers().schedule(0, this::repairNext);
        return true;
    }

    /** Returns the number of records that are waiting for repair. */
    public int pendingCount() {
        return pending.size() + unrepairable.size();
    }

    /** Whether the queue is half full. Unrepairable records do not count, because they may stay for ever. */
    boolean hasBacklog() {
        return pending.size() > MAX_PENDING / 2;
    }

    boolean canRememberUnrepairable() {
        return unrepairable.size() < MAX_PENDING;
    }

    /** Whether a waiting record has another owner that may have an intact copy. */
    boolean hasRepairable() {
        Ring ring = ports.views().current().ring();
        return ring != null
                && pending.values().stream()
                        .anyMatch(partition -> ring.current(partition).size() > 1);
    }

    private void repairNext() {
        RecordStore store = records;
        Map<Key, Integer> queue = pending.isEmpty() ? unrepairable : pending;
        boolean paused = ownerPause.active || (pending.isEmpty() && unrepairablePause.active);
        if (busy || paused || queue.isEmpty() || store == null) {
            return;
        }
        busy = true;
        Map.Entry<Key, Integer> first = queue.entrySet().iterator().next();
        Key key = first.getKey();
        int partition = first.getValue();
        Consumer<Result> onEnd = result -> {
            if (result == Result.REPAIRED_WITH_LOSS && key.isStrong()) {
                onVoteLost.accept(partition);
            }
            ports.timers().schedule(0, () -> onRepairEnded(key, partition, result));
        };
        RecordRepair newRepair = new RecordRepair(ports, store, partition, key, onEnd);
        repair = newRepair;
        newRepair.start();
    }

    private void onRepairEnded(Key key, int partition, Result result) {
        busy = false;
        pending.remove(key);
        unrepairable.remove(key);
        if (result == Result.WAITING) {
            pending.put(key, partition);
            ownerPause.start();
            return;
        }
        ownerPause.retries = 0;
        if (result == Result.NO_INTACT_COPY) {
            if (canRememberUnrepairable()) {
                unrepairable.put(key, partition);
            } else {
                hasForgotten = true;
            }
            unrepairablePause.start();
        } else {
            unrepairablePause.retries = 0;
            if (result != Result.NOT_OWNED) {
                listener.onRepaired(partition, result == Result.REPAIRED);
            }
            // A search after each repair would be repeated thousands of times if many records are lost for good.
            if (hasForgotten && unrepairable.size() <= MAX_PENDING / 2) {
                hasForgotten = false;
                onSearchDue.run();
            }
        }
        repairNext();
    }

    /** An exponential backoff with at most one timer. */
    private final class Pause {
        private boolean active;
        private int retries;

        void start() {
            if (!active) {
                active = true;
                ports.timers().schedule(BACKOFF_MILLIS.delay(retries++), () -> {
                    active = false;
                    repairNext();
                });
            }
        }
    }
}
