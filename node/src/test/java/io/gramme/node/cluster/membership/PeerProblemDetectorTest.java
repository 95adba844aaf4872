package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerProblemDetectorTest {
    private static final NodeId PEER = new NodeId(0, 2);

    private final PeerProblemDetector watch = new PeerProblemDetector();
    private long now = 1_000_000;

    private void suspected(int times, long everyMillis) {
        for (int i = 0; i < times; i++) {
            watch.onLiveness(PEER, Liveness.ALIVE, now);
            now += everyMillis;
            watch.onLiveness(PEER, Liveness.SUSPECT, now);
        }
        watch.onLiveness(PEER, Liveness.ALIVE, now);
    }

    @Test
    void aPeerThatIsSuspectedAgainAndAgainFlapsUntilThatIsLongOver() {
        suspected(PeerProblemDetector.FLAPS - 1, 3_000);
        assertThat(watch.of(PEER, now)).isEmpty();
        suspected(1, 3_000);
        assertThat(watch.of(PEER, now)).containsExactly(PeerProblem.FLAPPING);
        now += PeerProblemDetector.FLAPPING_MILLIS;
        assertThat(watch.of(PEER, now)).isEmpty();
    }

    @Test
    void aSuspicionNowAndThenIsNoFlapping() {
        suspected(20, PeerProblemDetector.FLAPPING_MILLIS / 2);
        assertThat(watch.of(PEER, now)).isEmpty();
    }

    @Test
    void aPeerThatGossipHearsAndNoConnectionReachesIsNamed() {
        watch.onLiveness(PEER, Liveness.ALIVE, now);
        for (int i = 0; i < 20; i++) {
            watch.onFailed(PEER, now);
            now += 1_000;
        }
        assertThat(watch.of(PEER, now)).containsExactly(PeerProblem.UNCONNECTED);
        watch.onArrived(PEER);
        assertThat(watch.of(PEER, now)).isEmpty();
    }

    @Test
    void nobodyTriedForLongIsNoFailure() {
        watch.onLiveness(PEER, Liveness.ALIVE, now);
        watch.onFailed(PEER, now);
        now += PeerProblemDetector.FORGET_MILLIS + 1;
        assertThat(watch.of(PEER, now)).isEmpty();
        watch.onFailed(PEER, now);
        assertThat(watch.of(PEER, now)).isEmpty();
    }

    @Test
    void whatIsDeadOrForgottenHasNoConditions() {
        suspected(PeerProblemDetector.FLAPS, 1_000);
        watch.onLiveness(PEER, Liveness.DEAD, now);
        assertThat(watch.of(PEER, now)).isEmpty();
        watch.onLiveness(PEER, Liveness.ALIVE, now);
        watch.keep(List.of());
        assertThat(watch.of(PEER, now)).isEmpty();
    }
}
