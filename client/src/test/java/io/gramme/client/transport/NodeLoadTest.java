package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class NodeLoadTest {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final NodeLoad nodeA = new NodeLoad();
    private final NodeLoad nodeB = new NodeLoad();
    private long nowNanos = Long.MAX_VALUE - 1_000 * NANOS_PER_MILLI;

    private static void send(NodeLoad node, int times) {
        for (int i = 0; i < times; i++) {
            node.onSend();
        }
    }

    private static void respond(NodeLoad node, int times, long millis, long nowNanos) {
        for (int i = 0; i < times; i++) {
            node.onSend();
            node.onAnswer(millis * NANOS_PER_MILLI, nowNanos);
        }
    }

    /** The choice must not depend on which of the two nodes is drawn first. */
    private NodeLoad lessLoaded() {
        NodeLoad chosen = lessLoaded(nodeA, nodeB);
        assertThat(lessLoaded(nodeB, nodeA)).isSameAs(chosen);
        return chosen;
    }

    private NodeLoad lessLoaded(NodeLoad first, NodeLoad second) {
        return Objects.requireNonNull(NodeLoad.lighter(List.of(first, second), node -> node, 0, 0, nowNanos));
    }

    @Test
    void prefersTheNodeWithFewerPendingRequests() {
        send(nodeA, 3);
        send(nodeB, 2);
        assertThat(lessLoaded()).isSameAs(nodeB);
        nodeB.onEnd();
        assertThat(nodeB.pending()).isEqualTo(1);
        send(nodeB, 3);
        assertThat(lessLoaded()).isSameAs(nodeA);
    }

    @Test
    void avoidsASlowNodeEvenWithFewerPendingRequests() {
        respond(nodeA, 50, 1, nowNanos);
        respond(nodeB, 50, 20, nowNanos);
        send(nodeA, 30);
        assertThat(lessLoaded()).isSameAs(nodeA);
    }

    @Test
    void retriesASlowNodeSoon() {
        respond(nodeA, 50, 1, nowNanos);
        respond(nodeB, 50, 20, nowNanos);
        send(nodeA, 1);
        nowNanos += 1_500 * NANOS_PER_MILLI;
        respond(nodeA, 50, 1, nowNanos);
        assertThat(lessLoaded()).isSameAs(nodeA);
        nowNanos += 1_500 * NANOS_PER_MILLI;
        respond(nodeA, 50, 1, nowNanos);
        assertThat(lessLoaded()).isSameAs(nodeB);
        respond(nodeB, 3, 20, nowNanos);
        assertThat(lessLoaded()).isSameAs(nodeA);
    }

    @Test
    void refusalsDoNotLowerTheLatency() {
        respond(nodeA, 50, 1, nowNanos);
        respond(nodeB, 50, 20, nowNanos);
        send(nodeA, 1);
        for (int i = 0; i < 100; i++) {
            nodeB.onSend();
            nodeB.onEnd();
        }
        assertThat(lessLoaded()).isSameAs(nodeA);
    }

    @Test
    void ignoresLatencyAmongFastNodes() {
        respond(nodeA, 50, 0, nowNanos);
        respond(nodeB, 50, 1, nowNanos);
        send(nodeA, 1);
        assertThat(lessLoaded()).isSameAs(nodeB);
    }

    @Test
    void ignoresLatencyIfTheOtherNodeHasNoRecentResponse() {
        respond(nodeA, 50, 20, nowNanos);
        send(nodeB, 1);
        assertThat(lessLoaded()).isSameAs(nodeA);
        respond(nodeB, 50, 1, nowNanos);
        assertThat(lessLoaded()).isSameAs(nodeB);
        nowNanos += 1_000 * NANOS_PER_MILLI;
        respond(nodeA, 50, 20, nowNanos);
        assertThat(lessLoaded()).isSameAs(nodeA);
    }

    @Test
    void ignoresLatencyIfAllNodesAreSlow() {
        respond(nodeA, 50, 30, nowNanos);
        respond(nodeB, 50, 100, nowNanos);
        send(nodeA, 1);
        assertThat(lessLoaded()).isSameAs(nodeB);
    }

    @Test
    void returnsTheOnlyNodeOrNullIfThereIsNone() {
        assertThat(NodeLoad.lighter(List.of(nodeA), node -> node, 0.9, 0.9, nowNanos))
                .isSameAs(nodeA);
        assertThat(NodeLoad.<NodeLoad>lighter(List.of(), node -> node, 0, 0, nowNanos))
                .isNull();
    }
}
