package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.requests.Phases.ReplicaAction;
import org.junit.jupiter.api.Test;

class BottleneckTest {
    private final Phases phases = new Phases(0, 0);

    @Test
    void aReplicaThatWasNotNeededIsNotBlamed() {
        phases.started(0);
        Phases.PendingReplicaRequest near = phases.startRequest(ReplicaAction.WRITE, "n1", 0);
        Phases.PendingReplicaRequest far = phases.startRequest(ReplicaAction.WRITE, "n2", 0);
        phases.startRequest(ReplicaAction.WRITE, "n3", 0);
        near.replied(12);
        far.replied(19);
        phases.reached(20);
        assertThat(Bottleneck.of(phases, 21)).isEqualTo(new Bottleneck("write", "n2", 19));
    }

    @Test
    void aReplicaThatNeverRepliedIsBlamed() {
        phases.started(0);
        phases.startRequest(ReplicaAction.READ, "n1", 0).replied(3);
        phases.startRequest(ReplicaAction.READ, "n2", 0);
        phases.reached(2_000);
        assertThat(Bottleneck.of(phases, 2_001)).isEqualTo(new Bottleneck("read", "n2", 2_000));
    }
}
