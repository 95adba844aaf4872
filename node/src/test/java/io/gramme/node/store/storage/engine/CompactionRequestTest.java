package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import org.junit.jupiter.api.Test;

/** An operator's compaction request reports its completion, regardless of the engine's other work. */
class CompactionRequestTest {
    @Test
    void aCompactionRequestedDuringAnotherAlsoCompletes() {
        for (int seed = 1; seed <= 100; seed++) {
            EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), seed);
            for (int i = 0; i < 10; i++) {
                disk.put("k" + i, "v");
            }
            int[] settled = {0};
            disk.engine.compact((segments, bytes) -> settled[0]++);
            disk.loops.runSome(seed);
            for (int i = 0; i < 10; i++) {
                disk.put("late" + i, "v", () -> {});
            }
            disk.loops.runSome(seed % 40);
            disk.engine.compact((segments, bytes) -> settled[0]++);
            disk.loops.settle();
            assertThat(settled[0]).as("seed %d", seed).isEqualTo(2);
            disk.close();
        }
    }
}
