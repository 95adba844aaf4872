package io.gramme.node.api.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import org.junit.jupiter.api.Test;

class ServerTimingTest {
    private static final long NANOS_PER_MILLI = 1_000_000;

    @Test
    void namesEachPhaseAndReplica() {
        RequestTimeline phases = new RequestTimeline(0, NANOS_PER_MILLI);
        phases.started(3 * NANOS_PER_MILLI);
        phases.startRequest(ReplicaAction.WRITE, "n1", 3 * NANOS_PER_MILLI).replied(5 * NANOS_PER_MILLI);
        phases.startRequest(ReplicaAction.WRITE, "n\"2\"", 3 * NANOS_PER_MILLI)
                .failed(4 * NANOS_PER_MILLI, "unreachable");
        phases.startRequest(ReplicaAction.WRITE_HINT, "n3", 4 * NANOS_PER_MILLI);
        phases.decided(6 * NANOS_PER_MILLI);
        assertThat(ServerTiming.of(0, phases, 7 * NANOS_PER_MILLI + 1_000))
                .isEqualTo("receive;dur=1.000, queue;dur=2.000, replicas;dur=3.000, write;desc=\"n1\";dur=2.000, "
                        + "write;desc=\"n\\\"2\\\": unreachable\";dur=1.000, "
                        + "write-hint;desc=\"n3: no answer yet\";dur=2.000, answer;dur=1.001, total;dur=7.001");
    }

    @Test
    void reportsTheTotalIfNoReplicaWasContacted() {
        assertThat(ServerTiming.of(0, null, NANOS_PER_MILLI)).isEqualTo("total;dur=1.000");
    }
}
