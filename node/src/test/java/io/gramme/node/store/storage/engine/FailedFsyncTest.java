package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node stops at a failed fsync and restarts on the same page cache, which still returns the bytes that were lost. */
class FailedFsyncTest {
    private static final int KEYS = 60;
    private static final String VALUE = "v".repeat(500);

    /** The keys fill several segments, so the failure also hits seals, new segments, index runs and the manifest. */
    @Test
    void whateverARestartReturnsSurvivesAPowerCut() {
        int restartsWithUnacknowledgedValues = 0;
        for (int fsync = 0; fsync < 100; fsync++) {
            EngineFixture failing = new EngineFixture(SimFiles.empty(), fsync);
            ScriptedFaults faults = new ScriptedFaults();
            failing.files.inject(faults);
            faults.failForceAfter(fsync);
            int[] acknowledged = {0};
            for (int key = 0; key < KEYS && acknowledged[0] == key; key++) {
                failing.put("k" + key, VALUE, () -> acknowledged[0]++);
                failing.loops.settle();
            }

            EngineFixture restarted = new EngineFixture(failing.files.crash(Crash.everything()), fsync);
            List<Integer> returned = storedKeys(restarted);
            assertThat(returned.size()).as("fsync %d", fsync).isGreaterThanOrEqualTo(acknowledged[0]);
            restartsWithUnacknowledgedValues += returned.size() > acknowledged[0] ? 1 : 0;

            EngineFixture rebooted = new EngineFixture(restarted.files.crash(Crash.syncedOnly()), fsync);
            assertThat(storedKeys(rebooted)).as("fsync %d", fsync).isEqualTo(returned);
            assertThat(rebooted.logDamage).as("fsync %d", fsync).isEmpty();
        }
        assertThat(restartsWithUnacknowledgedValues).isPositive();
    }

    private static List<Integer> storedKeys(EngineFixture fixture) {
        return IntStream.range(0, KEYS)
                .filter(key -> VALUE.equals(fixture.get("k" + key)))
                .boxed()
                .toList();
    }
}
