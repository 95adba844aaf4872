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
 * @param ready the readiness response, or {@code null} if the node did not respond
 * @param members the members as this node sees them
 */
record NodeStatus(String node, @Nullable RawAnswer ready, JsonNode members) {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    static NodeStatus of(RealCluster cluster, RealNode node) {
        try {
            RawAnswer ready = get(cluster, node, "/health/ready");
            JsonNode members = ready.status() == 200
                    ? json(get(cluster, node, "/v1/admin/members")).path("members")
                    : MissingNode.getInstance();
            return new NodeStatus(node.name(), ready, members);
        } catch (CompletionException silent) {
            return new NodeStatus(node.name(), null, MissingNode.getInstance());
        }
    }

    private static RawAnswer get(RealCluster cluster, RealNode node, String path) {
        return cluster.client()
                .exchange(node.admin(), RawRequest.of("GET", path, Map.of()), PATIENCE)
                .join();
    }

    /** Returns why the node is not ready or does not see all expected nodes as alive; otherwise an empty string. */
    String missing(List<RealNode> expected) {
        if (ready == null) {
            return node + " does not respond";
        }
        if (ready.status() != 200) {
            return node + " is waiting for " + json(ready).path("waitingFor");
        }
        for (RealNode other : expected) {
            if (!isAlive(other.name())) {
                return node + " does not see " + other.name() + " yet";
            }
        }
        return "";
    }

    private boolean isAlive(String name) {
        for (JsonNode member : members) {
            if (member.path("name").asText().equals(name)) {
                return member.path("state").asText().equals("alive");
            }
        }
        return false;
    }

    static JsonNode json(RawAnswer answer) {
        try {
            return JSON.readTree(answer.body());
        } catch (IOException broken) {
            throw new AssertionError("status " + answer.status() + " with a body that is not JSON", broken);
        }
    }
}
