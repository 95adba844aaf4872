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
import io.gramme.node.base.requests.Phases;
import io.gramme.node.base.requests.Phases.Replica;
import io.gramme.node.base.requests.RecentRequests.Top;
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
        routes.on("GET", "/v1/admin/slow", this::slow);
        routes.on("GET", "/v1/admin/top/keys", this::keys);
        routes.on("GET", "/v1/admin/top/buckets", this::buckets);
        routes.on("GET", "/v1/admin/objectives", this::objectives);
    }

    private void slow(HttpExchange exchange) {
        Query query = new Query(exchange.query(), Set.of("limit"));
        Integer limit = query.number("limit", 1, MAX_LIMIT);
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        int max = limit == null ? DEFAULT_LIMIT : limit;
        requests.slow(exchange.safely(slow -> {
            ObjectNode json = document(slow);
            ArrayNode all = json.putArray("requests");
            slow.value().stream().limit(max).forEach(one -> all.add(document(one)));
            ArrayNode syncs = json.putArray("fsyncs");
            requests.syncs().stream().limit(max).forEach(one -> syncs.add(document(one)));
            exchange.json(200, json);
        }));
    }

    /** Starts a response document, listing any shards that did not respond. */
    private static ObjectNode document(ShardResults<?> results) {
        ObjectNode json = Json.object();
        if (!results.silent().isEmpty()) {
            ArrayNode silent = json.putArray("silentShards");
            results.silent().forEach(silent::add);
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
        if (request.passedOn()) {
            json.put("passedOn", true);
        }
        if (request.trace() != null) {
            json.put("trace", request.trace());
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
        Phases times = request.phases();
        ObjectNode phases = json.putObject("phases");
        ArrayNode replicas = json.putArray("replicas");
        phases.put("receive", millis(times.dispatchedNanos() - times.arrivedNanos()));
        if (times.reachedNanos() == Phases.NOT_YET) {
            return;
        }
        phases.put("queue", millis(times.startedNanos() - times.dispatchedNanos()));
        phases.put("replicas", millis(times.reachedNanos() - times.startedNanos()));
        phases.put("answer", millis(request.respondedNanos() - times.reachedNanos()));
        for (Replica replica : times.replicas()) {
            ObjectNode one = replicas.addObject()
                    .put("node", replica.node())
                    .put("phase", replica.action().text())
                    .put("after", millis(replica.sentNanos() - times.startedNanos()));
            if (replica.repliedNanos() != Phases.NOT_YET) {
                one.put("millis", millis(replica.repliedNanos() - replica.sentNanos()));
            }
            if (replica.failure() != null) {
                one.put("failure", replica.failure());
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
    private record Wanted(int limit, Comparator<Count> order) {}

    private static @Nullable ToLongFunction<Count> measure(String by) {
        return switch (by) {
            case "requests" -> Count::requests;
            case "reads" -> Count::reads;
            case "writes" -> Count::writes;
            case "bytes" -> Count::bytes;
            default -> null;
        };
    }

    private static @Nullable Wanted parseRanking(HttpExchange exchange) {
        Query query = new Query(exchange.query(), Set.of("limit", "by"));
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
        return new Wanted(limit == null ? DEFAULT_LIMIT : limit, order);
    }

    private void keys(HttpExchange exchange) {
        Wanted ranking = parseRanking(exchange);
        if (ranking != null) {
            requests.keys(exchange.safely(top -> respond(exchange, ranking, "keys", top, (key, json) -> {
                Json.putBytes(json, "bucket", key.bucket());
                Json.putKeyAndKind(json, key);
            })));
        }
    }

    private void buckets(HttpExchange exchange) {
        Wanted ranking = parseRanking(exchange);
        if (ranking != null) {
            requests.buckets(exchange.safely(top -> respond(
                    exchange,
                    ranking,
                    "buckets",
                    top,
                    (bucket, json) -> Json.putBytes(json, "bucket", bucket.name()))));
        }
    }

    private static <T> void respond(
            HttpExchange exchange,
            Wanted ranking,
            String list,
            ShardResults<Top<T>> results,
            BiConsumer<T, ObjectNode> name) {
        Top<T> top = results.value();
        ObjectNode json = document(results);
        json.put("seconds", Math.round(top.nanos() / 1e8) / 1e1);
        json.put("requests", top.counts().total());
        json.put("others", top.counts().others());
        ArrayNode all = json.putArray(list);
        for (Map.Entry<T, Count> one : top.counts().top(ranking.limit, ranking.order)) {
            ObjectNode row = all.addObject();
            name.accept(one.getKey(), row);
            Count count = one.getValue();
            row.put("requests", count.requests())
                    .put("reads", count.reads())
                    .put("writes", count.writes())
                    .put("bytes", count.bytes())
                    .put("error", count.error());
        }
        exchange.json(200, json);
    }

    private void objectives(HttpExchange exchange) {
        Query query = new Query(exchange.query(), Set.of());
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        requests.served(exchange.safely(results -> {
            ObjectNode json = document(results);
            json.put("seconds", Math.round(results.value().nanos() / 1e9));
            ArrayNode all = json.putArray("objectives");
            results.value().buckets().entrySet().stream()
                    .sorted((a, b) ->
                            Arrays.compareUnsigned(a.getKey().name(), b.getKey().name()))
                    .forEach(one -> one.getValue()
                            .budgets()
                            .forEach((objective, budget) -> all.add(
                                    document(one.getKey().name(), one.getValue().level(), objective, budget))));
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
        return json.put("allowed", budget.allowed())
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
