package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import org.junit.jupiter.api.Test;

/** An operator's compaction request reports its completion, regardless of the engine's other work. */
class CompactionRequestTest {
    @Test
    void aCompactionRequestedDuringAnotherAlsoCompletes() {
        for (int seed = 1; seed <= 100; seed++) {
            EngineFixture fixture = new EngineFixture(SimFiles.empty(), seed);
            for (int i = 0; i < 10; i++) {
                fixture.put("k" + i, "v");
            }
            int[] completed = {0};
            fixture.engine.compact((segments, bytes) -> completed[0]++);
            fixture.loops.runSome(seed);
            for (int i = 0; i < 10; i++) {
                fixture.put("late" + i, "v", () -> {});
            }
            fixture.loops.runSome(seed % 40);
            fixture.engine.compact((segments, bytes) -> completed[0]++);
            fixture.loops.settle();
            assertThat(completed[0]).as("seed %d", seed).isEqualTo(2);
            fixture.close();
        }
    }
}
