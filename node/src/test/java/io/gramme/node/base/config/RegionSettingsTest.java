package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.app.sim.NodeLauncher;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegionSettingsTest {
    @Test
    void hasNoRegionByDefault() {
        GrammeConfig config = NodeLauncher.config(Map.of("node.zone", "z".repeat(63)));
        assertThat(config.node().region()).isEmpty();
        assertThat(config.regions().maxLag()).isEqualTo(Duration.ofMinutes(1));
        assertThat(config.regions().throttleBytesPerSecond()).isEqualTo(32 << 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"eu/west", "eu_west", "-eu", "a-name-of-twenty-five-abc"})
    void rejectsAnInvalidName(String name) {
        assertThatThrownBy(() -> NodeLauncher.config(Map.of("node.region", name)))
                .hasMessageContaining("1 to 24 letters");
    }

    @Test
    void theRegionAndTheZoneMustFitIntoGossipTogether() {
        GrammeConfig longest = NodeLauncher.config(Map.of("node.region", "EU", "node.zone", "z".repeat(60)));
        assertThat(longest.node().region()).isEqualTo("eu");
        assertThatThrownBy(() -> NodeLauncher.config(Map.of("node.region", "eu", "node.zone", "z".repeat(61))))
                .hasMessageContaining("at most 60 characters");
    }
}
