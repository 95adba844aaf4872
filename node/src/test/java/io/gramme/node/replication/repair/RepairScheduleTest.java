package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.replication.repair.RepairSchedule.Pair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RepairScheduleTest {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long INTERVAL_NANOS = 600 * SECOND_NANOS;
    private static final ExchangeResult EQUAL = new ExchangeResult(0, 0, 10, true, false, null);

    private final RepairSchedule schedule = new RepairSchedule(INTERVAL_NANOS, new SeededRandomness(3));

    private static List<Pair> pairs(int partitions, int... peers) {
        List<Pair> pairs = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            for (int peer : peers) {
                pairs.add(new Pair(p, peer));
            }
        }
        return pairs;
    }

    /**
     * Runs two nodes' schedules over the same partitions in one-second steps, and returns the longest gap between
     * rounds.
     */
    private static long longestGap(RepairSchedule one, RepairSchedule other, int partitions, long durationNanos) {
        one.setPairs(0, pairs(partitions, 1), 0);
        other.setPairs(1, pairs(partitions, 0), 0);
        Map<Integer, Long> lastRoundNanos = new HashMap<>();
        long maxGapNanos = 0;
        for (long nowNanos = 0; nowNanos < durationNanos; nowNanos += SECOND_NANOS) {
            for (int node = 0; node < 2; node++) {
                RepairSchedule initiator = node == 0 ? one : other;
                RepairSchedule responder = node == 0 ? other : one;
                Pair pair = initiator.next(nowNanos, ignored -> true);
                if (pair != null) {
                    initiator.onStarted(pair);
                    responder.onPeerStarted(new Pair(pair.partition(), node), nowNanos);
                    initiator.onEnded(pair, EQUAL, nowNanos);
                    maxGapNanos = Math.max(maxGapNanos, nowNanos - lastRoundNanos.getOrDefault(pair.partition(), 0L));
                    lastRoundNanos.put(pair.partition(), nowNanos);
                }
            }
        }
        assertThat(lastRoundNanos).hasSize(partitions);
        return maxGapNanos;
    }

    /** The first peer of a partition sends the lost data, so the two peers must share that position. */
    @Test
    void spreadsTheFirstRoundsOfDuePartitionsEvenlyOverPeers() {
        int partitions = 256;
        schedule.setPairs(0, pairs(partitions, 1, 2), 0);
        for (int p = 0; p < partitions; p++) {
            schedule.markDue(p, 5 * SECOND_NANOS);
        }
        Map<Integer, Integer> firstPeers = new HashMap<>();
        for (int i = 0; i < 2 * partitions; i++) {
            Pair pair = schedule.next(6 * SECOND_NANOS, ignored -> true);
            assertThat(pair).isNotNull();
            schedule.onStarted(pair);
            schedule.onEnded(pair, EQUAL, 6 * SECOND_NANOS);
            firstPeers.putIfAbsent(pair.partition(), pair.peer());
        }
        assertThat(firstPeers).hasSize(partitions);
        assertThat(firstPeers.values().stream().filter(peer -> peer == 1).count())
                .isBetween(96L, 160L);
    }

    @Test
    void retriesAPostponedRoundAfterADelay() {
        schedule.setPairs(0, pairs(1, 1), 0);
        schedule.markDue(0, 0);
        Pair pair = schedule.next(0, ignored -> true);
        assertThat(pair).isNotNull();
        schedule.onStarted(pair);
        schedule.onEnded(pair, ExchangeResult.postponed(80), 0);
        assertThat(schedule.dueCount()).isEqualTo(1);
        assertThat(schedule.next(SECOND_NANOS, ignored -> true)).isNull();
        assertThat(schedule.next(2 * SECOND_NANOS, ignored -> true)).isEqualTo(pair);
    }

    @Test
    void runsARoundForEveryPairWithinTheInterval() {
        RepairSchedule other = new RepairSchedule(INTERVAL_NANOS, new SeededRandomness(4));
        assertThat(longestGap(schedule, other, 256, 6 * INTERVAL_NANOS)).isLessThanOrEqualTo(INTERVAL_NANOS);
    }

    @Test
    void onlyOneOfTwoOwnersBeginsTheRoundsOfAPartition() {
        schedule.setPairs(0, pairs(10, 1), 0);
        List<Integer> started = new ArrayList<>();
        for (long nowNanos = 0; nowNanos < INTERVAL_NANOS * 4 / 5; nowNanos += SECOND_NANOS) {
            Pair pair = schedule.next(nowNanos, ignored -> true);
            if (pair != null) {
                schedule.onStarted(pair);
                schedule.onEnded(pair, EQUAL, nowNanos);
                started.add(pair.partition());
            }
            for (int odd = 1; odd < 10; odd += 2) {
                schedule.onPeerStarted(new Pair(odd, 1), nowNanos);
            }
        }
        assertThat(started).containsExactlyInAnyOrder(0, 2, 4, 6, 8);
    }

    @Test
    void duePartitionsComeFirstOldestFirst() {
        schedule.setPairs(0, pairs(10, 1, 2), 0);
        long nowNanos = 2 * INTERVAL_NANOS;
        schedule.markDue(7, nowNanos);
        schedule.markDue(4, nowNanos + 1);
        schedule.markDue(7, nowNanos + 2);
        assertThat(schedule.dueCount()).isEqualTo(4);
        List<Pair> order = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Pair next = schedule.next(nowNanos + 3, ignored -> true);
            assertThat(next).isNotNull();
            order.add(next);
            schedule.onStarted(next);
            schedule.onEnded(next, EQUAL, nowNanos + 3);
        }
        assertThat(order.subList(0, 2)).containsExactlyInAnyOrder(new Pair(7, 1), new Pair(7, 2));
        assertThat(order.subList(2, 4)).containsExactlyInAnyOrder(new Pair(4, 1), new Pair(4, 2));
        assertThat(schedule.dueCount()).isZero();
    }

    @Test
    void aPartitionThatBecomesDueDuringItsRoundStaysDue() {
        Pair pair = new Pair(0, 1);
        schedule.setPairs(0, List.of(pair), 0);
        schedule.markDue(0, 1);
        schedule.onStarted(pair);
        schedule.markDue(0, 2);
        schedule.onEnded(pair, EQUAL, 3);
        assertThat(schedule.dueCount()).isEqualTo(1);
        assertThat(schedule.next(4, ignored -> true)).isEqualTo(pair);
    }

    @Test
    void aFailingPairBacksOffWithoutDelayingOthers() {
        schedule.setPairs(0, pairs(2, 1), 0);
        schedule.markDue(0, 1);
        schedule.markDue(1, 2);
        long nowNanos = 10;
        List<Long> attemptSeconds = new ArrayList<>();
        for (int second = 0; second < 200; second++) {
            nowNanos += SECOND_NANOS;
            Pair next = schedule.next(nowNanos, ignored -> true);
            if (next != null) {
                schedule.onStarted(next);
                if (next.partition() == 0) {
                    attemptSeconds.add(nowNanos / SECOND_NANOS);
                    schedule.onEnded(next, ExchangeResult.failed("unreachable"), nowNanos);
                } else {
                    schedule.onEnded(next, EQUAL, nowNanos);
                }
            }
        }
        assertThat(attemptSeconds).containsExactly(1L, 3L, 7L, 15L, 31L, 63L, 127L, 191L);
        assertThat(schedule.dueCount()).isEqualTo(1);
    }

    @Test
    void dropsFormerOwnersAndKeepsTheOthers() {
        schedule.setPairs(0, pairs(4, 1, 2), 0);
        schedule.markDue(2, 1);
        schedule.setPairs(0, pairs(4, 1, 3), 2);
        assertThat(schedule.dueCount()).isEqualTo(1);
        assertThat(schedule.statuses(3)).hasSize(8);
        schedule.onEnded(new Pair(2, 2), EQUAL, 3);
        assertThat(schedule.dueCount()).isEqualTo(1);
    }
}
