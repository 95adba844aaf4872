package io.gramme.client;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Chooses the nodes for one request's attempts, and avoids those that it has tried. Guarded by the request's lock. */
final class NodeChoice {
    private final Call call;
    private final Set<Node> triedNodes = new HashSet<>();

    NodeChoice(Call call) {
        this.call = call;
    }

    void onTried(Node node) {
        triedNodes.add(node);
    }

    boolean hasUntriedNode(RegionNodes nodes) {
        return triedNodes.size() < nodes.nodeCount();
    }

    /** Reserves a slot for the next attempt. Returns {@code null} if no suitable node has one. */
    @Nullable
    Node reserve(RegionNodes nodes) {
        Set<Node> avoided = avoidedNodes(nodes);
        if (call.isStrong()) {
            return nodes.reserveProposer(call.key(), avoided);
        }
        if (call.isPatch()) {
            return nodes.reserveForPatch(call.key(), avoided);
        }
        return call.isConditionalWrite()
                ? nodes.reserveFirstOwner(call.key(), avoided)
                : nodes.reserve(call.key(), avoided);
    }

    /** Returns a node that is up and has not been tried, without reserving a slot. */
    @Nullable
    Node chooseForHedge(RegionNodes nodes) {
        Set<Node> avoided = avoidedNodes(nodes);
        Node node = nodes.choose(call.key(), avoided);
        return node != null && !avoided.contains(node) && node.isUp() ? node : null;
    }

    private Set<Node> avoidedNodes(RegionNodes nodes) {
        return call.isRead() ? triedNodes : nodes.plusFullDiskNodes(triedNodes);
    }
}
