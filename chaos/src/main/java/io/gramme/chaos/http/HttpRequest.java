package io.gramme.chaos.http;

import io.gramme.chaos.cluster.RunningNode;
import java.util.Map;

/** A complete request to a node's data routes. */
public record HttpRequest(String method, String path, String query, Map<String, String> headers, String body) {
    /** Receives the status and the body of a response. */
    @FunctionalInterface
    public interface Listener {
        void onResponse(int status, String body);
    }

    /** Passes the request to a node that has a ring. Call it on the node's first event loop. */
    public void deliverTo(RunningNode node, Listener listener) {
        node.serve(new ConnectionCall(this, listener));
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}
