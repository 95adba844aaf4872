package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.indexes.IndexName;
import io.gramme.node.cluster.indexes.ShardIndexes;
import io.gramme.node.cluster.indexes.ShardIndexes.EditResult;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.find.Finds;
import io.gramme.node.replication.find.IndexStatus;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.IndexSpec.Extractor;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code /v1/indexes}: creates and drops secondary indexes, and reports their progress. */
public final class IndexRoutes {
    public static final String PATH = "/v1/indexes/";

    private static final int MAX_DOCUMENT_BYTES = 16 << 10;
    /** How long a status waits for an owner before it lists that owner as pending. */
    private static final int STATUS_MILLIS = 1_000;

    private static final String COUNTER_WARNING =
            "in a merge bucket, a find by a counter, or by a position in a patched"
                    + " array, can miss a row until the replicas have converged, because no replica may hold that value yet";
    private static final String OBJECTS_ONLY_WARNING = "this index was created below feature level 6, so a field inside"
            + " an array matches nothing; to change that, drop the index and create it again at level 6";
    private static final String COMPOUND_WARNING = "in a merge bucket, a find by several fields can miss a row until"
            + " the replicas have converged, unless every patch sets all indexed fields together";

    private final DataServices services;
    private final ShardIndexes indexes;
    private final Finds finds;

    public IndexRoutes(DataServices services, ShardIndexes indexes, Finds finds) {
        this.services = services;
        this.indexes = indexes;
        this.finds = finds;
    }

    static Problem noSuchIndex(ShardIndexes indexes, byte[] bucket, String name) {
        Set<String> names = indexes.of(bucket).keySet();
        return Problem.of(
                404,
                "no-such-index",
                "the bucket " + new String(bucket, StandardCharsets.UTF_8) + " has no index named " + name + "; "
                        + (names.isEmpty() ? "it has no indexes" : "its indexes are " + String.join(", ", names)));
    }

    void handle(HttpExchange exchange) {
        KvPath path = KvPath.parse(exchange.path(), PATH);
        exchange.setRoute(PATH + (path instanceof KvPath.OfKey ? "{bucket}/{name}" : "{bucket}"), "index");
        boolean isRead = exchange.isHead() || exchange.method().name().equals("GET");
        Problem unknownParameter = exchange.parameters(Set.of()).problem();
        if (path instanceof KvPath.Invalid invalid) {
            exchange.problem(invalid.problem());
        } else if (unknownParameter != null) {
            exchange.problem(unknownParameter);
        } else if (path instanceof KvPath.OfKey named) {
            byte[] bucket = named.key().bucket();
            if (AccessControl.permits(exchange, isRead ? Permission.READ : Permission.ADMIN, bucket)) {
                handleIndex(exchange, bucket, new String(named.key().name(), StandardCharsets.UTF_8));
            }
        } else if (!isRead) {
            exchange.methodNotAllowed("GET, HEAD", "; to create or drop an index, add its name to the path");
        } else if (path instanceof KvPath.OfBucket all
                && AccessControl.permits(exchange, Permission.READ, all.bucket())) {
            list(exchange, all.bucket());
        }
    }

    private void list(HttpExchange exchange, byte[] bucket) {
        ScatterGather.<Map.Entry<String, IndexSpec>, ObjectNode>queryEach(
                indexes.of(bucket).entrySet(),
                (index, onStatus) -> status(index.getKey(), index.getValue(), List.of(), onStatus),
                exchange.withErrorResponse(statuses -> {
                    ObjectNode json = Json.object();
                    json.putArray("indexes").addAll(statuses);
                    exchange.json(200, json);
                }));
    }

    private void handleIndex(HttpExchange exchange, byte[] bucket, String name) {
        IndexName index;
        try {
            index = new IndexName(bucket, name);
        } catch (IllegalArgumentException e) {
            exchange.problem(Problem.invalidParameter(String.valueOf(e.getMessage())));
            return;
        }
        switch (exchange.method().name()) {
            case "GET", "HEAD" -> get(exchange, index);
            case "PUT" -> exchange.readBody(MAX_DOCUMENT_BYTES, body -> create(exchange, index, body));
            case "DELETE" ->
                indexes.drop(
                        bucket,
                        name,
                        exchange.deadline(),
                        exchange.withErrorResponse(result -> onDropped(exchange, index, result)));
            default -> exchange.methodNotAllowed("GET, HEAD, PUT, DELETE");
        }
    }

    private void get(HttpExchange exchange, IndexName index) {
        IndexSpec spec = indexes.get(index.bucket(), index.name());
        if (spec == null) {
            exchange.problem(noSuchIndex(indexes, index.bucket(), index.name()));
        } else {
            status(index.name(), spec, List.of(), exchange.withErrorResponse(json -> exchange.json(200, json)));
        }
    }

