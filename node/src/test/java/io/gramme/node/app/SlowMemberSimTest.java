package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** {@code ./chaos/run large-moves} runs the same steps on 100 nodes. */
class SlowMemberSimTest {
    private static final int NODES = 10;

    @Test
    void completesAJoinAndAReplacementWithOneSlowMember() throws IOException {
        SlowMemberMoves scene = new SlowMemberMoves(NODES, 32);
        assertThat(scene.join().seconds()).isLessThan(60);
        assertThat(scene.replace().seconds()).isLessThan(60);
    }

    @Test
    void boundsThePollRateDuringAStalledJoin() throws IOException {
        SlowMemberMoves.Traffic traffic = new SlowMemberMoves(NODES, 32).stall(Duration.ofSeconds(120));
        assertThat(traffic.polls() / traffic.seconds()).isBetween(1.0, 2.0 * NODES);
    }
}
