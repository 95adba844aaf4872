package io.gramme.node.base.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardGuardTest {
    private static final Key KEY = Key.of("b", "k");

    private final SimLoop loop = new SimLoop();
    private final SimClock clock = new SimClock(loop);
    private final List<String> alarms = new ArrayList<>();
    private final ShardGuard guard = new ShardGuard(
            clock, new SimTimers(loop, new SimExecutor(loop, "loop"), clock), ShardGuard.Probe.NONE, alarms::add);

    private static void fail() {
        throw new IllegalStateException("secret value");
    }

    @Test
    void reportsAFailureAndBacksOffUntilTheWorkSucceeds() {
        assertThat(guard.tryRun(Work.REPAIR, KEY, ShardGuardTest::fail)).isFalse();
        assertThat(alarms)
                .singleElement()
                .asString()
                .contains(KEY.toString(), "repair")
                .doesNotContain("secret");
        assertThat(guard.tryRun(Work.REPAIR, KEY, () -> {})).as("skipped").isFalse();
        assertThat(guard.tryRun(Work.REPAIR, Key.of("b", "other"), () -> {})).isTrue();

        loop.runFor(Duration.ofSeconds(1));

        assertThat(guard.failingKeys()).hasSize(1);
        assertThat(guard.tryRun(Work.REPAIR, KEY, () -> {})).isTrue();
        assertThat(guard.failingKeys()).isEmpty();
    }

    @Test
    void letsABrokenInvariantStopTheNode() {
        assertThatThrownBy(() -> guard.contain(Work.TASK, KEY, () -> Invariants.check(false, "broken")))
                .isInstanceOf(Invariants.BrokenInvariant.class);
    }

    @Test
    void boundsItsKeysAndAlarmsAndKeepsAFailedTask() {
        guard.contain(Work.TASK, null, ShardGuardTest::fail);
        for (int i = 0; i < 2 * ShardGuard.MAX_KEYS; i++) {
            guard.report(Work.SIZE, Key.of("b", "k" + i), "too large");
        }
        assertThat(guard.failingKeys()).hasSize(ShardGuard.MAX_KEYS);
        assertThat(alarms).hasSize(ShardGuard.MAX_ALARMS_PER_SWEEP);

        loop.runFor(Duration.ofMillis(ShardGuard.RETENTION_MILLIS + ShardGuard.SWEEP_MILLIS));

        assertThat(guard.failingKeys()).extracting(FailingKey::work).containsExactly(Work.TASK);
    }
}
