package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.replication.region.Backlog.Result;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class BacklogTest {
    private static final long INTERVAL = 60_000;

    private final Backlog backlog = new Backlog(new int[] {0, 2, 4}, () -> INTERVAL, 0);

    private int next(long now) {
        return backlog.next(now, partition -> true, partition -> partition == 4);
    }

    private Lag lag(long now) {
        return backlog.lag(1, Backlog.NONE, now);
    }

    @Test
    void aMissDuringARoundOutlastsIt() {
        backlog.mark(2, 100);
        backlog.startRound(2);
        backlog.mark(2, 500);
        assertThat(lag(1_000).millis()).isEqualTo(900);

        backlog.ended(2, Result.COMPLETE, 1_000);

        assertThat(lag(1_000).millis()).isEqualTo(500);
        assertThat(next(2_000)).isEqualTo(2);
    }

    @Test
    void failedRoundsKeepTheOldestMarkAndBackOffUpToALimit() {
        backlog.mark(0, 0);
        long now = 0;
        for (long seconds : new long[] {1, 2, 4, 8, 16, 32, 32}) {
            backlog.startRound(0);
            backlog.ended(0, Result.FAILED, now);
            now += seconds * 1_000;
            assertThat(next(now - 1)).isNotZero();
            assertThat(next(now)).isZero();
        }
        assertThat(lag(now).millis()).isEqualTo(now);
    }

    @Test
    void theOldestMarkGoesFirstAndPeriodicRoundsLast() {
        assertThat(next(INTERVAL - 1)).isEqualTo(-1);
        backlog.mark(0, 20);
        backlog.mark(2, 10);

        for (int expected : new int[] {2, 0, 4}) {
            assertThat(next(INTERVAL)).isEqualTo(expected);
            backlog.startRound(expected);
        }

        assertThat(lag(INTERVAL).due().stream()).containsExactly(0, 2);
    }

    @Test
    void anUntrustedCopyIsPushedAgainAfterItsRepair() {
        backlog.mark(0, 0);
        backlog.startRound(0);
        backlog.ended(0, Result.COMPLETE_UNTRUSTED, 0);
        backlog.markTrusted(partition -> false, 5_000);
        assertThat(lag(5_000).due().stream()).containsExactly(0);
        assertThat(next(5_000)).isEqualTo(-1);

        backlog.markTrusted(partition -> true, 5_000);

        assertThat(next(5_000)).isZero();
    }

    @Test
    void theLagHasNoBoundUntilTheFirstRoundAndIncludesUnansweredRelays() {
        backlog.mark(0, 0);
        backlog.neverPushed(0);
        backlog.startRound(0);
        assertThat(lag(0).bounded()).isFalse();

        backlog.ended(0, Result.COMPLETE, 0);

        assertThat(backlog.lag(1, 800, 1_000)).isEqualTo(new Lag(1, 200, true, new BitSet()));
    }
}
