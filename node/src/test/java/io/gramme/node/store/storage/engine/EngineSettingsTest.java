package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Partitions;
import org.junit.jupiter.api.Test;

class EngineSettingsTest {
    private static EngineSettings defaults(int shards) {
        return EngineSettings.of(new Partitions(256), new TreeKey(1, 2), shards);
    }

    @Test
    void keepsBuffersWithinAQuarterOfASmallJvm() {
        EngineSettings fitted = defaults(16).scaledToMemory(213L << 20, 80L << 20);
        assertThat(fitted.deltaBytes() * IndexGroups.COUNT).isEqualTo((213L << 20) / 4);
        assertThat(fitted.log().outstandingBytes() * 16).isEqualTo(20L << 20);
    }

    @Test
    void keepsTheDefaultsWithAmpleMemory() {
        assertThat(defaults(4).scaledToMemory(1L << 30, 1L << 30)).isEqualTo(defaults(4));
    }
}
