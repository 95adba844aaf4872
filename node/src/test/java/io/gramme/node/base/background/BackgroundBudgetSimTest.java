package io.gramme.node.base.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.metrics.CoordinatorMetrics.Result;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackgroundBudgetSimTest {
    private static final long BASE_RATE = 4L << 20;
    private static final long HIGH_RATE = 128L << 20;
    private static final long STEP_BYTES = 64 * 1024;
    private static final long IDLE_LATENCY_NANOS = 2_000_000;

    private final SimLoop loop = new SimLoop();
    private final SimClock clock = new SimClock(loop);
    private final SimExecutor control = new SimExecutor(loop, "control");
    private final BackgroundBudget budget = new BackgroundBudget(
            new BackgroundBudget.Ports(clock, control, new SimTimers(loop, control, clock), BackgroundMetrics.NONE),
            BASE_RATE);
    private final Background background = budget.forLoop(new SimExecutor(loop, "shard"));
    private final CoordinatorMetrics clientMetrics = budget.observe(CoordinatorMetrics.NONE);
    private final Map<Task, Long> grantedBytes = new EnumMap<>(Task.class);

    /** Runs endless work, in which each step requests the next one. */
    private void keepRequesting(Task task, long bytes) {
        assertThat(background.request(task, bytes, () -> {
                    grantedBytes.merge(task, bytes, Long::sum);
                    keepRequesting(task, bytes);
                }))
                .isTrue();
    }

    private long measureRate(Task task, int seconds) {
        long before = grantedBytes.getOrDefault(task, 0L);
        run(seconds);
        return (grantedBytes.getOrDefault(task, 0L) - before) / seconds;
    }

    private void run(int seconds) {
        loop.runFor(Duration.ofSeconds(seconds));
    }

    /** A hundred requests a second, each of that duration. */
    private void serveClients(int seconds, long latencyNanos) {
        for (int i = 0; i < seconds * 100; i++) {
            clientMetrics.finished(Operation.GET, Result.OK, latencyNanos);
            loop.runFor(Duration.ofMillis(10));
        }
    }

    @Test
    void withoutClientsWorkRunsAtTheFullRate() {
        keepRequesting(Task.REPAIR, STEP_BYTES);
        run(2);
        assertThat(measureRate(Task.REPAIR, 10)).isBetween(BASE_RATE * 97 / 100, BASE_RATE * 103 / 100);
    }

    @Test
    void waitingTasksGetEqualSharesRegardlessOfStepSize() {
        keepRequesting(Task.HINTS, 16 * 1024);
        keepRequesting(Task.REPAIR, 64 * 1024);
        keepRequesting(Task.TRANSFER, 1 << 20);
        keepRequesting(Task.PURGE, 4 * 1024);
        run(60);
        for (Task task : new Task[] {Task.HINTS, Task.REPAIR, Task.TRANSFER, Task.PURGE}) {
            assertThat(grantedBytes.get(task))
                    .as("%s of %s", task, grantedBytes)
                    .isBetween(BASE_RATE * 15 - (2 << 20), BASE_RATE * 15 + (2 << 20));
        }
    }

    @Test
    void idleTasksAccumulateNoCredit() {
        keepRequesting(Task.TRANSFER, STEP_BYTES);
        run(30);
        keepRequesting(Task.HINTS, STEP_BYTES);
        assertThat(measureRate(Task.HINTS, 10)).isBetween(BASE_RATE * 45 / 100, BASE_RATE * 55 / 100);
    }

    @Test
    void compactionIsChargedAnEighthOfItsBytes() {
        keepRequesting(Task.COMPACTION, STEP_BYTES);
        run(2);
        assertThat(measureRate(Task.COMPACTION, 5)).isBetween(BASE_RATE * 8 * 95 / 100, BASE_RATE * 8 * 105 / 100);
    }

    @Test
    void fallsToASixteenthWhileClientLatencyIsHighAndThenRecovers() {
        serveClients(5, IDLE_LATENCY_NANOS);
        keepRequesting(Task.REPAIR, STEP_BYTES);
        serveClients(20, IDLE_LATENCY_NANOS);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE);
        serveClients(8, 60_000_000);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE / 16);
        assertThat(budget.state().baselineMicros()).isLessThan(4_000);
        serveClients(20, IDLE_LATENCY_NANOS);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE);
    }

    @Test
    void toleratesLatencySlightlyAboveTheBaseline() {
        serveClients(5, IDLE_LATENCY_NANOS);
        keepRequesting(Task.REPAIR, STEP_BYTES);
        serveClients(20, IDLE_LATENCY_NANOS + 8_000_000);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE);
    }

    @Test
    void startsAtAnEighthAfterAPauseAndRisesWhileLatencyIsNormal() {
        serveClients(10, IDLE_LATENCY_NANOS);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE / 8);
        keepRequesting(Task.TRANSFER, STEP_BYTES);
        serveClients(4, IDLE_LATENCY_NANOS);
        assertThat(budget.state().bytesPerSecond()).isBetween(BASE_RATE * 4 / 16, BASE_RATE * 7 / 16);
        serveClients(14, IDLE_LATENCY_NANOS);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE);
    }

    @Test
    void withoutClientsAPauseDoesNotLowerTheRate() {
        run(60);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE);
    }

    @Test
    void reachesAHighLimitWithinSecondsWithoutClientsAndTakesLargeSteps() {
        budget.setLimit(HIGH_RATE);
        keepRequesting(Task.TRANSFER, 1 << 20);
        run(6);
        assertThat(measureRate(Task.TRANSFER, 5)).isBetween(HIGH_RATE * 97 / 100, HIGH_RATE * 103 / 100);
        assertThat(background.stepBytes()).isEqualTo(Background.LARGE_STEP_BYTES);
    }

    @Test
    void aLowerLimitAppliesImmediately() {
        keepRequesting(Task.TRANSFER, STEP_BYTES);
        run(2);
        budget.setLimit(BASE_RATE / 4);
        assertThat(measureRate(Task.TRANSFER, 5)).isBetween(BASE_RATE / 4 * 95 / 100, BASE_RATE / 4 * 105 / 100);
    }

    @Test
    void aHighLimitChangesNeitherTheStartingRateNorTheMinimum() {
        budget.setLimit(HIGH_RATE);
        serveClients(10, IDLE_LATENCY_NANOS);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE / 8);
        keepRequesting(Task.TRANSFER, 4 * STEP_BYTES);
        serveClients(60, IDLE_LATENCY_NANOS);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(HIGH_RATE);
        serveClients(2, 60_000_000);
        assertThat(budget.state().bytesPerSecond()).isLessThanOrEqualTo(BASE_RATE);
        assertThat(background.stepBytes()).isEqualTo(Background.SMALL_STEP_BYTES);
        serveClients(5, 60_000_000);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE / 16);
    }

    @Test
    void keepsTheP99WithinThreeTimesItsUsualValueAboveTheBaseRate() {
        budget.setLimit(HIGH_RATE);
        serveClients(10, IDLE_LATENCY_NANOS);
        keepRequesting(Task.TRANSFER, 4 * STEP_BYTES);
        long rateSum = 0;
        for (int second = 0; second < 200; second++) {
            // On this machine, every 32 MiB/s of background work adds the idle latency once more.
            long rate = budget.state().bytesPerSecond();
            long latencyNanos = IDLE_LATENCY_NANOS + IDLE_LATENCY_NANOS * rate / (32 << 20);
            assertThat(latencyNanos).isLessThanOrEqualTo(3 * IDLE_LATENCY_NANOS);
            serveClients(1, latencyNanos);
            rateSum += rate;
        }
        assertThat(rateSum / 200).isGreaterThan(4 * BASE_RATE);
    }

    @Test
    void measuresTheUsualP99AtTheBaseRateIfTheFirstClientsArriveDuringTheWork() {
        budget.setLimit(HIGH_RATE);
        keepRequesting(Task.TRANSFER, 4 * STEP_BYTES);
        run(10);
        serveClients(1, 60_000_000);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE);
    }

    @Test
    void protectsClientsThatSendOnlyAFewRequestsPerSecond() {
        budget.setLimit(HIGH_RATE);
        serveClients(5, IDLE_LATENCY_NANOS);
        keepRequesting(Task.TRANSFER, 4 * STEP_BYTES);
        run(15);
        for (int i = 0; i < 100; i++) {
            clientMetrics.finished(Operation.GET, Result.OK, 60_000_000);
            loop.runFor(Duration.ofMillis(200));
        }
        assertThat(budget.state().bytesPerSecond()).isLessThan(2 * BASE_RATE);
    }

    @Test
    void permanentlyHigherLoadIsNotBlamedOnBackgroundWorkForever() {
        serveClients(5, 20_000_000);
        keepRequesting(Task.REPAIR, STEP_BYTES);
        serveClients(10, 60_000_000);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE / 16);
        serveClients(120, 60_000_000);
        assertThat(budget.state().bytesPerSecond()).isEqualTo(BASE_RATE);
    }

    @Test
    void onlyCompactionContinuesWhileClientsAreRejected() {
        AdmissionMetrics admission = budget.observe(AdmissionMetrics.NONE);
        keepRequesting(Task.REPAIR, STEP_BYTES);
        keepRequesting(Task.COMPACTION, STEP_BYTES);
        run(5);
        for (int i = 0; i < 100; i++) {
            admission.shed(AdmissionMetrics.ShedReason.INFLIGHT);
            loop.runFor(Duration.ofMillis(100));
        }
        long repairedBytes = grantedBytes.get(Task.REPAIR);
        for (int i = 0; i < 50; i++) {
            admission.shed(AdmissionMetrics.ShedReason.INFLIGHT);
            loop.runFor(Duration.ofMillis(100));
        }
        assertThat(grantedBytes.get(Task.REPAIR)).isEqualTo(repairedBytes);
        assertThat(budget.state().shedding()).isTrue();
        assertThat(measureRate(Task.COMPACTION, 1)).isPositive();
        run(20);
        assertThat(grantedBytes.get(Task.REPAIR)).isGreaterThan(repairedBytes);
    }

    @Test
    void refusesOnlyTheTaskWithTooManyWaitingRequests() {
        for (int i = 0; i < BackgroundBudget.MAX_QUEUED; i++) {
            assertThat(background.request(Task.REPAIR, 1 << 20, () -> {})).isTrue();
        }
        assertThat(background.request(Task.REPAIR, 1, () -> {})).isFalse();
        assertThat(background.request(Task.HINTS, 1, () -> {})).isTrue();
        run(3);
        assertThat(background.request(Task.REPAIR, 1, () -> {})).isTrue();
    }

    @Test
    void anImmediateChargeDelaysOtherRequests() {
        background.charge(Task.REPAIR, BASE_RATE * 5);
        keepRequesting(Task.HINTS, STEP_BYTES);
        run(4);
        assertThat(grantedBytes).isEmpty();
        run(2);
        assertThat(grantedBytes).isNotEmpty();
    }

    @Test
    void grantsAsynchronouslyAndRunsNoTimerWhileIdle() {
        boolean[] granted = {false};
        background.request(Task.HINTS, STEP_BYTES, () -> granted[0] = true);
        assertThat(granted[0]).isFalse();
        run(1);
        assertThat(granted[0]).isTrue();
        assertThat(loop.queuedEventCount()).isZero();
        assertThat(budget.state().tasks())
                .contains(new BudgetState.TaskUsage(Task.HINTS, 0, 0, STEP_BYTES))
                .contains(new BudgetState.TaskUsage(Task.REPAIR, 0, 0, 0));
    }
}
