package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.metrics.ObjectiveMetrics.Objective;
import io.gramme.node.base.requests.Bottleneck;
import io.gramme.node.base.requests.Counts.Count;
import io.gramme.node.base.requests.ErrorBudget;
import io.gramme.node.base.requests.NodeRequests;
import io.gramme.node.base.requests.NodeRequests.ShardResults;
import io.gramme.node.base.requests.RecentRequests.Top;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.Replica;
import io.gramme.node.base.requests.ServiceLevel;
import io.gramme.node.base.requests.SlowRequest;
import io.gramme.node.base.requests.SlowSyncs;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reports this node's slowest requests, its busiest keys and buckets, and its service level objectives. */
public final class RequestRoutes implements AdminRoutes {
    private static final int DEFAULT_LIMIT = 50;
    private static final int MAX_LIMIT = 1_000;

    private final NodeRequests requests;

    public RequestRoutes(NodeRequests requests) {
        this.requests = requests;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", "/v1/admin/slow", this::listSlowRequests);
        routes.on("GET", "/v1/admin/top/keys", this::listTopKeys);
        routes.on("GET", "/v1/admin/top/buckets", this::listTopBuckets);
        routes.on("GET", "/v1/admin/objectives", this::listObjectives);
    }

    private void listSlowRequests(HttpExchange exchange) {
        Query query = exchange.parameters(Set.of("limit"));
        Integer limit = query.number("limit", 1, MAX_LIMIT);
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        int max = limit == null ? DEFAULT_LIMIT : limit;
        requests.collectSlowRequests(exchange.withErrorResponse(slow -> {
            ObjectNode json = document(slow);
            ArrayNode entries = json.putArray("requests");
            slow.value().stream().limit(max).forEach(request -> entries.add(document(request)));
            ArrayNode syncs = json.putArray("fsyncs");
            requests.slowestSyncs().stream().limit(max).forEach(sync -> syncs.add(document(sync)));
            exchange.json(200, json);
        }));
    }

    /** Starts a response document, listing any shards that did not respond. */
    private static ObjectNode document(ShardResults<?> results) {
        ObjectNode json = Json.object();
        if (!results.unresponsiveShards().isEmpty()) {
            ArrayNode unresponsive = json.putArray("silentShards");
            results.unresponsiveShards().forEach(unresponsive::add);
        }
        return json;
    }

    private static ObjectNode document(SlowRequest request) {
        ObjectNode json = Json.object();
        json.put("id", request.id());
        json.put("at", Instant.ofEpochMilli(request.atMillis()).toString());
        json.put("operation", request.operation());
        Json.putBytes(json, "bucket", request.bucket());
        if (request.key() != null) {
            Json.putKeyAndKind(json, request.key());
        }
        if (request.status() > 0) {
            json.put("status", request.status());
        }
        json.put("bytes", request.bytes());
        json.put("who", request.caller());
        if (request.forwarded()) {
            json.put("passedOn", true);
        }
        if (request.traceId() != null) {
            json.put("trace", request.traceId());
        }
        json.put("millis", millis(request.nanos()));
        Bottleneck bottleneck = request.bottleneck();
        ObjectNode longest = json.putObject("longest").put("phase", bottleneck.phase());
        if (bottleneck.node() != null) {
            longest.put("node", bottleneck.node());
        }
        longest.put("millis", millis(bottleneck.nanos()));
        putPhases(json, request);
        return json;
    }

    private static void putPhases(ObjectNode json, SlowRequest request) {
        RequestTimeline times = request.phases();
        ObjectNode phases = json.putObject("phases");
        ArrayNode replicas = json.putArray("replicas");
        phases.put("receive", millis(times.dispatchedNanos() - times.arrivedNanos()));
        if (times.decidedNanos() == RequestTimeline.UNSET) {
            return;
        }
        phases.put("queue", millis(times.startedNanos() - times.dispatchedNanos()));
        phases.put("replicas", millis(times.decidedNanos() - times.startedNanos()));
        phases.put("answer", millis(request.respondedNanos() - times.decidedNanos()));
        for (Replica replica : times.replicas()) {
            ObjectNode replicaJson = replicas.addObject()
                    .put("node", replica.node())
                    .put("phase", replica.action().text())
                    .put("after", millis(replica.sentNanos() - times.startedNanos()));
            if (replica.repliedNanos() != RequestTimeline.UNSET) {
                replicaJson.put("millis", millis(replica.repliedNanos() - replica.sentNanos()));
            }
            if (replica.failure() != null) {
                replicaJson.put("failure", replica.failure());
            }
        }
    }

    private static ObjectNode document(SlowSyncs.Sync sync) {
        return Json.object()
                .put("at", Instant.ofEpochMilli(sync.atMillis()).toString())
                .put("millis", millis(sync.nanos()))
                .put("records", sync.records())
                .put("bytes", sync.bytes());
    }

