package io.gramme.client;

import io.gramme.client.transport.NodeLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Chooses a node for a request by availability, ownership of the key and {@link NodeLoad}. */
final class NodeChoice {
    /** An anonymous class rather than a lambda, to reduce startup time. */
    private static final Function<Node, NodeLoad> LOAD = new Function<>() {
        @Override
        public NodeLoad apply(Node node) {
            return node.load();
        }
    };

    private NodeChoice() {}

    /**
     * Chooses a node.
     *
     * @param preferred the owners of the key; empty if the ring is unknown
     * @param all every known node
     * @param tried the nodes that this request has already been sent to
     * @param capacity the limit on requests in flight per node
     * @param view random numbers and the current time
     * @return {@code null} if every node is at the limit
     */
    static @Nullable Node choose(List<Node> preferred, List<Node> all, Set<Node> tried, int capacity, View view) {
        Node chosen = lighter(fit(preferred, tried, capacity), view);
        if (chosen == null) {
            chosen = lighter(fit(all, tried, capacity), view);
        }
        if (chosen == null) {
            chosen = lighter(fit(preferred.isEmpty() ? all : preferred, Set.of(), capacity), view);
        }
        return chosen == null ? anyOf(withCapacity(all, capacity), tried, view) : chosen;
    }

    /**
     * The random numbers and the time for one choice.
     *
     * @param first from 0 (inclusive) to 1 (exclusive)
     * @param second in the same range
     */
    record View(double first, double second, long nowNanos) {}

    /** Chooses among nodes that all appear down. Untried ones come first, because one may have recovered. */
    private static @Nullable Node anyOf(List<Node> nodes, Set<Node> tried, View view) {
        List<Node> others = new ArrayList<>();
        for (Node node : nodes) {
            if (!tried.contains(node)) {
                others.add(node);
            }
        }
        return lighter(others.isEmpty() ? nodes : others, view);
    }

    private static List<Node> fit(List<Node> nodes, Set<Node> tried, int capacity) {
        List<Node> fit = new ArrayList<>(nodes.size());
        for (Node node : nodes) {
            if (node.load().pending() < capacity && node.isUp() && !tried.contains(node)) {
                fit.add(node);
            }
        }
        return fit;
    }

    private static List<Node> withCapacity(List<Node> nodes, int capacity) {
        List<Node> fit = new ArrayList<>(nodes.size());
        for (Node node : nodes) {
            if (node.load().pending() < capacity) {
                fit.add(node);
            }
        }
        return fit;
    }

    private static @Nullable Node lighter(List<Node> nodes, View view) {
        return NodeLoad.lighter(nodes, LOAD, view.first, view.second, view.nowNanos);
    }
}
