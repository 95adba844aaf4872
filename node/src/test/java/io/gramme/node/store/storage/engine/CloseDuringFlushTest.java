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
        for (int tasks = 0; tasks < 60; tasks++) {
            EngineFixture fixture = flushedFixture(tasks);
            // The other groups have no new entries, so their flush only advances their log position.
            fixture.put("last", "value");
            fixture.engine.flush();
            fixture.loops.runSome(tasks);
            fixture.close();

            EngineFixture restarted = new EngineFixture(fixture.files, tasks);

            assertComplete(restarted);
            assertThat(restarted.indexDamage).as("closed after %d tasks", tasks).isEmpty();
        }
    }

    @Test
    void rebuildsAGroupWhoseRunsAnEarlierReleaseLeftOutOfTheManifest() throws IOException {
        EngineFixture fixture = flushedFixture(1);
        fixture.close();
        DurableCell cell = new DurableCell(fixture.files, "", Manifest.NAME);
        Manifest manifest = Manifest.decode(cell.read().orElseThrow());
        List<GroupState> withoutRuns = manifest.groups().stream()
                .map(state -> state.withRuns(List.of()))
                .toList();
        cell.write(new Manifest(manifest.partitions(), withoutRuns, manifest.truncations(), manifest.groupsToRebuild())
                .encode());

        EngineFixture restarted = new EngineFixture(fixture.files, 2);

        assertComplete(restarted);
        assertThat(restarted.indexDamage).isNotEmpty();
    }

    private static EngineFixture flushedFixture(long seed) {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), seed);
        for (int i = 0; i < KEYS; i++) {
            fixture.put("key" + i, "value");
        }
        fixture.flush();
        return fixture;
    }

    private static void assertComplete(EngineFixture fixture) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(fixture.get("key" + i)).as("key%d", i).isEqualTo("value");
        }
    }
}
