package io.gramme.chaos.http;

import io.gramme.node.app.NodeInspector;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A request that changes something. It has neither a request id nor a start time.
 *
 * @param query the parameters other than the timeout
 * @param effect identifies the versions that it creates
 */
record HttpChange(String method, String path, String query, Map<String, String> headers, String body, Effect effect) {
    sealed interface Effect {}

    /** Writes a value that no other request writes. */
    record Writes(List<Key> keys, String value) implements Effect {}

    record Deletes(List<Key> keys) implements Effect {}

    /**
     * Adds an entry to a replicated map, which no other request adds.
     *
     * @param waitsForPeers whether the node consults its peers first, in which case the route takes no timeout
     */
    record Defines(Predicate<NodeInspector> isDefined, boolean waitsForPeers) implements Effect {}

    boolean waitsForPeers() {
        return effect instanceof Defines defines && defines.waitsForPeers();
    }

    @Override
    public String toString() {
        return method + " " + path + (headers.isEmpty() ? "" : " " + headers)
                + (effect instanceof Writes writes ? " of " + writes.value() : "");
    }
}
