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
 * <p>A feed is complete up to a time once it has passed everything that a majority of each partition's owners had in
 * their logs then. A delete that it has not seen is purged after that time, so the purge ledger reports it for
 * {@code repair.ledgerKeep} more. If the clock jumps, entries can be dropped sooner. The members' purge horizons reveal
 * that, unless the dropped entries were written before the feed was complete.
 */
final class FeedProgress {
    /** A cursor from further in the future was made while the clock was wrong, so its age is unknown. */
    private static final long SKEW_MILLIS = 30_000;

    private final int term;

    /** By partition, the switches that the feed has not passed on the new owners. */
    private final Map<Integer, Switch> switches = new HashMap<>();

    private long completeNanos;
    private long horizonMillis;
    private long keepMillis = Long.MAX_VALUE;
    private @Nullable String loss;

    /**
     * A change of a partition's owners, or several in a row.
     *
     * @param untilNanos the time at which {@code former} was replaced
     * @param sinceNanos the time from which the logs of {@code current} hold the partition
     */
    private record Switch(ReplicaSet former, long untilNanos, ReplicaSet current, long sinceNanos) {}

    FeedProgress(FeedCursor cursor, long nowNanos, long wallMillis) {
        long ageMillis = wallMillis - cursor.completeMillis();
        this.term = cursor.epoch().term();
        this.completeNanos = nowNanos - Math.min(Long.MAX_VALUE / 4_000_000, Math.max(1, ageMillis)) * 1_000_000;
        this.horizonMillis = cursor.horizonMillis();
        if (ageMillis < -SKEW_MILLIS) {
            loss = "the cluster's clock has been set back since the cursor was made";
        }
    }

    /** Takes the state of a member's purge ledger, reported after it has read its log. */
    void onLedger(long ledgerHorizonMillis, long ledgerKeepMillis, long nowNanos, long wallMillis) {
        keepMillis = Math.min(keepMillis, ledgerKeepMillis);
        long behindMillis = behindMillis(nowNanos);
        if (behindMillis >= keepMillis) {
            loss = "the cursor is " + behindMillis / 1_000 + " s behind, and deletes are remembered for "
                    + keepMillis / 1_000 + " s (repair.ledgerKeep)";
        } else if (ledgerHorizonMillis > Math.max(horizonMillis, wallMillis - behindMillis)) {
            loss = "the cluster has forgotten deletes that are newer than the cursor, because its clock has jumped";
        }
        horizonMillis = Math.max(horizonMillis, ledgerHorizonMillis);
    }

    void onRing(Ring ring) {
        if (ring.epoch().term() != term) {
            loss = "the cluster has been restored or recovered since the cursor was made";
        }
    }

    /** An event is on the disks of a majority, so it may be lost with them, and no frame would report that. */
    void onDisksReplaced(Collection<ReplicaSet> replicaSets, Set<Integer> members) {
        if (replicaSets.stream()
                .anyMatch(owners -> members.stream().filter(owners::contains).count() > owners.size() / 2)) {
            loss = "the disks of most owners of a partition have been restored or damaged since the cursor was made";
        }
    }

    /** Notes that a partition has other owners. Until now, their logs may have lacked what the former owners held. */
    void onSwitch(int partition, ReplicaSet former, ReplicaSet current, long nowNanos) {
        switches.merge(
                partition,
                new Switch(former, nowNanos, current, nowNanos),
                (first, next) -> new Switch(first.former, first.untilNanos, current, nowNanos));
    }

    /** The reason why changes may be missing, or {@code null}. */
    @Nullable
    String loss() {
        return loss;
    }

    /**
     * Advances the time up to which the feed is complete.
     *
     * @param replicaSets the current owners of the selected partitions
     * @param passedNanos for each member, a time at which its log had nothing that the feed has not passed
     */
    void advance(Collection<ReplicaSet> replicaSets, IntToLongFunction passedNanos) {
        long gainNanos = Long.MAX_VALUE;
        for (ReplicaSet owners : replicaSets) {
            gainNanos = Math.min(gainNanos, gainOf(owners, passedNanos));
        }
        switches.values().removeIf(change -> gainOf(change.current, passedNanos) >= change.sinceNanos - completeNanos);
        for (Switch change : switches.values()) {
            gainNanos = Math.min(
                    gainNanos, Math.min(change.untilNanos - completeNanos, gainOf(change.former, passedNanos)));
        }
        completeNanos += Math.max(0, gainNanos);
    }

    /** How far beyond the complete time the feed has passed the logs of a majority of these owners. */
    private long gainOf(ReplicaSet owners, IntToLongFunction passedNanos) {
        long[] gains = new long[owners.size()];
        Arrays.setAll(gains, slot -> passedNanos.applyAsLong(owners.owner(slot)) - completeNanos);
        Arrays.sort(gains);
        return gains[(gains.length - 1) / 2];
    }

    long completeNanos() {
        return completeNanos;
    }

    /** Rounded up. */
    long behindMillis(long nowNanos) {
        return (nowNanos - completeNanos + 999_999) / 1_000_000;
    }

    long horizonMillis() {
        return horizonMillis;
    }
}
