package io.gramme.node.base.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline.Limits;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PauseDetectorTest {
    private final SimLoop loop = new SimLoop();
    private final SimClock clock = new SimClock(loop);
    private final SimExecutor executor = new SimExecutor(loop, "loop");
    private final PauseDetector pauses = new PauseDetector(clock, new SimTimers(loop, executor, clock));

    PauseDetectorTest() {
        run(1_000);
    }

    private void run(long millis) {
        loop.runFor(Duration.ofMillis(millis));
    }

    private void stall(long millis) {
        executor.pause();
        run(millis);
        executor.resume();
    }

    private long remainingMillis() {
        return pauses.deadline(Limits.of(2_000)).remainingMillis();
    }

    @Test
    void aRequestThatIsReadAfterAStallArrivedWhenItBegan() {
        assertThat(remainingMillis()).isEqualTo(2_000);
        stall(700);
        assertThat(remainingMillis()).isBetween(1_190L, 1_300L);
        run(250);
        assertThat(remainingMillis()).isBetween(940L, 1_050L);
        run(100);
        assertThat(remainingMillis()).isEqualTo(2_000);
    }

    @Test
    void aLongPauseRefusesChangesForAtMostTwoSeconds() {
        stall(3_600_000);
        run(1_900);
        assertThat(remainingMillis()).isNegative();
        run(150);
        assertThat(remainingMillis()).isEqualTo(2_000);
    }

    @Test
    void reportsHowLateEachTickIs() {
        List<Long> delaysMillis = new ArrayList<>();
        pauses.onDelay(nanos -> delaysMillis.add(nanos / 1_000_000));
        run(1_000);
        assertThat(delaysMillis).hasSizeBetween(9, 10).allMatch(millis -> millis <= 1);

        stall(700);
        run(1);

        assertThat(delaysMillis.get(delaysMillis.size() - 1)).isBetween(600L, 701L);
    }

    @Test
    void aSecondStallDoesNotHideTheFirst() {
        stall(5_000);
        run(1);
        stall(300);
        assertThat(remainingMillis()).isLessThan(-3_000);
    }

    @Test
    void repeatedStallsDoNotAddUp() {
        for (int i = 0; i < 200; i++) {
            stall(300);
            run(1);
            assertThat(remainingMillis()).isGreaterThan(700);
        }
    }

    @Test
    void aLoopThatIsTooBusyForItsTimersHasNotStalled() {
        executor.pause();
        for (int i = 0; i < 100; i++) {
            run(50);
            assertThat(remainingMillis()).isEqualTo(2_000);
        }
    }

    @Test
    void aSlowUploadIsChargedForStallsButNotForItsOwnDuration() {
        long firstReadNanos = clock.monotonicNanos();
        run(10_000);
        assertThat(pauses.deadline(firstReadNanos, 0, Limits.of(2_000)).hasPassed())
                .isFalse();
        stall(3_000);
        run(10_000);
        assertThat(pauses.deadline(firstReadNanos, 0, Limits.of(2_000)).hasPassed())
                .isTrue();
    }

    @Test
    void aStallWhileARequestIsHeldCountsOnce() {
        long firstReadNanos = clock.monotonicNanos();
        run(200);
        stall(1_000);
        assertThat(pauses.deadline(firstReadNanos, 1_200, Limits.of(2_000)).remainingMillis())
                .isBetween(790L, 800L);

        clock.stepWall(500);
        assertThat(pauses.deadline(firstReadNanos, 1_200, Limits.of(2_000)).remainingMillis())
                .isBetween(290L, 300L);
    }

    @Test
    void aSuspendThatOnlyTheWallClockShowsEndsDeadlines() {
        Deadline before = pauses.deadline(Limits.of(2_000));
        clock.stepWall(60_000);
        assertThat(before.hasPassed()).isTrue();
        assertThat(remainingMillis()).isNegative();
        run(2_200);
        assertThat(remainingMillis()).isEqualTo(2_000);
    }

    @Test
    void aClockThatIsSetBackExtendsNoDeadline() {
        Deadline before = pauses.deadline(Limits.of(2_000));
        clock.stepWall(-60_000);
        run(2_000);
        assertThat(before.hasPassed()).isTrue();
        assertThat(remainingMillis()).isEqualTo(2_000);
    }

    @Test
    void aChangeMayWaitLongerForPeersButNotThroughAPause() {
        Deadline deadline = pauses.deadline(new Limits(2_000, 15_000, 0));
        run(5_000);
        assertThat(deadline.hasPassed()).isFalse();
        stall(1_100);
        assertThat(deadline.hasPassed()).isTrue();
    }

    @Test
    void aStartTimeOrAClosedConnectionEndsADeadlineEarly() {
        Deadline withStartTime = pauses.deadline(new Limits(2_000, 0, clock.wallMillis() + 50));
        Deadline abandoned = pauses.deadline(Limits.of(2_000));
        run(49);
        assertThat(withStartTime.hasPassed()).isFalse();
        run(1);
        abandoned.abandon();
        assertThat(withStartTime.hasMissedStartTime()).isTrue();
        assertThat(withStartTime.hasPassed()).isTrue();
        assertThat(abandoned.hasPassed()).isTrue();
    }
}
