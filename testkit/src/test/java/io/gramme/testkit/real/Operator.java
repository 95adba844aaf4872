package io.gramme.testkit.real;

import static io.gramme.testkit.load.Responses.header;
import static io.gramme.testkit.load.Responses.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Responses;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** Changes the ring and monitors the nodes through their HTTP API. All methods block. */
public final class Operator {
    private static final Duration TIMEOUT = Duration.ofSeconds(70);
    /** A polling interval long enough not to affect measurements. */
    private static final long POLL_MILLIS = 300;

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final RealCluster cluster;

    public Operator(RealCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Adds a change to the plan that is staged at a node.
     *
     * @param kind the change, such as join, leave or replace
     * @return the plan's ETag
     */
    public String stage(RealNode node, String kind, Map<String, String> body) {
        RawAnswer response = send(node, "POST", "/v1/admin/plan/" + kind, Map.of(), body);
        if (response.status() != 200) {
            throw unexpectedStatus("plan " + kind + " " + body, response);
        }
        return header(response, "etag");
    }

    /** Commits the plan and waits until the node's data port uses the new ring. */
    public void commit(RealNode node, String etag) {
        awaitNewRing(node, "commit", send(node, "POST", "/v1/admin/plan/commit", Map.of("If-Match", etag), Map.of()));
    }

    /** Cancels the moves in progress and waits until the node uses the new ring. */
    public void cancelMoves(RealNode node) {
        awaitNewRing(node, "cancel", send(node, "DELETE", "/v1/admin/plan?cancel=true", Map.of(), Map.of()));
    }

    /** Compacts a node's log like {@code gramme node compact}, and returns the task's description of the result. */
    public String compact(RealNode node) {
        String task = header(send(node, "POST", "/v1/admin/compact", Map.of(), Map.of()), "location");
        Await.until(node.name() + " is still compacting", TIMEOUT, () -> {
            String state = cluster.adminJson(node, task).path("state").asText();
            return state.equals("done") ? "" : state;
        });
        return cluster.adminJson(node, task).path("detail").asText();
    }

    /** Raises the feature level, and waits until the node has adopted it. */
    void raiseFeatureLevel(RealNode node) {
        Await.until("the feature level has not risen", TIMEOUT, () -> {
            JsonNode levels = json(send(node, "POST", "/v1/admin/upgrade", Map.of(), Map.of()));
            return levels.has("level") && levels.get("level").equals(levels.get("newest")) ? "" : levels.toString();
        });
    }

    private void awaitNewRing(RealNode node, String description, RawAnswer response) {
        if (response.status() != 200) {
            throw unexpectedStatus(description, response);
        }
        String epoch = json(response).path("epoch").asText();
        Await.until(node.name() + " has not adopted ring " + epoch, TIMEOUT, () -> {
            String currentEpoch = ring(node).path("epoch").asText();
            return epochNumber(currentEpoch) >= epochNumber(epoch) ? "" : "it uses " + currentEpoch;
        });
    }

    private static long epochNumber(String epoch) {
        return Long.parseLong(epoch.substring(epoch.lastIndexOf('.') + 1));
    }

    private RawAnswer send(
            RealNode node, String method, String path, Map<String, String> headers, Map<String, String> body) {
        try {
            byte[] bytes = body.isEmpty() ? new byte[0] : JSON.writeValueAsBytes(body);
            return cluster.client()
                    .exchange(node.admin(), new RawRequest(method, path, headers, bytes), TIMEOUT)
                    .join();
        } catch (IOException e) {
            throw new AssertionError("cannot serialize a map of strings as JSON", e);
        }
    }

    private static AssertionError unexpectedStatus(String description, RawAnswer response) {
        return new AssertionError(description + ": status " + response.status() + ": " + Responses.text(response));
    }

    /** Returns a node's current ring. */
    public JsonNode ring(RealNode node) {
        return json(cluster.exchange(node, RawRequest.of("GET", "/v1/ring", Map.of())));
    }

    /** Counts the partitions that have a target replica set. */
    public static int countMoving(JsonNode ring) {
        int moving = 0;
        for (JsonNode target : ring.path("targets")) {
            moving += target.isEmpty() ? 0 : 1;
        }
        return moving;
    }

    /** Returns the number of partitions of each member that owns any. */
    public static Collection<Integer> partitionCounts(JsonNode ring) {
        Map<Integer, Integer> countsByOwner = new TreeMap<>();
        ring.path("rows")
                .forEach(
                        replicaSet -> replicaSet.forEach(owner -> countsByOwner.merge(owner.asInt(), 1, Integer::sum)));
        return countsByOwner.values();
    }

    /** Returns the sum of a metric's series at a node, or nothing if it has none. */
    public OptionalDouble metric(RealNode node, String name) {
        return Responses.text(send(node, "GET", "/metrics", Map.of(), Map.of()))
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum);
    }

    /** Like {@link #metric}, for a whole number that the node must report. */
    public int gauge(RealNode node, String name) {
        return (int) metric(node, name).orElseThrow(() -> new AssertionError(node.name() + " has no metric " + name));
    }

    /** Waits until no running node sees a node as alive. */
    void awaitFailureDetected(RealNode failedNode, Duration timeout) {
        Await.until("the failure of " + failedNode.name() + " was not detected", timeout, () -> {
            for (RealNode observer : cluster.running()) {
                for (JsonNode member :
                        cluster.adminJson(observer, "/v1/admin/members").path("members")) {
                    if (member.path("name").asText().equals(failedNode.name())
                            && member.path("state").asText().equals("alive")) {
                        return observer.name() + " sees it alive";
                    }
                }
            }
            return "";
        });
    }

    /** Waits until a new node serves the ring and another node accepts a plan to join it. Discards that plan. */
    public void awaitJoinable(RealNode member, RealNode joiningNode) {
        Await.until(joiningNode.name() + " is not ready to join", TIMEOUT, () -> {
            try {
                if (cluster.exchange(joiningNode, RawRequest.of("GET", "/v1/ring", Map.of()))
                                .status()
                        != 200) {
                    return "it has no ring";
                }
                RawAnswer staged =
                        send(member, "POST", "/v1/admin/plan/join", Map.of(), Map.of("node", joiningNode.name()));
                if (staged.status() == 200) {
                    send(member, "DELETE", "/v1/admin/plan", Map.of(), Map.of());
                    return "";
                }
                return Responses.text(staged);
            } catch (CompletionException e) {
                return String.valueOf(e.getCause());
            }
        });
    }

    /** Waits until no partition is moving and returns the elapsed time. */
    public Duration awaitNoMoves(RealNode node, Duration timeout) {
        return Await.until("partitions are still moving", timeout, POLL_MILLIS, () -> {
            int moving = countMoving(ring(node));
            return moving == 0 ? "" : moving + " partitions";
        });
    }

    /** Waits until no partition is moving and the former owners have handed off their remaining data. */
    public void awaitSettled(RealNode member, List<RealNode> nodes, Duration timeout) {
        awaitNoMoves(member, timeout);
        Await.until("former owners have not handed off their data", timeout, POLL_MILLIS, () -> {
            for (RealNode node : nodes) {
                for (JsonNode retired :
                        cluster.adminJson(node, "/v1/admin/transfers").path("retired")) {
                    if (!retired.path("state").asText().equals("pushed")) {
                        return node.name() + " has " + retired;
                    }
                }
            }
            return "";
        });
    }
}
