package io.gramme.client;

import io.gramme.client.transport.NodeLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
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
     * @param hasCapacity whether a node may receive another request
     * @param inputs random numbers and the current time
     * @return {@code null} if the request must wait for a free slot
     */
    static @Nullable Node choose(
            List<Node> preferred, List<Node> allNodes, Set<Node> tried, Predicate<Node> hasCapacity, Inputs inputs) {
        Node chosen = lessLoaded(eligibleNodes(preferred, tried, hasCapacity), inputs);
        if (chosen == null) {
            chosen = lessLoaded(eligibleNodes(allNodes, tried, hasCapacity), inputs);
        }
        if (chosen == null) {
            chosen = lessLoaded(
                    eligibleNodes(preferred.isEmpty() ? allNodes : preferred, Set.of(), hasCapacity), inputs);
        }
        return chosen == null && canSend(allNodes, hasCapacity)
                ? chooseAmongDown(withCapacity(allNodes, hasCapacity), tried, inputs)
                : chosen;
    }

    /**
     * Chooses an available owner in the client's zone, or returns {@code null}. Another node there would forward the
     * request to another zone, so it is chosen only for a request without a key.
     */
    static @Nullable Node chooseNear(List<Node> near, List<Node> owners, Set<Node> tried, Inputs inputs) {
        if (near.isEmpty()) {
            return null;
        }
        List<Node> candidates = new ArrayList<>(owners.isEmpty() ? near : owners);
        candidates.retainAll(near);
        candidates.removeIf(node -> node.isOverloaded(inputs.nowNanos));
        return lessLoaded(eligibleNodes(candidates, tried, Node::hasFreeSlot), inputs);
    }

    /**
     * Whether {@link #choose} finds a node. A dead node would fail every queued request at once, so the free slots of
     * an avoided node count only if no node is up and none is full. A full one may only be late.
     */
    static boolean canSend(List<Node> nodes, Predicate<Node> hasCapacity) {
        boolean anyUp = false;
        boolean allHaveRoom = !nodes.isEmpty();
        for (Node node : nodes) {
            boolean isUp = node.isUp();
            boolean hasRoom = hasCapacity.test(node);
            if (isUp && hasRoom) {
                return true;
            }
            anyUp |= isUp;
            allHaveRoom &= hasRoom;
        }
        return allHaveRoom && !anyUp;
    }

    /**
     * The random numbers and the time for one choice.
     *
     * @param firstRandom from 0 (inclusive) to 1 (exclusive)
     * @param secondRandom in the same range
     */
    record Inputs(double firstRandom, double secondRandom, long nowNanos) {}

    /**
     * Chooses among nodes that all appear down. Untried ones come first, because one may have recovered. Of those, the
     * one that responded last may only be late, as all are if one node is paused and a second collects garbage.
     */
    private static @Nullable Node chooseAmongDown(List<Node> nodes, Set<Node> tried, Inputs inputs) {
        List<Node> untried = new ArrayList<>();
        for (Node node : nodes) {
            if (!tried.contains(node)) {
                untried.add(node);
            }
        }
        List<Node> latest = new ArrayList<>();
        long minSilenceNanos = Long.MAX_VALUE;
        for (Node node : untried.isEmpty() ? nodes : untried) {
            long silenceNanos = node.silenceNanos(inputs.nowNanos);
            if (silenceNanos < minSilenceNanos) {
                latest.clear();
                minSilenceNanos = silenceNanos;
            }
            if (silenceNanos == minSilenceNanos) {
                latest.add(node);
            }
        }
        return lessLoaded(latest, inputs);
    }

    private static List<Node> eligibleNodes(List<Node> nodes, Set<Node> tried, Predicate<Node> hasCapacity) {
        List<Node> eligible = new ArrayList<>(nodes.size());
        for (Node node : nodes) {
            if (hasCapacity.test(node) && node.isUp() && !tried.contains(node)) {
                eligible.add(node);
            }
        }
        return eligible;
    }

    private static List<Node> withCapacity(List<Node> nodes, Predicate<Node> hasCapacity) {
        List<Node> available = new ArrayList<>(nodes.size());
        for (Node node : nodes) {
            if (hasCapacity.test(node)) {
                available.add(node);
            }
        }
        return available;
    }

    private static @Nullable Node lessLoaded(List<Node> nodes, Inputs inputs) {
        return NodeLoad.lighter(nodes, LOAD, inputs.firstRandom, inputs.secondRandom, inputs.nowNanos);
    }
}
