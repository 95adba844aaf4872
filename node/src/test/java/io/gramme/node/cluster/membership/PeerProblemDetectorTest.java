package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerProblemDetectorTest {
    private static final NodeId PEER = new NodeId(0, 2);

    private final PeerProblemDetector detector = new PeerProblemDetector();
    private long nowMillis = 1_000_000;

    private void suspectRepeatedly(int times, long intervalMillis) {
        for (int i = 0; i < times; i++) {
            detector.onLiveness(PEER, Liveness.ALIVE, nowMillis);
            nowMillis += intervalMillis;
            detector.onLiveness(PEER, Liveness.SUSPECT, nowMillis);
        }
        detector.onLiveness(PEER, Liveness.ALIVE, nowMillis);
    }

    @Test
    void aRepeatedlySuspectedPeerIsFlappingUntilItIsStableForLong() {
        suspectRepeatedly(PeerProblemDetector.FLAPPING_SUSPICIONS - 1, 3_000);
        assertThat(detector.problemsOf(PEER, nowMillis)).isEmpty();
        suspectRepeatedly(1, 3_000);
        assertThat(detector.problemsOf(PEER, nowMillis)).containsExactly(PeerProblem.FLAPPING);
        nowMillis += PeerProblemDetector.FLAPPING_WINDOW_MILLIS;
        assertThat(detector.problemsOf(PEER, nowMillis)).isEmpty();
    }

    @Test
    void anOccasionalSuspicionIsNotFlapping() {
        suspectRepeatedly(20, PeerProblemDetector.FLAPPING_WINDOW_MILLIS / 2);
        assertThat(detector.problemsOf(PEER, nowMillis)).isEmpty();
    }

    @Test
    void reportsAPeerThatIsAliveInGossipButUnreachable() {
        detector.onLiveness(PEER, Liveness.ALIVE, nowMillis);
        for (int i = 0; i < 20; i++) {
            detector.onRequestFailed(PEER, nowMillis);
            nowMillis += 1_000;
        }
        assertThat(detector.problemsOf(PEER, nowMillis)).containsExactly(PeerProblem.UNCONNECTED);
        detector.onRequestDelivered(PEER);
        assertThat(detector.problemsOf(PEER, nowMillis)).isEmpty();
    }

    @Test
    void oldConnectionFailuresAreForgotten() {
        detector.onLiveness(PEER, Liveness.ALIVE, nowMillis);
        detector.onRequestFailed(PEER, nowMillis);
        nowMillis += PeerProblemDetector.FAILURE_TTL_MILLIS + 1;
        assertThat(detector.problemsOf(PEER, nowMillis)).isEmpty();
        detector.onRequestFailed(PEER, nowMillis);
        assertThat(detector.problemsOf(PEER, nowMillis)).isEmpty();
    }

    @Test
    void deadOrForgottenPeersHaveNoProblems() {
        suspectRepeatedly(PeerProblemDetector.FLAPPING_SUSPICIONS, 1_000);
        detector.onLiveness(PEER, Liveness.DEAD, nowMillis);
        assertThat(detector.problemsOf(PEER, nowMillis)).isEmpty();
        detector.onLiveness(PEER, Liveness.ALIVE, nowMillis);
        detector.retainOnly(List.of());
        assertThat(detector.problemsOf(PEER, nowMillis)).isEmpty();
    }
}
