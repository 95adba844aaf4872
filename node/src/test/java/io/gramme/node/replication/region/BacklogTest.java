package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.replication.region.Backlog.Result;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class BacklogTest {
    private static final long INTERVAL_MILLIS = 60_000;

    private final Backlog backlog = new Backlog(new int[] {0, 2, 4}, () -> INTERVAL_MILLIS, 0);

    private int next(long nowMillis) {
        return backlog.nextPartition(nowMillis, partition -> true, partition -> partition == 4);
    }

    private Lag lag(long nowMillis) {
        return backlog.lag(1, Backlog.NONE, nowMillis);
    }

    @Test
    void aMissDuringARoundKeepsThePartitionDue() {
        backlog.mark(2, 100);
        backlog.startRound(2);
        backlog.mark(2, 500);
        assertThat(lag(1_000).millis()).isEqualTo(900);

        backlog.endRound(2, Result.COMPLETE, 1_000);

        assertThat(lag(1_000).millis()).isEqualTo(500);
        assertThat(next(2_000)).isEqualTo(2);
    }

    @Test
    void failedRoundsKeepTheOldestMarkAndBackOffUpToALimit() {
        backlog.mark(0, 0);
        long nowMillis = 0;
        for (long seconds : new long[] {1, 2, 4, 8, 16, 32, 32}) {
            backlog.startRound(0);
            backlog.endRound(0, Result.FAILED, nowMillis);
            nowMillis += seconds * 1_000;
            assertThat(next(nowMillis - 1)).isNotZero();
            assertThat(next(nowMillis)).isZero();
        }
        assertThat(lag(nowMillis).millis()).isEqualTo(nowMillis);
    }

    @Test
    void theOldestMarkGoesFirstAndPeriodicRoundsLast() {
        assertThat(next(INTERVAL_MILLIS - 1)).isEqualTo(-1);
        backlog.mark(0, 20);
        backlog.mark(2, 10);

        for (int expected : new int[] {2, 0, 4}) {
            assertThat(next(INTERVAL_MILLIS)).isEqualTo(expected);
            backlog.startRound(expected);
        }

        assertThat(lag(INTERVAL_MILLIS).due().stream()).containsExactly(0, 2);
    }

    @Test
    void anUntrustedCopyIsPushedAgainAfterItsRepair() {
        backlog.mark(0, 0);
        backlog.startRound(0);
        backlog.endRound(0, Result.COMPLETE_UNTRUSTED, 0);
        backlog.markNewlyTrusted(partition -> false, 5_000);
        assertThat(lag(5_000).due().stream()).containsExactly(0);
        assertThat(next(5_000)).isEqualTo(-1);

        backlog.markNewlyTrusted(partition -> true, 5_000);

        assertThat(next(5_000)).isZero();
    }

    @Test
    void theLagHasNoBoundUntilTheFirstRoundAndIncludesUnansweredRelays() {
        backlog.mark(0, 0);
        backlog.markNeverPushed(0);
        backlog.startRound(0);
        assertThat(lag(0).bounded()).isFalse();

        backlog.endRound(0, Result.COMPLETE, 0);

        assertThat(backlog.lag(1, 800, 1_000)).isEqualTo(new Lag(1, 200, true, new BitSet()));
    }
}
