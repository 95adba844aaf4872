package io.gramme.node.replication.strong;

import io.gramme.node.replication.strong.PromiseStore.Entry;
import io.gramme.node.store.causality.StrongBallot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The highest ballot that this node has seen in each partition of a shard. Confined to the shard's event loop. */
public final class Promises {
    static final int MAX_WAITING = 4_096;

    private final Entry[] entries;
    private final Entry[] durable;
    private final Writer writer;
    private final Map<Integer, List<Runnable>> waiting = new HashMap<>();
    private int waitingCount;
    private int generation = Integer.MIN_VALUE;
    private int lossCount;

    /** Stores entries in the order of the calls, and calls back on the shard's loop after the fsync. */
    interface Writer {
        void write(int partition, Entry entry, Runnable onDurable);
    }

    Promises(Entry[] saved, Writer writer) {
        this.entries = saved;
        this.durable = saved.clone();
        this.writer = writer;
    }

    StrongBallot of(int partition) {
        return entries[partition].ballot();
    }

    /** Adopts a ballot if it is higher than the promise. It binds at once, and becomes durable later. */
    void raise(int partition, StrongBallot ballot) {
        if (ballot.isAbove(of(partition))) {
            write(partition, new Entry(ballot, entries[partition].generation(), entries[partition].homeRegionId()));
        }
    }

    boolean isDurable(int partition) {
        return durable[partition].ballot().equals(of(partition));
    }

    /** Runs a task after the partition's next write. Returns {@code false} if too many tasks are waiting. */
    boolean afterWrite(int partition, Runnable task) {
        if (waitingCount >= MAX_WAITING) {
            return false;
        }
        waitingCount++;
        return waiting.computeIfAbsent(partition, p -> new ArrayList<>()).add(task);
    }

    private void write(int partition, Entry entry) {
        entries[partition] = entry;
        writer.write(partition, entry, () -> {
            durable[partition] = entry;
            List<Runnable> tasks = waiting.remove(partition);
            if (tasks != null) {
                waitingCount -= tasks.size();
                tasks.forEach(Runnable::run);
            }
        });
    }

    /**
     * Whether this node has all the promises and votes that it ever made in the partition, or has rejoined since.
     *
     * @param homeRegionId identifies the time for which a region is the home region; see {@link Entry#homeRegionId}
     */
    boolean hasAllVotes(int partition, long homeRegionId) {
        return entries[partition].generation() == generation && entries[partition].homeRegionId() == homeRegionId;
    }

    /** Whether the disk records that this node has gained the right to vote under this home region. */
    boolean hasGainedVote(int partition, long homeRegionId) {
        return durable[partition].homeRegionId() == homeRegionId;
    }

    /** Whether the disk shows that this node has never had the right to vote under this home region. */
    boolean neverHadVote(int partition, long homeRegionId) {
        return entries[partition].homeRegionId() != homeRegionId && entries[partition].homeRegionId() != Entry.UNKNOWN;
    }

    void onGeneration(int newGeneration) {
        lossCount += newGeneration == generation ? 0 : 1;
        generation = newGeneration;
    }

    /** Records that a vote of the partition is lost. */
    void onLoss(int partition) {
        lossCount++;
        write(partition, new Entry(of(partition), Entry.NEVER, entries[partition].homeRegionId()));
    }

    void onRejoined(int partition, long homeRegionId) {
        write(partition, new Entry(of(partition), generation, homeRegionId));
    }

    /** Changes whenever data may have been lost, which voids a rejoin in progress. */
    int lossCount() {
        return lossCount;
    }
}
