package io.gramme.node.replication.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SlowMemberFixture;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ./chaos/run large-moves} runs the same steps on 100 nodes. */
@Tag("full")
class SlowMemberSimTest {
    private static final int NODES = 10;

    @Test
    void completesAJoinAndAReplacementWithOneSlowMember() throws IOException {
        SlowMemberFixture fixture = new SlowMemberFixture(NODES, 32);
        assertThat(fixture.measureJoin().seconds()).isLessThan(60);
        assertThat(fixture.replace().seconds()).isLessThan(60);
    }

    @Test
    void boundsThePollRateDuringAStalledJoin() throws IOException {
        SlowMemberFixture.Traffic traffic =
                new SlowMemberFixture(NODES, 32).measureStalledJoin(Duration.ofSeconds(120));
        assertThat(traffic.progressPolls() / traffic.seconds()).isBetween(1.0, 2.0 * NODES);
    }
}
