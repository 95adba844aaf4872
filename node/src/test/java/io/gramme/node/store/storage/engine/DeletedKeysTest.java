package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Removed keys leave nothing on the disk, regardless of the keys that remain. */
@Tag("full")
class DeletedKeysTest {
    private static final String FILLER = "a value that is long enough to fill segments of a few kilobytes soon ";
    private final EngineFixture fixture = new EngineFixture(SimFiles.empty(), 5);

    private void putAndRemove(int keys) {
        for (int i = 0; i < keys; i++) {
            fixture.put("gone" + i, FILLER + i);
        }
        for (int i = 0; i < keys; i++) {
            fixture.remove("gone" + i);
        }
    }

    private void compact(EngineFixture target) {
        boolean[] completed = {false};
        target.engine.compact((segments, bytes) -> completed[0] = true);
        target.loops.settle();
        assertThat(completed[0]).isTrue();
    }

    private static long logBytes(EngineFixture target) throws IOException {
        long bytes = 0;
        for (String name : target.files.list("log")) {
            bytes += target.files.size("log/" + name);
        }
        return bytes;
    }

    @Test
    void removedKeysLeaveNoEntryAndNoFrame() throws IOException {
        compact(fixture);
        long bytesBefore = logBytes(fixture);
        putAndRemove(1_000);
        compact(fixture);
        assertThat(fixture.engine.indexEntries()).isZero();
        assertThat(logBytes(fixture)).isEqualTo(bytesBefore);
        assertThat(fixture.engine.groups())
                .allSatisfy(group -> assertThat(group.index().runs()).isEmpty());
    }

    @Test
    void dropsRemovalsEvenIfTheOldestSegmentsRemain() throws IOException {
        for (int i = 0; i < 400; i++) {
            fixture.put("kept" + i, FILLER + i);
        }
        compact(fixture);
        long bytesBefore = logBytes(fixture);
        putAndRemove(1_000);
        compact(fixture);
        assertThat(fixture.engine.indexEntries())
                .as("400 live keys, and too few removals to trigger a relocation")
                .isLessThan(600);
        assertThat(logBytes(fixture)).isLessThan(bytesBefore * 5 / 4);
        for (int i = 0; i < 400; i++) {
            assertThat(fixture.get("kept" + i)).isEqualTo(FILLER + i);
        }
    }

    @Test
    void dropsRemovalsFromBeforeARestart() {
        putAndRemove(500);
        fixture.flush();
        EngineFixture restarted = new EngineFixture(fixture.files.crash(Crash.syncedOnly()), 6);
        compact(restarted);
        assertThat(restarted.engine.indexEntries()).isZero();
    }
}
