package io.gramme.gossip;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The highest observed boot counter and marks of each node. Has the same bound as the member table. */
final class HighestWatermarksTable {
    /** Always sorted before iteration, so its order does not matter. */
    private final Map<NodeId, HighestWatermarks> byNode = new HashMap<>();

    void merge(HighestWatermarks received) {
        HighestWatermarks known = byNode.get(received.node());
        if (known != null) {
            byNode.put(received.node(), known.max(received));
        } else if (byNode.size() < Bounds.MAX_MEMBERS) {
            byNode.put(received.node(), received);
        }
    }

    void forget(NodeId node) {
        byNode.remove(node);
    }

    /** All entries, by ascending node id. */
    List<HighestWatermarks> all() {
        List<HighestWatermarks> all = new ArrayList<>(byNode.values());
        all.sort(Comparator.comparing(HighestWatermarks::node));
        return all;
    }
}
