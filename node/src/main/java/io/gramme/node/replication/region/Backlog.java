package io.gramme.node.replication.region;

import io.gramme.common.time.Backoff;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * Tracks which of a shard's partitions are due to one other region, and since when. Each mark has the time of the
 * oldest write that the region may lack. Pure: monotonic time is an argument. Holds one entry per partition.
 *
 * <p>A round covers only the marks that were made before it began, and they remain until it has completed. A mark that
 * was handed over to the owners also remains until they have pushed. Observers collect the members' reports at
 * different times, and would otherwise miss a mark that moved between two of them.
 */
final class Backlog {
    /** The time of a mark that does not exist. */
    static final long NONE = Long.MAX_VALUE;

    private static final Backoff BACKOFF_MILLIS = new Backoff(1_000, 32_000);

    private final Map<Integer, Entry> entries = new LinkedHashMap<>();
    private final LongSupplier intervalMillis;

    /** The result of a round, or of handing a mark over to the owners. */
    enum Result {
        COMPLETE,
        /** The round completed, but this node's copy may lack records, so it must be repeated after the repair. */
        COMPLETE_UNTRUSTED,
        /** The owners have accepted the mark. */
        HANDED_OVER,
        /** The gateway was busy with another owner or did not respond, or the ring changed. */
        POSTPONED,
        FAILED
    }

    private static final class Entry {
        private long waitingSinceMillis = NONE;
        private long coveredSinceMillis = NONE;
        private long handedOverSinceMillis = NONE;
        private long handedOverAtMillis;
        private long nextPeriodicMillis;
        private long notBeforeMillis = Long.MIN_VALUE;
        private int failures;
        private boolean running;
        private boolean neverPushed;
        private boolean awaitsTrust;

        long oldestMarkMillis() {
            return Math.min(waitingSinceMillis, coveredSinceMillis);
        }
    }

    /** @param intervalMillis returns the time from one round to the next periodic one */
    Backlog(int[] partitions, LongSupplier intervalMillis, long nowMillis) {
        this.intervalMillis = intervalMillis;
        for (int partition : partitions) {
            Entry entry = new Entry();
            entry.nextPeriodicMillis = nowMillis + intervalMillis.getAsLong();
            entries.put(partition, entry);
        }
    }

    private Entry entry(int partition) {
        return Invariants.checkNotNull(entries.get(partition), "the partition belongs to another shard");
    }

    void mark(int partition, long sinceMillis) {
        Entry entry = entry(partition);
        entry.waitingSinceMillis = Math.min(entry.waitingSinceMillis, sinceMillis);
    }

    boolean isDue(int partition) {
        Entry entry = entry(partition);
        return entry.oldestMarkMillis() != NONE || entry.awaitsTrust;
    }

    /** Records that the region may also lack writes from before a partition's mark. */
    void markNeverPushed(int partition) {
        entry(partition).neverPushed = true;
    }

    /** Marks the partitions again that were last pushed while untrusted, and are now trusted. */
    void markNewlyTrusted(IntPredicate trusted, long nowMillis) {
        entries.forEach((partition, entry) -> {
            if (entry.awaitsTrust && trusted.test(partition)) {
                entry.awaitsTrust = false;
                mark(partition, nowMillis);
            }
        });
    }

    /**
     * Drops the marks that were handed over and have been pushed since, and takes back those of the partitions that
     * this node owns again.
     *
     * @param pushedSince tests a partition and the time of its handover
     */
    void resolveHandovers(IntPredicate owned, BiPredicate<Integer, Long> pushedSince) {
        entries.forEach((partition, entry) -> {
            if (entry.handedOverSinceMillis == NONE) {
                return;
            }
            if (owned.test(partition)) {
                mark(partition, entry.handedOverSinceMillis);
                entry.handedOverSinceMillis = NONE;
            } else if (pushedSince.test(partition, entry.handedOverAtMillis)) {
                entry.handedOverSinceMillis = NONE;
            }
        });
    }

    /**
     * Returns the partition that has been due the longest, or else one whose periodic round is next; -1 if there is
     * none.
     *
     * @param runsPeriodic whether this node runs the partition's periodic rounds
     */
    int nextPartition(long nowMillis, IntPredicate canStart, IntPredicate runsPeriodic) {
        int best = -1;
        long bestSinceMillis = NONE;
        for (Map.Entry<Integer, Entry> candidate : entries.entrySet()) {
            Entry entry = candidate.getValue();
            boolean better = entry.waitingSinceMillis < bestSinceMillis
                    || (best < 0 && entry.nextPeriodicMillis <= nowMillis && runsPeriodic.test(candidate.getKey()));
            if (better && !entry.running && entry.notBeforeMillis <= nowMillis && canStart.test(candidate.getKey())) {
                best = candidate.getKey();
                bestSinceMillis = entry.waitingSinceMillis;
            }
        }
        return best;
    }

    /** Records the start of a round, and returns the time of the oldest mark that it covers. */
    long startRound(int partition) {
        Entry entry = entry(partition);
        entry.running = true;
        entry.coveredSinceMillis = entry.waitingSinceMillis;
        entry.waitingSinceMillis = NONE;
        return entry.coveredSinceMillis;
    }

    void endRound(int partition, Result result, long nowMillis) {
        Entry entry = entry(partition);
        entry.running = false;
        entry.notBeforeMillis = nowMillis + BACKOFF_MILLIS.initial();
        if (result == Result.HANDED_OVER) {
            entry.handedOverSinceMillis = Math.min(entry.handedOverSinceMillis, entry.coveredSinceMillis);
            entry.handedOverAtMillis = nowMillis;
        }
        if (result != Result.POSTPONED && result != Result.FAILED) {
            entry.failures = 0;
            entry.neverPushed = false;
            entry.awaitsTrust = result == Result.COMPLETE_UNTRUSTED;
            entry.nextPeriodicMillis = nowMillis + intervalMillis.getAsLong();
        } else {
            entry.waitingSinceMillis = entry.oldestMarkMillis();
            if (result == Result.FAILED) {
                entry.notBeforeMillis = nowMillis + BACKOFF_MILLIS.delay(entry.failures++);
            }
        }
        entry.coveredSinceMillis = NONE;
    }

    /** Returns the number of consecutive failed rounds. */
    int failures(int partition) {
        return entry(partition).failures;
    }

    /** Ends all backoffs, because the cause of the failures may be gone. */
    void endBackoffsAt(long millis) {
        for (Entry entry : entries.values()) {
            entry.failures = 0;
            entry.notBeforeMillis = millis;
        }
    }

    /** @param oldestRelayMillis the time of the oldest unanswered relay, or {@link #NONE} */
    Lag lag(int region, long oldestRelayMillis, long nowMillis) {
        BitSet due = new BitSet();
        long oldestMillis = Math.min(oldestRelayMillis, nowMillis);
        boolean bounded = true;
        for (Map.Entry<Integer, Entry> candidate : entries.entrySet()) {
            Entry entry = candidate.getValue();
            long sinceMillis = Math.min(entry.oldestMarkMillis(), entry.handedOverSinceMillis);
            due.set(candidate.getKey(), sinceMillis != NONE || entry.awaitsTrust);
            oldestMillis = Math.min(oldestMillis, sinceMillis);
            bounded &= !entry.neverPushed;
        }
        return new Lag(region, nowMillis - oldestMillis, bounded, due);
    }
}
