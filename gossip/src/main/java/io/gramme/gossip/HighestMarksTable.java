package io.gramme.gossip;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The highest observed boot counter and marks of each node. Has the same bound as the member table. */
final class HighestMarksTable {
    /** Always sorted before iteration, so its order does not matter. */
    private final Map<NodeId, HighestMarks> byNode = new HashMap<>();

    void merge(HighestMarks received) {
        HighestMarks known = byNode.get(received.node());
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
    List<HighestMarks> all() {
        List<HighestMarks> all = new ArrayList<>(byNode.values());
        all.sort(Comparator.comparing(HighestMarks::node));
        return all;
    }
}