    /** Converts to milliseconds with three decimal places. */
    private static double millis(long nanos) {
        return Math.round(Math.max(0, nanos) / 1e3) / 1e3;
    }

    /** The requested number of entries and their order. */
    private record TopQuery(int limit, Comparator<Count> order) {}

    private static @Nullable ToLongFunction<Count> measure(String by) {
        return switch (by) {
            case "requests" -> Count::requests;
            case "reads" -> Count::reads;
            case "writes" -> Count::writes;
            case "bytes" -> Count::bytes;
            default -> null;
        };
    }

    private static @Nullable TopQuery parseTopQuery(HttpExchange exchange) {
        Query query = exchange.parameters(Set.of("limit", "by"));
        Integer limit = query.number("limit", 1, MAX_LIMIT);
        String by = String.valueOf(query.text("by", "requests"));
        ToLongFunction<Count> measure = measure(by);
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return null;
        } else if (measure == null) {
            exchange.problem(Problem.invalidParameter("by=" + by + " is not one of requests, reads, writes, bytes"));
            return null;
        }
        Comparator<Count> order = Comparator.comparingLong(measure).reversed();
        return new TopQuery(limit == null ? DEFAULT_LIMIT : limit, order);
    }

    private void listTopKeys(HttpExchange exchange) {
        TopQuery topQuery = parseTopQuery(exchange);
        if (topQuery != null) {
            requests.collectTopKeys(exchange.withErrorResponse(top ->
                    respond(exchange, topQuery, "keys", top, (key, json) -> {
                        Json.putBytes(json, "bucket", key.bucket());
                        Json.putKeyAndKind(json, key);
                    })));
        }
    }

    private void listTopBuckets(HttpExchange exchange) {
        TopQuery topQuery = parseTopQuery(exchange);
        if (topQuery != null) {
            requests.collectTopBuckets(exchange.withErrorResponse(top -> respond(
                    exchange,
                    topQuery,
                    "buckets",
                    top,
                    (bucket, json) -> Json.putBytes(json, "bucket", bucket.name()))));
        }
    }

    private static <T> void respond(
            HttpExchange exchange,
            TopQuery topQuery,
            String arrayName,
            ShardResults<Top<T>> results,
            BiConsumer<T, ObjectNode> nameWriter) {
        Top<T> top = results.value();
        ObjectNode json = document(results);
        json.put("seconds", Math.round(top.periodNanos() / 1e8) / 1e1);
        json.put("requests", top.counts().total());
        json.put("others", top.counts().untrackedBound());
        ArrayNode entries = json.putArray(arrayName);
        for (Map.Entry<T, Count> entry : top.counts().top(topQuery.limit, topQuery.order)) {
            ObjectNode row = entries.addObject();
            nameWriter.accept(entry.getKey(), row);
            Count count = entry.getValue();
            row.put("requests", count.requests())
                    .put("reads", count.reads())
                    .put("writes", count.writes())
                    .put("bytes", count.bytes())
                    .put("error", count.error());
        }
        exchange.json(200, json);
    }

    private void listObjectives(HttpExchange exchange) {
        Query query = exchange.parameters(Set.of());
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        requests.collectObjectives(exchange.withErrorResponse(results -> {
            ObjectNode json = document(results);
            json.put("seconds", Math.round(results.value().periodNanos() / 1e9));
            ArrayNode entries = json.putArray("objectives");
            results.value().buckets().entrySet().stream()
                    .sorted((a, b) ->
                            Arrays.compareUnsigned(a.getKey().name(), b.getKey().name()))
                    .forEach(entry -> entry.getValue()
                            .budgets()
                            .forEach((objective, budget) -> entries.add(document(
                                    entry.getKey().name(), entry.getValue().level(), objective, budget))));
            exchange.json(200, json);
        }));
    }

    private static ObjectNode document(byte[] bucket, ServiceLevel level, Objective objective, ErrorBudget budget) {
        ObjectNode json = Json.object();
        if (bucket.length == 0) {
            json.put("others", true);
        } else {
            Json.putBytes(json, "bucket", bucket);
        }
        json.put("objective", objective.text());
        if (objective == Objective.LATENCY) {
            json.put("withinMillis", level.latencyNanos() / 1_000_000);
        }
        return json.put("allowed", budget.allowedMissRatio())
                .put("requests", budget.requests())
                .put("missed", budget.missed())
                .put("hourRequests", budget.hourRequests())
                .put("hourMissed", budget.hourMissed())
                .put("budgetLeft", rounded(budget.remaining()))
                .put("burnRate", rounded(budget.burnRate()));
    }

    private static double rounded(double number) {
        return Math.round(number * 1e3) / 1e3;
    }
}
