package io.gramme.chaos.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.Outcome;
import org.junit.jupiter.api.Test;

/** A failing test for {@link CampaignIT}. The build skips it because its name ends in neither Test nor IT. */
class AlwaysFails {
    @Test
    void fails() {
        assertThat(Outcome.values()).isEmpty();
    }
}
