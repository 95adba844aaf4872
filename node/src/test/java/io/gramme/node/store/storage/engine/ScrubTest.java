package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The scrub finds corruption in data that is never read. */
class ScrubTest {
    private final EngineFixture fixture = new EngineFixture(SimFiles.empty(), 21);

    private void fill() {
        for (int i = 0; fixture.files.list("log").size() < 3; i++) {
            fixture.put("k" + i % 200, "a value that fills segments, number " + i);
        }
        fixture.flush();
    }

    private void scrub() {
        boolean[] ended = {false};
        fixture.engine.scrub(() -> ended[0] = true);
        fixture.loops.settle();
        assertThat(ended[0]).isTrue();
    }

    @Test
    void reportsNothingForAnIntactStore() {
        fill();
        scrub();
        assertThat(fixture.logDamage).isEmpty();
        assertThat(fixture.indexDamage).isEmpty();
        assertThat(fixture.get("k3")).isNotNull();
    }

    @Test
    void findsACorruptUnreferencedFrameOnce() throws IOException {
        fill();
        // The first frames of the first segment were overwritten long ago.
        fixture.files.flipBit("log/0000000001.seg", 200, 3);
        scrub();
        assertThat(fixture.logDamage).hasSize(1);
        assertThat(fixture.logDamage.get(0).segment()).isEqualTo(1);
        scrub();
        assertThat(fixture.logDamage).hasSize(1);
    }

    @Test
    void findsACorruptPageOfARunInUse() throws IOException {
        fill();
        List<String> runs = new ArrayList<>();
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            String directory = IndexGroups.directory(group);
            for (String name : fixture.files.list(directory)) {
                if (name.endsWith(".run")) {
                    runs.add(directory + "/" + name);
                }
            }
        }
        assertThat(runs).isNotEmpty();
        fixture.files.flipBit(runs.get(0), fixture.files.size(runs.get(0)) / 2, 3);
        scrub();
        assertThat(fixture.indexDamage).hasSize(1);
        assertThat(fixture.logDamage).isEmpty();
    }
}
