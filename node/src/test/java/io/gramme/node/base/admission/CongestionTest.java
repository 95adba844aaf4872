package io.gramme.node.base.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CongestionTest {
    private static final long MILLI = 1_000_000;
    private static final BucketShare BUSY = BucketShare.of(new byte[] {1}, 0);
    private final Congestion congestion = new Congestion();

    /** Lets requests succeed with 100 in flight, each after the given time. */
    private void measure(long latencyMillis) {
        congestion.onStarted(BUSY, 99);
        for (int i = 0; i < 2_000; i++) {
            congestion.onEnded(BUSY, 1, congestion.onStarted(BUSY, 1), latencyMillis * MILLI, true);
        }
    }

    @Test
    void refusesNothingWhileRequestsKeepTheirDeadlines() {
        measure(1_900);
        assertThat(congestion.wouldBeLate(BUSY, 1, () -> 2_000, 0)).isFalse();
    }

    @Test
    void refusesByTheRequestsOwnTimeAndSizeAfterALateRequest() {
        measure(400);
        congestion.onLate(2_000 * MILLI, 0);
        assertThat(congestion.wouldBeLate(BUSY, 1, () -> 2_000, 0)).isFalse();
        assertThat(congestion.wouldBeLate(BUSY, 1, () -> 1_000, 0)).isTrue();
        assertThat(congestion.wouldBeLate(BUSY, Congestion.workOf(1 << 20), () -> 2_000, 0))
                .isTrue();
        assertThat(congestion.wouldBeLate(BUSY, 1, () -> 1_000, 30_000 * MILLI)).isFalse();
    }

    @Test
    void admitsAFewRequestsHoweverSlowTheyAre() {
        measure(1_900);
        congestion.onLate(2_000 * MILLI, 0);
        congestion.onEnded(BUSY, 68, 99, 0, false);
        assertThat(congestion.wouldBeLate(BUSY, 1, () -> 1, 0)).isFalse();
        congestion.onStarted(BUSY, 1);
        assertThat(congestion.wouldBeLate(BUSY, 1, () -> 1, 0)).isTrue();
    }

    @Test
    void theShortStartTimeOfAHedgedWriteIsNoSignOfOverload() {
        measure(400);
        congestion.onLate(20 * MILLI, 0);
        assertThat(congestion.wouldBeLate(BUSY, 1, () -> 10, 0)).isFalse();
    }

    @Test
    void aFastShardAdmitsAHedgedWrite() {
        measure(20);
        congestion.onLate(2_000 * MILLI, 0);
        assertThat(congestion.wouldBeLate(BUSY, 1, () -> 10, 0)).isFalse();
    }

    @Test
    void admitsAQuietBucketWhileItRefusesTheBusyOne() {
        measure(1_900);
        congestion.onLate(2_000 * MILLI, 0);
        assertThat(congestion.wouldBeLate(BUSY, 1, () -> 2_000, 0)).isTrue();
        BucketShare quiet = BucketShare.of(new byte[] {2}, 0);
        congestion.onStarted(quiet, 40);
        assertThat(congestion.wouldBeLate(quiet, 1, () -> 2_000, 0)).isFalse();
    }

    @Test
    void limitsTheBucketWithMostOfTheWorkOnlyWhileItHasANeighbour() {
        BucketShare quiet = BucketShare.of(new byte[] {2}, 0);
        measure(400);
        assertThat(congestion.wouldDelayNeighbours(BUSY, 1, 0)).isFalse();
        assertThat(congestion.wouldDelayNeighbours(quiet, 1, 0)).isFalse();
        assertThat(congestion.wouldDelayNeighbours(BUSY, 1, 0)).isTrue();
        assertThat(congestion.wouldDelayNeighbours(BucketShare.of(new byte[] {1}, 16), 1, 0))
                .isFalse();
        assertThat(congestion.wouldDelayNeighbours(BUSY, 1, 30_000 * MILLI)).isFalse();
    }

    @Test
    void aSlowDiskDoesNotCountAsADelayForNeighbours() {
        for (int i = 0; i < 2_000; i++) {
            congestion.onEnded(BUSY, 1, congestion.onStarted(BUSY, 1), 400 * MILLI, true);
        }
        measure(400);
        congestion.wouldDelayNeighbours(BucketShare.of(new byte[] {2}, 0), 1, 0);
        assertThat(congestion.wouldDelayNeighbours(BUSY, 1, 0)).isFalse();
    }

    @Test
    void admitsTheBurstOfAQuietBucketWhileTheBusyOneIsRefused() {
        BucketShare quiet = BucketShare.of(new byte[] {2}, 0);
        measure(1_900);
        congestion.onLate(2_000 * MILLI, 0);
        congestion.wouldDelayNeighbours(BUSY, 1_000, 0);
        congestion.onEnded(BUSY, 99, 99, 0, false);
        for (int i = 0; i < 300; i++) {
            assertThat(congestion.wouldDelayNeighbours(quiet, 1, 0)).isFalse();
            assertThat(congestion.wouldBeLate(quiet, 1, () -> 2_000, 0)).isFalse();
            congestion.onStarted(quiet, 1);
        }
        assertThat(congestion.wouldDelayNeighbours(quiet, 300, 0))
                .as("once it has offered the most work")
                .isTrue();
    }
}
