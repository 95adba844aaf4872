package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import org.junit.jupiter.api.Test;

class BottleneckTest {
    private final RequestTimeline phases = new RequestTimeline(0, 0);

    @Test
    void aReplicaThatWasNotNeededIsNotBlamed() {
        phases.started(0);
        RequestTimeline.PendingReplicaRequest fast = phases.startRequest(ReplicaAction.WRITE, "n1", 0);
        RequestTimeline.PendingReplicaRequest slow = phases.startRequest(ReplicaAction.WRITE, "n2", 0);
        phases.startRequest(ReplicaAction.WRITE, "n3", 0);
        fast.replied(12);
        slow.replied(19);
        phases.decided(20);
        assertThat(Bottleneck.of(phases, 21)).isEqualTo(new Bottleneck("write", "n2", 19));
    }

    @Test
    void aReplicaThatNeverRepliedIsBlamed() {
        phases.started(0);
        phases.startRequest(ReplicaAction.READ, "n1", 0).replied(3);
        phases.startRequest(ReplicaAction.READ, "n2", 0);
        phases.decided(2_000);
        assertThat(Bottleneck.of(phases, 2_001)).isEqualTo(new Bottleneck("read", "n2", 2_000));
    }
}