    private void create(HttpExchange exchange, IndexName index, byte[] body) {
        if (services.buckets().policy(index.bucket()).isDropped()) {
            exchange.problem(Problem.of(BucketRefusals.dropped()));
            return;
        }
        JsonNode json = Json.parse(body);
        if (json == null || !json.isObject()) {
            exchange.problem(Json.notAnObject(body));
            return;
        }
        IndexSpec spec;
        try {
            spec = parseDefinition(index.bucket(), json);
        } catch (IllegalArgumentException e) {
            exchange.problem(Problem.invalidParameter(String.valueOf(e.getMessage())));
            return;
        }
        List<byte[]> tokenBuckets = exchange.grant().buckets();
        indexes.create(index.name(), spec, tokenBuckets, exchange.deadline(), exchange.withErrorResponse(result -> {
            if (result instanceof ShardIndexes.Saved saved) {
                IndexSpec defined = Objects.requireNonNull(saved.spec());
                status(index.name(), defined, saved.pending(), exchange.withErrorResponse(status -> {
                    addWarnings(status.putArray("warnings"), defined, saved.pending());
                    exchange.json(saved.changed() ? 201 : 200, status);
                }));
            } else {
                exchange.problem(problem(exchange, index, result));
            }
        }));
    }

    private static IndexSpec parseDefinition(byte[] bucket, JsonNode json) {
        List<String> fields = new ArrayList<>();
        json.path("fields").forEach(field -> fields.add(field.textValue()));
        JsonNode ignoreCase = json.path("ignoreCase");
        JsonNode entersArrays = json.path("entersArrays");
        if (json.size() != 1 + (ignoreCase.isBoolean() ? 1 : 0) + (entersArrays.isBoolean() ? 1 : 0)
                || !json.path("fields").isArray()
                || fields.contains(null)) {
            throw new IllegalArgumentException("the body must have the member fields, with an array of strings, and may"
                    + " have ignoreCase, with true or false, as in {\"fields\":[\"/city\"],\"ignoreCase\":true}");
        } else if (!entersArrays.asBoolean(true)) {
            if (ignoreCase.booleanValue()) {
                throw new IllegalArgumentException("an index that ignores letter case always enters arrays");
            }
            return new IndexSpec(bucket, fields, Extractor.OBJECTS_ONLY);
        }
        return new IndexSpec(bucket, fields, ignoreCase.booleanValue() ? Extractor.IGNORE_CASE : Extractor.STANDARD);
    }

    private void addWarnings(ArrayNode warnings, IndexSpec spec, List<String> withoutDefinition) {
        if (!withoutDefinition.isEmpty()) {
            warnings.add("not yet applied on " + String.join(", ", withoutDefinition)
                    + " (unreachable); finds through such a node fail until it reconnects and has built the index");
        }
        if (!spec.entersArrays() && spec.fields().stream().anyMatch(field -> field.lastIndexOf('/') > 0)) {
            warnings.add(OBJECTS_ONLY_WARNING);
        }
        if (services.buckets().settings(spec.bucket()).siblings() == BucketSettings.Siblings.MERGE) {
            warnings.add(COUNTER_WARNING);
            if (spec.fields().size() > 1) {
                warnings.add(COMPOUND_WARNING);
            }
        }
    }

    private void onDropped(HttpExchange exchange, IndexName index, EditResult result) {
        if (result instanceof ShardIndexes.Saved saved) {
            ObjectNode json = Json.object();
            saved.pending().forEach(json.putArray("pendingNodes")::add);
            exchange.json(200, json);
        } else {
            exchange.problem(problem(exchange, index, result));
        }
    }

    private Problem problem(HttpExchange exchange, IndexName index, EditResult result) {
        if (result instanceof ShardIndexes.Late) {
            return Problem.late(exchange.deadline());
        } else if (result instanceof ShardIndexes.NeedsUpgrade needsUpgrade) {
            return Problem.of(409, "older-members", needsUpgrade.reason());
        } else if (result instanceof ShardIndexes.Refused refused) {
            return Problem.of(409, "conflict", refused.reason()).withCode("index-definition");
        } else if (result instanceof ShardIndexes.Protected) {
            return BucketRoutes.protectedAgainst("the drop of an index");
        } else if (result instanceof ShardIndexes.NoSuchIndex) {
            return noSuchIndex(indexes, index.bucket(), index.name());
        }
        return Problem.metadataNotSaved();
    }

    /** @param withoutDefinition nodes that have not acknowledged the definition, including those of other regions */
    private void status(String name, IndexSpec spec, List<String> withoutDefinition, Consumer<ObjectNode> onStatus) {
        finds.status(spec, STATUS_MILLIS, polled -> {
            IndexStatus status = orUnbuilt(polled);
            ObjectNode json = Json.object();
            Json.putBytes(json, "bucket", spec.bucket());
            json.put("name", name);
            spec.fields().forEach(json.putArray("fields")::add);
            json.put("ignoreCase", spec.ignoresCase())
                    .put("entersArrays", spec.entersArrays())
                    .put("state", status.isReady() ? "ready" : "building")
                    .put("overflow", status.hasOverflowed())
                    .put("readyPartitions", status.readyPartitions())
                    .put("partitions", status.partitions());
            String obstacle = finds.buildObstacle(spec);
            if (obstacle == null) {
                Json.putPace(json, finds.buildProgress(spec));
            } else {
                json.put(
                        "paused",
                        "the build waits on " + services.views().current().selfName() + ": " + obstacle);
            }
            Set<String> pending = new TreeSet<>(withoutDefinition);
            pending.addAll(status.pendingNodes());
            pending.forEach(json.putArray("pendingNodes")::add);
            onStatus.accept(json);
        });
    }

    /** A node can receive a definition before the ring that raised the feature level. */
    private IndexStatus orUnbuilt(@Nullable IndexStatus status) {
        Ring ring = services.views().current().ring();
        return status != null
                ? status
                : new IndexStatus(
                        0, ring == null ? 1 : ring.shape().partitions().count(), List.of(), false);
    }
}
