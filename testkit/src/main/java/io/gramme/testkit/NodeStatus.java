package io.gramme.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A node's readiness and its view of the members, as read from its admin port.
 *
 * @param readiness the readiness response, or {@code null} if the node did not respond
 * @param members the members as this node sees them
 */
record NodeStatus(String node, @Nullable RawAnswer readiness, JsonNode members) {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    static NodeStatus of(RealCluster cluster, RealNode node) {
        try {
            RawAnswer readiness = get(cluster, node, "/health/ready");
            JsonNode members = readiness.status() == 200
                    ? json(get(cluster, node, "/v1/admin/members")).path("members")
                    : MissingNode.getInstance();
            return new NodeStatus(node.name(), readiness, members);
        } catch (CompletionException e) {
            return new NodeStatus(node.name(), null, MissingNode.getInstance());
        }
    }

    private static RawAnswer get(RealCluster cluster, RealNode node, String path) {
        return cluster.send(node.admin(), RawRequest.of("GET", path, Map.of()), TIMEOUT);
    }

    /** Returns why the node is not ready or considers an expected node unavailable; otherwise an empty string. */
    String reasonNotReady(List<RealNode> expected) {
        if (readiness == null) {
            return node + " does not respond";
        }
        if (readiness.status() != 200) {
            return node + " is waiting for " + json(readiness).path("waitingFor");
        }
        for (RealNode other : expected) {
            if (!isAvailable(other.name())) {
                return node + " does not see " + other.name() + " yet";
            }
        }
        return "";
    }

    private boolean isAvailable(String name) {
        for (JsonNode member : members) {
            if (member.path("name").asText().equals(name)) {
                return member.path("state").asText().equals("alive")
                        && member.path("reachable").asBoolean(true);
            }
        }
        return false;
    }

    /**
     * Returns why one node cannot send requests to another, or an empty string if it can.
     *
     * <p>Being alive is not enough. If a node restarts before a peer's failure detector suspects it, the peer sees it
     * as alive throughout, but fails requests to it until its reconnect backoff ends. A forwarded admin request uses
     * the same connection as the first shard's replication.
     */
    static String reasonNotConnected(RealCluster cluster, RealNode from, RealNode to) {
        try {
            int status = get(cluster, from, "/health/live?node=" + to.name()).status();
            return status == 503 || status == 504 ? from.name() + " is not connected to " + to.name() + " yet" : "";
        } catch (CompletionException e) {
            return from.name() + " gets no response from " + to.name();
        }
    }

    static JsonNode json(RawAnswer response) {
        try {
            return JSON.readTree(response.body());
        } catch (IOException e) {
            throw new AssertionError("status " + response.status() + " with a body that is not JSON", e);
        }
    }
}
