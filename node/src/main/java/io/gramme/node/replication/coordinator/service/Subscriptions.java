package io.gramme.node.replication.coordinator.service;

import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The nodes that wait for the next change of each key. A subscription ends with that change, or expires after one to
 * two calls of {@link #age}. Pure, and confined to the shard's event loop.
 */
final class Subscriptions {
    /** The bound on the keys that are subscribed to between two calls of {@link #age}. */
    static final int MAX_KEYS = 32_768;

    private Map<Key, Set<NodeId>> recent = new HashMap<>();
    private Map<Key, Set<NodeId>> older = new HashMap<>();

    /** Does nothing at the bound, which leaves the watch to its slow poll. */
    void add(Key key, NodeId node) {
        if (recent.size() < MAX_KEYS || recent.containsKey(key)) {
            recent.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(node);
        }
    }

    boolean contains(Key key) {
        return recent.containsKey(key) || older.containsKey(key);
    }

    /** Ends the subscriptions of a key and returns their nodes. */
    Set<NodeId> remove(Key key) {
        Set<NodeId> nodes = new LinkedHashSet<>(older.getOrDefault(key, Set.of()));
        nodes.addAll(recent.getOrDefault(key, Set.of()));
        older.remove(key);
        recent.remove(key);
        return nodes;
    }

    void age() {
        older = recent;
        recent = new HashMap<>();
    }

    boolean isEmpty() {
        return recent.isEmpty() && older.isEmpty();
    }
}
