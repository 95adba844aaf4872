package io.gramme.client;

import io.gramme.client.transport.NodeLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Chooses a node for a request by availability, ownership of the key and {@link NodeLoad}. */
final class NodeSelector {
    /** An anonymous class rather than a lambda, to reduce startup time. */
    private static final Function<Node, NodeLoad> LOAD = new Function<>() {
        @Override
        public NodeLoad apply(Node node) {
            return node.load();
        }
    };

    private NodeSelector() {}

    /**
     * Chooses a node.
     *
     * @param preferred the owners of the key; empty if the ring is unknown
     * @param allNodes every known node
     * @param tried the nodes that this request has already been sent to
     * @param maxInFlight the limit on requests in flight per node
     * @param inputs random numbers and the current time
     * @return {@code null} if every node is at the limit
     */
    static @Nullable Node choose(
            List<Node> preferred, List<Node> allNodes, Set<Node> tried, int maxInFlight, Inputs inputs) {
        Node chosen = lessLoaded(eligibleNodes(preferred, tried, maxInFlight), inputs);
        if (chosen == null) {
            chosen = lessLoaded(eligibleNodes(allNodes, tried, maxInFlight), inputs);
        }
        if (chosen == null) {
            chosen = lessLoaded(
                    eligibleNodes(preferred.isEmpty() ? allNodes : preferred, Set.of(), maxInFlight), inputs);
        }
        return chosen == null ? chooseAmongDown(withCapacity(allNodes, maxInFlight), tried, inputs) : chosen;
    }

    /**
     * The random numbers and the time for one choice.
     *
     * @param firstRandom from 0 (inclusive) to 1 (exclusive)
     * @param secondRandom in the same range
     */
    record Inputs(double firstRandom, double secondRandom, long nowNanos) {}

    /** Chooses among nodes that all appear down. Untried ones come first, because one may have recovered. */
    private static @Nullable Node chooseAmongDown(List<Node> nodes, Set<Node> tried, Inputs inputs) {
        List<Node> untried = new ArrayList<>();
        for (Node node : nodes) {
            if (!tried.contains(node)) {
                untried.add(node);
            }
        }
        return lessLoaded(untried.isEmpty() ? nodes : untried, inputs);
    }

    private static List<Node> eligibleNodes(List<Node> nodes, Set<Node> tried, int maxInFlight) {
        List<Node> eligible = new ArrayList<>(nodes.size());
        for (Node node : nodes) {
            if (node.load().pending() < maxInFlight && node.isUp() && !tried.contains(node)) {
                eligible.add(node);
            }
        }
        return eligible;
    }

    private static List<Node> withCapacity(List<Node> nodes, int maxInFlight) {
        List<Node> available = new ArrayList<>(nodes.size());
        for (Node node : nodes) {
            if (node.load().pending() < maxInFlight) {
                available.add(node);
            }
        }
        return available;
    }

    private static @Nullable Node lessLoaded(List<Node> nodes, Inputs inputs) {
        return NodeLoad.lighter(nodes, LOAD, inputs.firstRandom, inputs.secondRandom, inputs.nowNanos);
    }
}
