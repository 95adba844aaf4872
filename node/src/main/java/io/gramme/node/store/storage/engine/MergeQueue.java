package io.gramme.node.store.storage.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

/**
 * Limits the large merges that run at once on a node. A merge builds its filter on the heap and needs disk space for a
 * second copy of its runs, and the groups grow alike, so they would all need both at the same time.
 *
 * <p>Small merges start immediately. The others are divided into size classes, each eight times larger than the one
 * before, and one merge of each class runs at a time. A merge therefore never waits for a much larger one. The queues
 * are bounded by the merges that the groups may plan. Confined to the background executor.
 */
final class MergeQueue {
    private static final int CLASS_RATIO = 8;

    private final long maxSmallEntries;
    /** The merges of each class. The first is running. */
    private final Map<Integer, Deque<Runnable>> queuesByClass = new TreeMap<>();

    /** @param maxSmallEntries the number of entries up to which a merge is small */
    MergeQueue(long maxSmallEntries) {
        this.maxSmallEntries = Math.max(1, maxSmallEntries);
    }

    /**
     * Starts a merge now, or after the earlier merges of its class. The merge must call {@link #onEnded} with the same
     * size.
     */
    void submit(long entries, Runnable start) {
        if (entries <= maxSmallEntries) {
            start.run();
            return;
        }
        Deque<Runnable> queue = queueOf(entries);
        queue.add(start);
        if (queue.size() == 1) {
            start.run();
        }
    }

    /** Starts the next merge of the same class, however this one ended. */
    void onEnded(long entries) {
        if (entries > maxSmallEntries) {
            Deque<Runnable> queue = queueOf(entries);
            queue.remove();
            if (!queue.isEmpty()) {
                queue.element().run();
            }
        }
    }

    /** Whether a merge that is not small is running. */
    boolean isBusy() {
        return queuesByClass.values().stream().anyMatch(queue -> !queue.isEmpty());
    }

    private Deque<Runnable> queueOf(long entries) {
        int sizeClass = 0;
        for (long limit = maxSmallEntries; limit < entries; limit *= CLASS_RATIO) {
            sizeClass++;
        }
        return queuesByClass.computeIfAbsent(sizeClass, _ -> new ArrayDeque<>());
    }
}
