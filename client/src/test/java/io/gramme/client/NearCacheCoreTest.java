package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.NearCacheCore.Action;
import io.gramme.ring.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bounds of the core. {@link NearCacheModelTest} covers its races. */
class NearCacheCoreTest {
    private static final long BOUND_NANOS =
            NearCacheOptions.defaults().maxStaleness().toNanos();

    private static NearCacheCore<String> coreWithOpenFeed(NearCacheOptions options) {
        NearCacheCore<String> core = new NearCacheCore<>(options, 0);
        core.onPage(List.of(), 0);
        return core;
    }

    private static Key key(String name) {
        return Key.of("flags", name);
    }

    private static void load(NearCacheCore<String> core, String name, int valueBytes) {
        core.onLoaded(core.onMiss(key(name), 0), name, valueBytes, NearCacheCore.FOREVER);
    }

    @Test
    void servesUpToTheStalenessBoundAndKeepsItsEntriesBeyondIt() {
        NearCacheCore<String> core = coreWithOpenFeed(NearCacheOptions.defaults());
        load(core, "a", 1);
        load(core, "b", 1);
        assertThat(core.lookUp(key("a"), BOUND_NANOS)).isEqualTo("a");
        assertThat(core.lookUp(key("a"), BOUND_NANOS + 1)).isNull();
        assertThat(core.onMiss(key("b"), BOUND_NANOS + 1).action()).isEqualTo(Action.BYPASS);

        core.onPage(List.of(), BOUND_NANOS);
        core.onAllLogsDelivered(BOUND_NANOS);
        assertThat(core.lookUp(key("a"), BOUND_NANOS + 1)).isEqualTo("a");
        assertThat(core.lookUp(key("b"), BOUND_NANOS + 1))
                .as("the bypass may have returned a newer value")
                .isNull();
    }

    @Test
    void aKeyThatIsReadSurvivesAScanOfOthers() {
        NearCacheCore<String> core =
                coreWithOpenFeed(NearCacheOptions.defaults().withMaxEntries(3));
        load(core, "hot", 1);
        for (int i = 0; i < 20; i++) {
            assertThat(core.lookUp(key("hot"), 0)).isEqualTo("hot");
            load(core, "cold" + i, 1);
        }
        assertThat(core.stats(0).entries()).isEqualTo(3);
        assertThat(core.stats(0).evictions()).isEqualTo(18);
    }

    @Test
    void aValueAboveTheByteBoundIsNotCachedAndEvictsNothing() {
        NearCacheCore<String> core =
                coreWithOpenFeed(NearCacheOptions.defaults().withMaxBytes(10));
        load(core, "a", 4);
        load(core, "b", 10);
        assertThat(core.lookUp(key("a"), 0)).isEqualTo("a");
        assertThat(core.lookUp(key("b"), 0)).isNull();

        load(core, "b", 9);
        assertThat(core.lookUp(key("a"), 0)).isNull();
        assertThat(core.stats(0).bytes()).isEqualTo(10);
    }

    @Test
    void keepsTheContextsOfTheLatestWritesForAMinute() {
        NearCacheCore<String> core = coreWithOpenFeed(NearCacheOptions.defaults());
        Context written = new Context("c");
        for (int i = 0; i <= NearCacheCore.MAX_OWN_WRITES; i++) {
            core.onWritten(key("k" + i), written, 0);
        }
        assertThat(core.onMiss(key("k0"), 0).readAfter()).isEqualTo(Context.none());
        assertThat(core.onMiss(key("k1"), NearCacheCore.OWN_WRITE_RETENTION_NANOS)
                        .readAfter())
                .isEqualTo(written);
        assertThat(core.onMiss(key("k1"), NearCacheCore.OWN_WRITE_RETENTION_NANOS + 1)
                        .readAfter())
                .isEqualTo(Context.none());
    }
}
