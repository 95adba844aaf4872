package io.gramme.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LocalPortsIT {
    @Test
    void clustersThatStartTogetherGetDifferentBlocks() {
        try (LocalPorts.Block first = LocalPorts.reserve(null, 1);
                LocalPorts.Block second = LocalPorts.reserve(null, 1)) {
            assertThat(second.basePort()).isNotEqualTo(first.basePort());
        }
    }
}
