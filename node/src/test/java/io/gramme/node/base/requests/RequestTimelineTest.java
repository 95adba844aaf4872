package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.requests.RequestTimeline.Replica;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.Tracer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestTimelineTest {
    @Test
    void reportsReplicasInRequestOrder() {
        RequestTimeline phases = new RequestTimeline(0, 1);
        phases.started(2);
        RequestTimeline.PendingReplicaRequest local = phases.startRequest(ReplicaAction.WRITE, "n1", 3);
        RequestTimeline.PendingReplicaRequest remote = phases.startRequest(ReplicaAction.WRITE, "n2", 4);
        remote.failed(5, "unreachable");
        local.replied(9);
        phases.decided(10);
        assertThat(phases.replicas())
                .containsExactly(
                        new Replica(ReplicaAction.WRITE, "n1", 3, 9, null),
                        new Replica(ReplicaAction.WRITE, "n2", 4, 5, "unreachable"));
    }

    @Test
    void ignoresEventsAfterTheResult() {
        RequestTimeline phases = new RequestTimeline(0, 1);
        RequestTimeline.PendingReplicaRequest slow = phases.startRequest(ReplicaAction.READ, "n3", 2);
        phases.decided(10);
        slow.replied(50);
        phases.startRequest(ReplicaAction.REPAIR, "n3", 51).replied(60);
        assertThat(phases.replicas())
                .containsExactly(new Replica(ReplicaAction.READ, "n3", 2, RequestTimeline.UNSET, null));
    }

    @Test
    void aTracedRequestAlsoReportsEventsAfterItsResult() {
        List<Span> spans = new ArrayList<>();
        Tracer.Ports ports = new Tracer.Ports(spans::add, new SimClock(new SimLoop()), new SeededRandomness(1));
        OpenSpan request = new Tracer(ports, "n1", 1).startSpan(null, null);
        RequestTimeline phases = new RequestTimeline(0, 1, request.startLocalChild());
        phases.started(2);
        RequestTimeline.PendingReplicaRequest slow = phases.startRequest(ReplicaAction.READ, "n3", 3);
        phases.startRequest(ReplicaAction.READ, "n1", 3).replied(4);
        phases.startRequest(ReplicaAction.READ_HINT, "n2", 5).failed(6, "unreachable");
        phases.decided(10);
        SpanNames.endCoordinatorSpan(phases, "get", "carts".getBytes(StandardCharsets.UTF_8), null);
        slow.replied(50);
        phases.startRequest(ReplicaAction.REPAIR, "n3", 51).replied(60);
        assertThat(spans)
                .extracting(Span::name)
                .containsExactly("read n1", "read-hint n2", "get carts", "read n3", "repair n3");
        Span coordinated = spans.get(2);
        assertThat(coordinated.parentId()).isEqualTo(request.context().spanId());
        assertThat(coordinated.endNanos() - coordinated.startNanos()).isEqualTo(8);
        assertThat(coordinated.attributes())
                .containsEntry("db.collection.name", "carts")
                .containsEntry("db.operation.name", "get");
        assertThat(spans)
                .filteredOn(span -> span != coordinated)
                .allSatisfy(span -> assertThat(span.parentId())
                        .isEqualTo(coordinated.context().spanId()));
        assertThat(spans.get(1).error()).isEqualTo("unreachable");
        assertThat(spans.get(3).endNanos() - spans.get(3).startNanos()).isEqualTo(47);
    }
}
