package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineTest {
    @Test
    void aWriteIsReadableImmediatelyAndReportedWhenDurable() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
        List<String> durable = new ArrayList<>();
        fixture.put("k", "v", () -> durable.add("k"));
        assertThat(fixture.get("k")).isEqualTo("v");
        assertThat(durable).isEmpty();
        fixture.loops.settle();
        assertThat(durable).containsExactly("k");
        assertThat(fixture.get("k")).isEqualTo("v");
        assertThat(fixture.get("other")).isNull();
    }

    @Test
    void keepsRecordsAcrossCleanAndUncleanRestarts() {
        SimFiles files = SimFiles.empty();
        EngineFixture first = new EngineFixture(files, 1);
        assertThat(first.engine.wasUnclean()).isFalse();
        for (int i = 0; i < 500; i++) {
            first.put("k" + i, "v" + i);
        }
        first.remove("k7");
        first.close();
        EngineFixture second = new EngineFixture(files.crash(Crash.syncedOnly()), 2);
        assertThat(second.engine.wasUnclean()).isFalse();
        assertThat(second.get("k499")).isEqualTo("v499");
        assertThat(second.get("k7")).isNull();
        second.put("k7", "again");
        EngineFixture third = new EngineFixture(second.files.crash(Crash.syncedOnly()), 3);
        assertThat(third.engine.wasUnclean()).isTrue();
        assertThat(third.get("k7")).isEqualTo("again");
        for (int i = 8; i < 500; i++) {
            assertThat(third.get("k" + i)).isEqualTo("v" + i);
        }
        assertThat(third.logDamage).isEmpty();
        assertThat(third.indexDamage).isEmpty();
    }

    @Test
    void reclaimsTheSpaceOfOverwrittenRecords() throws Exception {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 5);
        for (int round = 0; round < 100; round++) {
            for (int i = 0; i < 50; i++) {
                fixture.put("k" + i, "round " + round + " of a value that is long enough to fill segments soon " + i);
            }
        }
        fixture.flush();
        assertThat(fixture.files.list("log")).hasSizeLessThan(20);
        for (int i = 0; i < 50; i++) {
            assertThat(fixture.get("k" + i)).startsWith("round 99").endsWith(" " + i);
        }
        EngineFixture restarted = new EngineFixture(fixture.files.crash(Crash.syncedOnly()), 6);
        for (int i = 0; i < 50; i++) {
            assertThat(restarted.get("k" + i)).startsWith("round 99").endsWith(" " + i);
        }
    }

    @Test
    void keySpacesAreIndependent() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
        fixture.put(KeySpace.LIVE, EngineFixture.key("k"), new byte[] {1}, durability -> {});
        fixture.put(KeySpace.HINT, EngineFixture.key("k"), new byte[] {2}, durability -> {});
        fixture.loops.settle();
        fixture.remove(KeySpace.LIVE, EngineFixture.key("k"), durability -> {});
        Storage storage = fixture.storage(EngineFixture.key("k"));
        assertThat(storage.read(KeySpace.LIVE, EngineFixture.key("k"))).isEqualTo(Storage.Absent.ABSENT);
        assertThat(((Storage.Found) storage.read(KeySpace.HINT, EngineFixture.key("k")))
                        .entry()
                        .payload())
                .containsExactly(2);
    }
}
