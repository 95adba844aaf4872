package io.gramme.node.base.background;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AdmissionMetrics.RequestOrigin;
import io.gramme.node.base.metrics.AdmissionMetrics.ShedReason;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackgroundBudgetSimTest {
    private static final long LOW_RATE = 4L << 20;
    private static final long HIGH_RATE = 128L << 20;
    private static final long FLOOR_RATE = 1L << 20;
    private static final long STEP_BYTES = 64 * 1024;
    private static final long LATENCY_NANOS = 2_000_000;

    private final SimLoop loop = new SimLoop();
    private final SimClock clock = new SimClock(loop);
    private final SimExecutor control = new SimExecutor(loop, "control");
    private final BackgroundBudget budget = new BackgroundBudget(
            new BackgroundBudget.Ports(clock, control, new SimTimers(loop, control, clock), BackgroundMetrics.NONE),
            LOW_RATE);
    private final Background background = budget.forLoop(new SimExecutor(loop, "shard"));
    private final AdmissionMetrics admission = budget.observe(AdmissionMetrics.NONE);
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

    /** Reports an event a hundred times a second, until the returned task is run. */
    private Runnable repeat(Consumer<AdmissionMetrics> event) {
        boolean[] stopped = {false};
        new Runnable() {
            @Override
            public void run() {
                if (!stopped[0]) {
                    event.accept(admission);
                    loop.schedule(10_000_000, "client", this);
                }
            }
        }.run();
        return () -> stopped[0] = true;
    }

    private Runnable serveClients(long latencyNanos) {
        return repeat(metrics -> {
            metrics.admitted(RequestOrigin.CLIENT);
            metrics.served(latencyNanos);
        });
    }

    private void assertRate(Task task, long bytesPerSecond) {
        run(3);
        assertThat(measureRate(task, 3)).as("%s", task).isCloseTo(bytesPerSecond, withinPercentage(5));
    }

    @Test
    void withoutClientsWorkRunsAtTheFullRate() {
        keepRequesting(Task.REPAIR, STEP_BYTES);
        run(2);
        assertThat(measureRate(Task.REPAIR, 10)).isBetween(LOW_RATE * 97 / 100, LOW_RATE * 103 / 100);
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
                    .isBetween(LOW_RATE * 15 - (2 << 20), LOW_RATE * 15 + (2 << 20));
        }
    }

    @Test
    void idleTasksAccumulateNoCredit() {
        keepRequesting(Task.TRANSFER, STEP_BYTES);
        run(30);
        keepRequesting(Task.HINTS, STEP_BYTES);
        assertThat(measureRate(Task.HINTS, 10)).isBetween(LOW_RATE * 45 / 100, LOW_RATE * 55 / 100);
    }

    @Test
    void compactionIsChargedAnEighthOfItsBytes() {
        keepRequesting(Task.COMPACTION, STEP_BYTES);
        run(2);
        assertThat(measureRate(Task.COMPACTION, 5)).isBetween(LOW_RATE * 8 * 95 / 100, LOW_RATE * 8 * 105 / 100);
    }

    @ParameterizedTest
    @EnumSource(names = {"TRANSFER", "REPAIR", "HINTS"})
    void recoveryKeepsHalfOfTheLimitWhateverTheLatencyAndTheMaintenance(Task task) {
        budget.setLimit(HIGH_RATE);
        Runnable stopFastClients = serveClients(LATENCY_NANOS);
        run(10);
        keepRequesting(task, 1 << 20);
        keepRequesting(Task.PURGE, 1 << 20);
        keepRequesting(Task.COMPACTION, 1 << 20);
        assertRate(task, HIGH_RATE / 2);
        stopFastClients.run();
        Runnable stopSlowClients = serveClients(100 * LATENCY_NANOS);
        assertRate(task, HIGH_RATE / 2);
        stopSlowClients.run();
        assertRate(task, HIGH_RATE / 3);
    }

    @Test
    void maintenanceTasksDivideAnEighthWhileTheNodeServesAsAReplica() {
        budget.setLimit(HIGH_RATE);
        repeat(metrics -> metrics.admitted(RequestOrigin.REPLICA));
        keepRequesting(Task.TRANSFER, STEP_BYTES);
        keepRequesting(Task.PURGE, 1 << 20);
        keepRequesting(Task.PURGE, 1 << 20);
        keepRequesting(Task.SCRUB, 1 << 20);
        run(3);
        long scrubbedBefore = grantedBytes.get(Task.SCRUB);
        long purgeRate = measureRate(Task.PURGE, 3);
        long scrubRate = (grantedBytes.get(Task.SCRUB) - scrubbedBefore) / 3;
        assertThat(purgeRate + scrubRate).isCloseTo(HIGH_RATE / 8, withinPercentage(5));
        assertThat(Math.min(purgeRate, scrubRate)).isGreaterThan(HIGH_RATE / 8 / 4);
    }

    @ParameterizedTest
    @EnumSource(names = {"FEED", "INDEX"})
    void aCopySlowsDownOnlyWhileTheNodeCoordinatesClients(Task task) {
        long limit = 2 * HIGH_RATE;
        budget.setLimit(limit);
        repeat(metrics -> {
            metrics.admitted(RequestOrigin.CLIENT);
            metrics.admitted(RequestOrigin.REPLICA);
        });
        keepRequesting(task, 1 << 19);
        assertRate(task, limit);
        Runnable stopClients = serveClients(LATENCY_NANOS);
        assertRate(task, limit / 32);
        budget.setLimit(HIGH_RATE / 2);
        assertRate(task, LOW_RATE);
        stopClients.run();
        assertRate(task, HIGH_RATE / 2);
    }

    @Test
    void aCopyUsesIdleTimeAndReturnsItWithinASecond() {
        assertUsesIdleTime(Task.FEED, 32);
    }

    @Test
    void maintenanceUsesIdleTimeAndKeepsItsShare() {
        assertUsesIdleTime(Task.PURGE, 8);
    }

    private void assertUsesIdleTime(Task task, int divisor) {
        budget.setLimit(HIGH_RATE);
        clock.setBusy(0.1);
        Runnable stopFastClients = serveClients(LATENCY_NANOS);
        keepRequesting(task, 1 << 17);
        run(2);
        assertRate(task, HIGH_RATE);

        clock.setBusy(1);
        run(1);
        assertThat(measureRate(task, 1)).isCloseTo(HIGH_RATE / divisor, withinPercentage(10));

        clock.setBusy(0.1);
        run(2);
        assertRate(task, HIGH_RATE);
        stopFastClients.run();
        serveClients(20 * LATENCY_NANOS);
        run(1);
        assertThat(measureRate(task, 1)).as("beside a slow disk").isCloseTo(HIGH_RATE / divisor, withinPercentage(10));
        assertRate(task, HIGH_RATE / divisor);
    }

    @Test
    void workSettlesAtTheTimeThatClientsLeave() {
        budget.setLimit(HIGH_RATE);
        serveClients(LATENCY_NANOS);
        keepRequesting(Task.INDEX, STEP_BYTES);
        // Clients take 0.35 of the loop's time, and the whole limit would take twice that time.
        for (int tick = 0; tick < 200; tick++) {
            long before = grantedBytes.getOrDefault(Task.INDEX, 0L);
            loop.runFor(Duration.ofMillis(50));
            clock.setBusy(Math.min(1, 0.35 + 2.0 * 20 * (grantedBytes.get(Task.INDEX) - before) / HIGH_RATE));
        }
        clock.setBusy(0.85);

        assertThat(measureRate(Task.INDEX, 1)).isCloseTo(HIGH_RATE / 4, withinPercentage(15));
    }

    @Test
    void newWorkBeginsAtItsShareAndIdleTimeAddsNothingUnderOverload() {
        budget.setLimit(HIGH_RATE);
        clock.setBusy(0.1);
        serveClients(LATENCY_NANOS);
        run(10);
        keepRequesting(Task.INDEX, STEP_BYTES);
        assertThat(measureRate(Task.INDEX, 1)).isLessThan(HIGH_RATE / 8);

        repeat(metrics -> metrics.shed(AdmissionMetrics.ShedReason.MEMORY));
        assertRate(Task.INDEX, FLOOR_RATE);
    }

    @Test
    void aGrantedStepWaitsUntilTheLoopHasServedItsSockets() {
        List<Runnable> afterIo = new ArrayList<>();
        SerialExecutor shard = new SerialExecutor() {
            @Override
            public void execute(Runnable task) {
                task.run();
            }

            @Override
            public void executeAfterIo(Runnable task) {
                afterIo.add(task);
            }
        };
        budget.forLoop(shard).request(Task.INDEX, 1, () -> grantedBytes.put(Task.INDEX, 1L));
        run(1);
        assertThat(grantedBytes).isEmpty();
        afterIo.forEach(Runnable::run);
        assertThat(grantedBytes).containsKey(Task.INDEX);
    }

    @Test
    void overloadLeavesRecoveryAndCompactionTheirShares() {
        budget.setLimit(HIGH_RATE);
        repeat(metrics -> metrics.shed(ShedReason.INFLIGHT));
        for (Task task : new Task[] {Task.TRANSFER, Task.COMPACTION, Task.PURGE, Task.SCRUB}) {
            keepRequesting(task, 1 << 18);
        }
        assertRate(Task.TRANSFER, HIGH_RATE / 8);
        assertRate(Task.COMPACTION, HIGH_RATE - 8 * 2 * FLOOR_RATE);
        assertThat(budget.state().shedding()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"PURGE", "SCRUB", "FEED", "INDEX"})
    void overloadSlowsATaskToItsFloorEvenAfterFullSpeed(Task task) {
        budget.setLimit(HIGH_RATE);
        keepRequesting(task, STEP_BYTES);
        assertRate(task, HIGH_RATE);
        repeat(metrics -> metrics.shed(ShedReason.INFLIGHT));
        keepRequesting(Task.TRANSFER, 1 << 20);
        keepRequesting(Task.COMPACTION, 1 << 20);
        assertRate(task, FLOOR_RATE);
        budget.setLimit(8 * FLOOR_RATE);
        assertRate(task, FLOOR_RATE / 2);
    }

    @Test
    void urgentCompactionDelaysMaintenanceButNotRecovery() {
        budget.chargeCompaction(LOW_RATE * 8 * 60);
        keepRequesting(Task.PURGE, 4096);
        keepRequesting(Task.TRANSFER, STEP_BYTES);
        assertRate(Task.TRANSFER, LOW_RATE * 15 / 16);
        assertRate(Task.PURGE, LOW_RATE / 16);
    }

    private void blockIndexFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            background.onBlocked(Task.INDEX, 1_000);
            run(1);
        }
    }

    @Test
    void aStallLastsUntilTheSameWorkAdvancesOrIsAbandoned() {
        List<Boolean> stalled = new ArrayList<>();
        budget.onStallChanged(stalled::add);
        blockIndexFor(590);
        background.onProgress(Task.PURGE);
        budget.forLoop(control).onProgress(Task.INDEX);
        assertThat(stalled).isEmpty();
        blockIndexFor(200);
        assertThat(stalled).containsExactly(true);
        background.onProgress(Task.INDEX);
        blockIndexFor(590);
        assertThat(stalled).containsExactly(true, false);
        blockIndexFor(20);
        run(62);
        assertThat(stalled).containsExactly(true, false, true, false);
    }

    @Test
    void throttledWorkAndSeparateFailuresAreNoStall() {
        List<Boolean> stalled = new ArrayList<>();
        budget.onStallChanged(stalled::add);
        budget.setLimit(64 << 10);
        keepRequesting(Task.INDEX, 64 << 20);
        blockIndexFor(1);
        run(700);
        blockIndexFor(1);
        assertThat(stalled).isEmpty();
    }

    @Test
    void aLowLimitIsNotReducedFurther() {
        repeat(metrics -> metrics.shed(ShedReason.INFLIGHT));
        keepRequesting(Task.TRANSFER, STEP_BYTES);
        assertRate(Task.TRANSFER, LOW_RATE);
    }

    @Test
    void aNewLimitAppliesImmediately() {
        keepRequesting(Task.TRANSFER, STEP_BYTES);
        run(2);
        budget.setLimit(LOW_RATE / 4);
        assertThat(measureRate(Task.TRANSFER, 5)).isCloseTo(LOW_RATE / 4, withinPercentage(5));
        budget.setLimit(LOW_RATE * 4);
        assertThat(measureRate(Task.TRANSFER, 2)).isCloseTo(LOW_RATE * 4, withinPercentage(5));
    }

    @Test
    void stepsShrinkWithTheSharesExceptAtFullSpeed() {
        budget.setLimit(HIGH_RATE);
        assertThat(background.transferStepBytes()).isEqualTo(Background.LARGE_STEP_BYTES);
        serveClients(LATENCY_NANOS);
        run(1);
        assertThat(background.transferStepBytes()).isEqualTo(Background.LARGE_STEP_BYTES / 2);
        assertThat(background.stepBytes()).isEqualTo(Background.LARGE_STEP_BYTES / 8);
        repeat(metrics -> metrics.shed(ShedReason.INFLIGHT));
        run(1);
        assertThat(background.transferStepBytes()).isEqualTo(Background.LARGE_STEP_BYTES / 8);
        budget.setLimit(10L << 30);
        assertThat(background.transferStepBytes()).isEqualTo(Background.LARGE_STEP_BYTES);
    }

    @Test
    void reportsTheP99WithAndWithoutBackgroundWork() {
        Runnable stopFastClients = serveClients(LATENCY_NANOS);
        run(3);
        keepRequesting(Task.TRANSFER, STEP_BYTES);
        run(2);
        stopFastClients.run();
        Runnable stopSlowClients = serveClients(10 * LATENCY_NANOS);
        run(3);
        assertThat(budget.state().baselineMicros()).isBetween(2_000L, 2_600L);
        assertThat(budget.state().p99Micros()).isBetween(20_000L, 26_000L);
        stopSlowClients.run();
        run(3);
        assertThat(budget.state().p99Micros()).isZero();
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
        background.charge(Task.REPAIR, LOW_RATE * 5);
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
