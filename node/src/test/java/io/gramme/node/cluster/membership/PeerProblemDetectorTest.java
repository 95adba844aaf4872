package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerProblemDetectorTest {
    private static final NodeId PEER = new NodeId(0, 2);

    private final PeerProblemDetector detector = new PeerProblemDetector();
    private long now = 1_000_000;

    private void suspected(int times, long intervalMillis) {
        for (int i = 0; i < times; i++) {
            detector.onLiveness(PEER, Liveness.ALIVE, now);
            now += intervalMillis;
            detector.onLiveness(PEER, Liveness.SUSPECT, now);
        }
        detector.onLiveness(PEER, Liveness.ALIVE, now);
    }

    @Test
    void aRepeatedlySuspectedPeerIsFlappingUntilItIsStableForLong() {
        suspected(PeerProblemDetector.FLAPS - 1, 3_000);
        assertThat(detector.of(PEER, now)).isEmpty();
        suspected(1, 3_000);
        assertThat(detector.of(PEER, now)).containsExactly(PeerProblem.FLAPPING);
        now += PeerProblemDetector.FLAPPING_MILLIS;
        assertThat(detector.of(PEER, now)).isEmpty();
    }

    @Test
    void anOccasionalSuspicionIsNotFlapping() {
        suspected(20, PeerProblemDetector.FLAPPING_MILLIS / 2);
        assertThat(detector.of(PEER, now)).isEmpty();
    }

    @Test
    void reportsAPeerThatIsAliveInGossipButUnreachable() {
        detector.onLiveness(PEER, Liveness.ALIVE, now);
        for (int i = 0; i < 20; i++) {
            detector.onFailed(PEER, now);
            now += 1_000;
        }
        assertThat(detector.of(PEER, now)).containsExactly(PeerProblem.UNCONNECTED);
        detector.onArrived(PEER);
        assertThat(detector.of(PEER, now)).isEmpty();
    }

    @Test
    void oldConnectionFailuresAreForgotten() {
        detector.onLiveness(PEER, Liveness.ALIVE, now);
        detector.onFailed(PEER, now);
        now += PeerProblemDetector.FORGET_MILLIS + 1;
        assertThat(detector.of(PEER, now)).isEmpty();
        detector.onFailed(PEER, now);
        assertThat(detector.of(PEER, now)).isEmpty();
    }

    @Test
    void deadOrForgottenPeersHaveNoProblems() {
        suspected(PeerProblemDetector.FLAPS, 1_000);
        detector.onLiveness(PEER, Liveness.DEAD, now);
        assertThat(detector.of(PEER, now)).isEmpty();
        detector.onLiveness(PEER, Liveness.ALIVE, now);
        detector.keep(List.of());
        assertThat(detector.of(PEER, now)).isEmpty();
    }
}
