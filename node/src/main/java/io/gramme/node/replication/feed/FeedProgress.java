package io.gramme.node.replication.feed;

import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the time up to which a feed is <em>complete</em>, and decides whether it may have missed a delete. Pure.
 *
 * <p>A feed is complete up to a time once it has processed everything that a majority of each partition's owners had in
 * their logs then. A delete that it has not seen is purged after that time, so the purge ledger reports it for
 * {@code repair.ledgerKeep} more. If the clock jumps, entries can be dropped sooner. The members' purge horizons reveal
 * that, unless the dropped entries were written before the feed was complete.
 */
final class FeedProgress {
    /** A cursor from further in the future was made while the clock was wrong, so its age is unknown. */
    private static final long MAX_SKEW_MILLIS = 30_000;

    private final int term;

    /** By partition, the switches that the feed has not processed on the new owners. */
    private final Map<Integer, Switch> switches = new HashMap<>();

    private long completeUntilNanos;
    private long purgeHorizonMillis;
    private long strongSince;
    private long minLedgerKeepMillis = Long.MAX_VALUE;
    private @Nullable String lossReason;

    /** A reading of the clocks from before the complete time, or from the feed's start. */
    private ClockReading earlierReading;

    /** The reading that replaces {@link #earlierReading} once the feed is complete up to it. */
    private ClockReading nextReading;

    private record ClockReading(long nanos, long wallMillis) {}

    /**
     * A change of a partition's owners, or several in a row.
     *
     * @param untilNanos the time at which {@code former} was replaced
     * @param sinceNanos the time from which the logs of {@code current} hold the partition
     */
    private record Switch(ReplicaSet former, long untilNanos, ReplicaSet current, long sinceNanos) {}

    FeedProgress(FeedCursor cursor, long nowNanos, long wallMillis) {
        long ageMillis = wallMillis - cursor.completeUntilMillis();
        this.term = cursor.epoch().term();
        this.completeUntilNanos = nowNanos - Math.min(Long.MAX_VALUE / 4_000_000, Math.max(1, ageMillis)) * 1_000_000;
        this.purgeHorizonMillis = cursor.purgeHorizonMillis();
        this.strongSince = cursor.strongSince();
        this.earlierReading = new ClockReading(nowNanos, wallMillis);
        this.nextReading = earlierReading;
        if (ageMillis < -MAX_SKEW_MILLIS) {
            lossReason = "the cluster's clock has been set back since the cursor was made";
        }
    }

    /** Applies the state of a member's purge ledger, reported after it has read its log. */
    void onLedger(long ledgerHorizonMillis, long ledgerKeepMillis, long nowNanos, long wallMillis) {
        minLedgerKeepMillis = Math.min(minLedgerKeepMillis, ledgerKeepMillis);
        long behindMillis = behindMillis(nowNanos);
        if (behindMillis >= minLedgerKeepMillis) {
            lossReason = "the cursor is " + behindMillis / 1_000 + " s behind, and deletes are remembered for "
                    + minLedgerKeepMillis / 1_000 + " s (repair.ledgerKeep)";
        } else if (ledgerHorizonMillis > Math.max(purgeHorizonMillis, wallMillis - behindMillis)) {
            lossReason =
                    "the cluster has forgotten deletes that are newer than the cursor, because its clock has jumped";
        }
        purgeHorizonMillis = Math.max(purgeHorizonMillis, ledgerHorizonMillis);
    }

    void onRing(Ring ring) {
        if (ring.epoch().term() != term) {
            lossReason = "the cluster has been restored or recovered since the cursor was made";
        }
    }

    /** After an accepted loss, a strong key may have returned to an earlier state, and no frame would report that. */
    void onStrongSince(long ringNumber) {
        if (strongSince != 0 && ringNumber != strongSince) {
            lossReason = "strong keys may have lost changes in a recovery since the cursor was made";
        }
        strongSince = ringNumber;
    }

    long strongSince() {
        return strongSince;
    }

    /** An event is on the disks of a majority, so it may be lost with them, and no frame would report that. */
    void onDisksReplaced(Collection<ReplicaSet> replicaSets, Set<Integer> members) {
        if (replicaSets.stream()
                .anyMatch(owners -> members.stream().filter(owners::contains).count() > owners.size() / 2)) {
            lossReason =
                    "the disks of most owners of a partition have been restored or damaged since the cursor was made";
        }
    }

    /** Records that a partition has new owners. Until now, their logs may have lacked what the former owners held. */
    void onSwitch(int partition, ReplicaSet former, ReplicaSet current, long nowNanos) {
        switches.merge(
                partition,
                new Switch(former, nowNanos, current, nowNanos),
                (first, next) -> new Switch(first.former, first.untilNanos, current, nowNanos));
    }

    /** The reason why changes may be missing, or {@code null}. */
    @Nullable
    String lossReason() {
        return lossReason;
    }

    /**
     * Advances the time up to which the feed is complete.
     *
     * @param replicaSets the current owners of the selected partitions
     * @param processedNanos for each member, a time at which its log had nothing that the feed has not processed
     */
    void advance(Collection<ReplicaSet> replicaSets, IntToLongFunction processedNanos) {
        long progressNanos = Long.MAX_VALUE;
        for (ReplicaSet owners : replicaSets) {
            progressNanos = Math.min(progressNanos, progressNanosOf(owners, processedNanos));
        }
        switches.values()
                .removeIf(change ->
                        progressNanosOf(change.current, processedNanos) >= change.sinceNanos - completeUntilNanos);
        for (Switch change : switches.values()) {
            progressNanos = Math.min(
                    progressNanos,
                    Math.min(change.untilNanos - completeUntilNanos, progressNanosOf(change.former, processedNanos)));
        }
        completeUntilNanos += Math.max(0, progressNanos);
    }

    /** How far beyond the complete time the feed has processed the logs of a majority of these owners. */
    private long progressNanosOf(ReplicaSet owners, IntToLongFunction processedNanos) {
        long[] progress = new long[owners.size()];
        Arrays.setAll(progress, slot -> processedNanos.applyAsLong(owners.owner(slot)) - completeUntilNanos);
        Arrays.sort(progress);
        return progress[(progress.length - 1) / 2];
    }

    long completeUntilNanos() {
        return completeUntilNanos;
    }

    /**
     * Returns the complete time on the wall clock as it ran before that time. If the clock has jumped forward since,
     * the present time minus the lag would lie beyond the times of changes that have not been delivered.
     */
    long completeByEarlierClock(long nowNanos, long wallMillis) {
        if (completeUntilNanos - nextReading.nanos >= 0) {
            earlierReading = nextReading;
            nextReading = new ClockReading(nowNanos, wallMillis);
        }
        return Math.max(
                0, earlierReading.wallMillis + Math.floorDiv(completeUntilNanos - earlierReading.nanos, 1_000_000));
    }

    /** Rounded up. */
    long behindMillis(long nowNanos) {
        return (nowNanos - completeUntilNanos + 999_999) / 1_000_000;
    }

    long purgeHorizonMillis() {
        return purgeHorizonMillis;
    }
}
