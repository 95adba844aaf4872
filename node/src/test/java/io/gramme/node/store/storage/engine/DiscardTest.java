package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Removals that change only the index. */
class DiscardTest {
    private static final int KEYS = 200;
    private static final String VALUE = "x".repeat(500);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void noKeyPointsIntoADeletedSegmentAfterACrash(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), seed);
        for (int i = 0; i < KEYS; i++) {
            fixture.put("k" + i, VALUE);
        }
        fixture.put("kept", VALUE);
        fixture.flush();
        int discarded = 0;
        for (int i = 0; i < KEYS; i++) {
            Key key = EngineFixture.key("k" + i);
            if (fixture.storage(key).discard(KeySpace.LIVE, key) == Storage.Discard.DONE) {
                discarded++;
            } else {
                fixture.remove("k" + i);
            }
            assertThat(fixture.read("k" + i)).isEqualTo(Storage.Absent.ABSENT);
            if (random.nextInt(60) == 0) {
                fixture.engine.compact((segments, bytes) -> {});
                fixture.loops.advance(100);
            }
        }
        fixture.engine.compact((segments, bytes) -> {});
        fixture.loops.advance(5_000);

        EngineFixture restarted = new EngineFixture(fixture.files.crash(Crash.syncedOnly()), seed);
        for (int i = 0; i < KEYS; i++) {
            assertThat(restarted.read("k" + i)).isNotInstanceOf(Storage.Unreadable.class);
        }
        assertThat(restarted.get("kept")).isEqualTo(VALUE);
        assertThat(discarded).isGreaterThan(KEYS / 2);
    }
}
