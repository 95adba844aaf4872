package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A closed index has no runs, which a flush that ends after the close must not write to the manifest. */
class CloseDuringFlushTest {
    private static final int KEYS = 40;

    @Test
    void keepsAllRunsWheneverTheEngineCloses() {
        for (int turns = 0; turns < 60; turns++) {
            EngineOnDisk disk = flushed(turns);
            // The other groups have no new entries, so their flush only advances their log position.
            disk.put("last", "value");
            disk.engine.flush();
            disk.loops.runSome(turns);
            disk.close();

            EngineOnDisk next = new EngineOnDisk(disk.files, turns);

            assertComplete(next);
            assertThat(next.indexDamage).as("closed after %d turns", turns).isEmpty();
        }
    }

    @Test
    void rebuildsAGroupWhoseRunsAnEarlierReleaseLeftOutOfTheManifest() throws IOException {
        EngineOnDisk disk = flushed(1);
        disk.close();
        DurableCell cell = new DurableCell(disk.files, "", Manifest.NAME);
        Manifest whole = Manifest.decode(cell.read().orElseThrow());
        List<GroupState> withoutRuns =
                whole.groups().stream().map(state -> state.withRuns(List.of())).toList();
        cell.write(new Manifest(whole.partitions(), withoutRuns, whole.cuts(), whole.rebuild()).encode());

        EngineOnDisk next = new EngineOnDisk(disk.files, 2);

        assertComplete(next);
        assertThat(next.indexDamage).isNotEmpty();
    }

    private static EngineOnDisk flushed(long seed) {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), seed);
        for (int i = 0; i < KEYS; i++) {
            disk.put("key" + i, "value");
        }
        disk.flush();
        return disk;
    }

    private static void assertComplete(EngineOnDisk disk) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(disk.get("key" + i)).as("key%d", i).isEqualTo("value");
        }
    }
}
