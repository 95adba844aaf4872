package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.ring.Ring;
import io.vertx.core.http.HttpMethod;
import org.jspecify.annotations.Nullable;

/**
 * Compares a request's {@code Gramme-Cluster} with this node's cluster. This precedes authentication, so that a client
 * can check an address before it sends its token there. It never reveals the id.
 */
public final class ClusterCheck {
    private ClusterCheck() {}

    /** Returns whether the request has been responded to. */
    public static boolean responds(HttpExchange exchange, @Nullable Ring ring) {
        String expected = exchange.header(Headers.CLUSTER);
        if (expected == null || ring == null) {
            return false;
        }
        if (!expected.equals(ring.shape().cluster().toString())) {
            exchange.problem(Problem.of(
                    421,
                    "wrong-cluster",
                    "this node is not in the cluster that the client expects; correct the endpoints or, after rebuilding"
                            + " the cluster, update any configured cluster id and restart the application"));
            return true;
        }
        boolean isProbe =
                exchange.method().equals(HttpMethod.OPTIONS) && exchange.path().equals(RingRoutes.RING);
        if (isProbe) {
            exchange.setRoute(RingRoutes.RING, "ring");
            exchange.setHeader(Headers.CLUSTER, expected).empty(204);
        }
        return isProbe;
    }
}
