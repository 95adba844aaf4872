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
    public String stage(RealNode at, String kind, Map<String, String> body) {
        RawAnswer response = send(at, "POST", "/v1/admin/plan/" + kind, Map.of(), body);
        if (response.status() != 200) {
            throw refused("plan " + kind + " " + body, response);
        }
        return header(response, "etag");
    }

    /** Commits the plan and waits until the node's data port uses the new ring. */
    public void commit(RealNode at, String etag) {
        decided(at, "commit", send(at, "POST", "/v1/admin/plan/commit", Map.of("If-Match", etag), Map.of()));
    }

    /** Cancels the moves in progress and waits until the node uses the new ring. */
    public void cancel(RealNode at) {
        decided(at, "cancel", send(at, "DELETE", "/v1/admin/plan?cancel=true", Map.of(), Map.of()));
    }

    private void decided(RealNode at, String description, RawAnswer response) {
        if (response.status() != 200) {
            throw refused(description, response);
        }
        String epoch = json(response).path("epoch").asText();
        Await.until(at.name() + " has not adopted ring " + epoch, TIMEOUT, () -> {
            String now = ring(at).path("epoch").asText();
            return number(now) >= number(epoch) ? "" : "it uses " + now;
        });
    }

    private static long number(String epoch) {
        return Long.parseLong(epoch.substring(epoch.lastIndexOf('.') + 1));
    }

    private RawAnswer send(
            RealNode at, String method, String path, Map<String, String> headers, Map<String, String> body) {
        try {
            byte[] bytes = body.isEmpty() ? new byte[0] : JSON.writeValueAsBytes(body);
            return cluster.client()
                    .exchange(at.admin(), new RawRequest(method, path, headers, bytes), TIMEOUT)
                    .join();
        } catch (IOException impossible) {
            throw new AssertionError("cannot serialize a map of strings as JSON", impossible);
        }
    }

    private static AssertionError refused(String description, RawAnswer response) {
        return new AssertionError(description + ": status " + response.status() + ": " + Responses.text(response));
    }

    /** Returns a node's current ring. */
    public JsonNode ring(RealNode at) {
        return json(cluster.exchange(at, RawRequest.of("GET", "/v1/ring", Map.of())));
    }

    /** Counts the partitions that have a target replica set. */
    public static int moving(JsonNode ring) {
        int moving = 0;
        for (JsonNode target : ring.path("targets")) {
            moving += target.isEmpty() ? 0 : 1;
        }
        return moving;
    }

    /** Returns the number of partitions of each member that owns any. */
    public static Collection<Integer> owned(JsonNode ring) {
        Map<Integer, Integer> owned = new TreeMap<>();
        ring.path("rows").forEach(row -> row.forEach(owner -> owned.merge(owner.asInt(), 1, Integer::sum)));
        return owned.values();
    }

    /** Returns the sum of a metric's series at a node, or nothing if it has none. */
    public OptionalDouble metric(RealNode at, String name) {
        return Responses.text(send(at, "GET", "/metrics", Map.of(), Map.of()))
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum);
    }

    /** Like {@link #metric}, for a whole number that the node must report. */
    public int gauge(RealNode at, String name) {
        return (int) metric(at, name).orElseThrow(() -> new AssertionError(at.name() + " has no metric " + name));
    }

    /** Waits until no running node sees a node as alive. */
    void awaitFailureDetected(RealNode failed, Duration timeout) {
        Await.until("the failure of " + failed.name() + " was not detected", timeout, () -> {
            for (RealNode at : cluster.running()) {
                for (JsonNode member :
                        cluster.adminJson(at, "/v1/admin/members").path("members")) {
                    if (member.path("name").asText().equals(failed.name())
                            && member.path("state").asText().equals("alive")) {
                        return at.name() + " sees it alive";
                    }
                }
            }
            return "";
        });
    }

    /** Waits until a new node serves the ring and another node accepts a plan to join it. Discards that plan. */
    public void awaitJoinable(RealNode at, RealNode joiningNode) {
        Await.until(joiningNode.name() + " is not ready to join", TIMEOUT, () -> {
            try {
                if (cluster.exchange(joiningNode, RawRequest.of("GET", "/v1/ring", Map.of()))
                                .status()
                        != 200) {
                    return "it has no ring";
                }
                RawAnswer staged =
                        send(at, "POST", "/v1/admin/plan/join", Map.of(), Map.of("node", joiningNode.name()));
                if (staged.status() == 200) {
                    send(at, "DELETE", "/v1/admin/plan", Map.of(), Map.of());
                    return "";
                }
                return Responses.text(staged);
            } catch (CompletionException notYet) {
                return String.valueOf(notYet.getCause());
            }
        });
    }

    /** Waits until no partition is moving and returns the elapsed time. */
    public Duration awaitNoMoves(RealNode at, Duration timeout) {
        return Await.until("partitions are still moving", timeout, POLL_MILLIS, () -> {
            int moving = moving(ring(at));
            return moving == 0 ? "" : moving + " partitions";
        });
    }

    /** Waits until no partition is moving and the former owners have handed off their remaining data. */
    public void awaitSettled(RealNode at, List<RealNode> nodes, Duration timeout) {
        awaitNoMoves(at, timeout);
        Await.until("former owners have not handed off their data", timeout, POLL_MILLIS, () -> {
            for (RealNode node : nodes) {
                for (JsonNode one :
                        cluster.adminJson(node, "/v1/admin/transfers").path("retired")) {
                    if (!one.path("state").asText().equals("pushed")) {
                        return node.name() + " has " + one;
                    }
                }
            }
            return "";
        });
    }
}
