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
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.buckets.BucketEditor.EditResult;
import io.gramme.node.cluster.buckets.BucketPolicy;
import io.gramme.node.cluster.buckets.BucketSetting;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import io.vertx.core.http.HttpHeaders;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** {@code /v1/buckets}: reads and changes bucket settings. A bucket does not need settings to exist. */
public final class BucketRoutes {
    public static final String PATH = "/v1/buckets";

    /** Lists the nodes that have not received a change yet; omitted if there are none. */
    private static final CharSequence PENDING_NODES = HttpHeaders.createOptimized("Gramme-Pending-Nodes");

    private static final int MAX_DOCUMENT_BYTES = 16 << 10;

    private final DataServices services;
    private final BucketEditor editor;

    public BucketRoutes(DataServices services, BucketEditor editor) {
        this.services = services;
        this.editor = editor;
    }

    void handle(HttpExchange exchange) {
        exchange.setRoute(PATH, "bucket");
        String path = exchange.path();
        if (path.length() <= PATH.length() + 1) {
            if (exchange.method().name().equals("GET") || exchange.isHead()) {
                list(exchange);
            } else {
                exchange.methodNotAllowed("GET, HEAD");
            }
            return;
        }
        KvPath parsed = KvPath.parse(path, PATH + "/");
        if (parsed instanceof KvPath.OfBucket bucketPath) {
            boolean isRead = exchange.isHead() || exchange.method().name().equals("GET");
            if (AccessControl.permits(exchange, isRead ? Permission.READ : Permission.ADMIN, bucketPath.bucket())) {
                handleBucket(exchange, bucketPath.bucket());
            }
        } else if (parsed instanceof KvPath.Invalid invalid) {
            exchange.problem(invalid.problem());
        } else {
            exchange.problem(Problem.of(404, "no-such-route", "settings belong to buckets, not to keys"));
        }
    }

    private void handleBucket(HttpExchange exchange, byte[] bucket) {
        switch (exchange.method().name()) {
            case "GET", "HEAD" ->
                exchange.json(200, document(bucket, services.buckets().settings(bucket)));
            case "PUT" -> change(exchange, bucket, false);
            case "PATCH" -> change(exchange, bucket, true);
            case "DELETE" ->
                editor.reset(
                        bucket,
                        exchange.deadline(),
                        exchange.withErrorResponse(result -> respondDeleted(exchange, result)));
            default -> exchange.methodNotAllowed("GET, HEAD, PUT, PATCH, DELETE");
        }
    }

    private void list(HttpExchange exchange) {
        ObjectNode json = Json.object();
        ArrayNode buckets = json.putArray("buckets");
        editor.list().stream()
                .filter(entry -> exchange.grant().allows(Permission.READ, entry.bucket()))
                .forEach(entry -> buckets.add(document(entry.bucket(), entry.settings())));
        exchange.json(200, json);
    }

    /** @param patch whether settings that the body omits keep their values */
    private void change(HttpExchange exchange, byte[] bucket, boolean patch) {
        exchange.readBody(MAX_DOCUMENT_BYTES, body -> {
            JsonNode json = Json.parse(body);
            if (json == null || !json.isObject()) {
                exchange.problem(Json.notAnObject(body));
                return;
            }
            Ring ring = services.views().current().ring();
            if (ring == null) {
                exchange.problem(Problem.noRing());
                return;
            }
            if (json.has("n") && json.path("n").asInt() != ring.shape().replicas()) {
                exchange.problem(Problem.invalidParameter("n is the same for all buckets: it is "
                        + ring.shape().replicas() + ", not " + json.path("n") + "; gramme plan region set changes it"));
                return;
            }
            edit(exchange, bucket, patch, (ObjectNode) json, ring);
        });
    }

    private void edit(HttpExchange exchange, byte[] bucket, boolean patch, ObjectNode json, Ring ring) {
        Map<BucketPolicy.Setting, Long> policy;
        try {
            policy = BucketPolicyJson.extract(json);
        } catch (IllegalArgumentException e) {
            exchange.problem(Problem.invalidParameter(String.valueOf(e.getMessage())));
            return;
        }
        int replicas = ring.regions().maxReplicas();
        BucketSettingsJson document = BucketSettingsJson.apply(BucketSettings.NONE, json, replicas);
        if (document.problem() != null) {
            exchange.problem(Problem.invalidParameter(document.problem()));
            return;
        }
        boolean mayChangePolicy = exchange.grant().allows(Permission.ADMIN, null);
        if (!patch || !mayChangePolicy || !ring.level().allows(FeatureLevel.TENANTS)) {
            // Programs send back the document that they have read.
            BucketPolicy current = services.buckets().policy(bucket);
            policy.entrySet().removeIf(entry -> entry.getKey().valueIn(current) == entry.getValue());
        }
        if (!policy.isEmpty() && !mayChangePolicy) {
            exchange.problem(Problem.of(
                    403,
                    "forbidden",
                    "only a token that administers the whole cluster may change "
                            + Collections.min(policy.keySet()).text()));
            return;
        }
        Set<BucketSetting> explicit = BucketSetting.matching(setting -> !patch || json.has(setting.text()));
        UnaryOperator<BucketSettings> change = before ->
                patch ? BucketSettingsJson.apply(before, json, replicas).settings() : document.settings();
        new SiblingConsent(services, exchange, bucket, refusal -> {
                    BucketEditor.Edit edit = new BucketEditor.Edit(explicit, change, policy, refusal == null);
                    submit(exchange, bucket, edit, refusal);
                })
                .decide(document.settings().siblings(), ring);
    }

    /** @param refusal the response if the edit turns out to need a consent that it lacks */
    private void submit(HttpExchange exchange, byte[] bucket, BucketEditor.Edit edit, @Nullable Problem refusal) {
        editor.edit(bucket, edit, exchange.deadline(), exchange.withErrorResponse(result -> {
            if (refusal != null && result instanceof BucketEditor.NeedsConsent) {
                exchange.problem(refusal);
            } else {
                respondChanged(exchange, bucket, result);
            }
        }));
    }

    private void respondChanged(HttpExchange exchange, byte[] bucket, EditResult result) {
        if (result instanceof BucketEditor.Saved saved) {
            ObjectNode json = document(bucket, saved.settings());
            ArrayNode pending = json.putArray("pendingNodes");
            saved.pending().forEach(pending::add);
            putPendingNodes(exchange, saved);
            exchange.json(saved.created() ? 201 : 200, json);
        } else {
            exchange.problem(problem(exchange, result));
        }
    }

    private void respondDeleted(HttpExchange exchange, EditResult result) {
        if (result instanceof BucketEditor.Saved saved) {
            putPendingNodes(exchange, saved);
            exchange.empty(204);
        } else {
            exchange.problem(problem(exchange, result));
        }
    }

    private static Problem problem(HttpExchange exchange, EditResult result) {
        if (result instanceof BucketEditor.Late) {
            return Problem.late(exchange.deadline());
        } else if (result instanceof BucketEditor.Dropped) {
            return Problem.of(BucketRefusals.dropped());
        } else if (result instanceof BucketEditor.Protected refused) {
            return protectedAgainst(refused.change());
        } else if (result instanceof BucketEditor.NeedsUpgrade needsUpgrade) {
            return Problem.of(409, "older-members", needsUpgrade.reason());
        }
        return result instanceof BucketEditor.Refused refused
                ? Problem.of(409, "conflict", refused.reason()).withCode("bucket-settings")
                : Problem.metadataNotSaved();
    }

    static Problem protectedAgainst(String change) {
        return Problem.of(
                403,
                "bucket-protected",
                "the bucket is protected against " + change + "; the cluster's administrator can set protected=false");
    }

    private static void putPendingNodes(HttpExchange exchange, BucketEditor.Saved saved) {
        if (!saved.pending().isEmpty()) {
            exchange.setHeader(PENDING_NODES, String.join(", ", saved.pending()));
        }
    }

    private ObjectNode document(byte[] bucket, BucketSettings settings) {
        ObjectNode json = Json.object();
        Json.putBytes(json, "bucket", bucket);
        BucketSettingsJson.write(json, settings);
        Ring ring = services.views().current().ring();
        if (ring != null) {
            json.put("n", ring.shape().replicas());
        }
        if (ring == null || !ring.level().allows(FeatureLevel.TENANTS)) {
            // A program may send this document to an older node, which refuses unknown members.
            Arrays.stream(BucketPolicy.Setting.values())
                    .map(BucketPolicy.Setting::text)
                    .filter(name -> json.path(name).isNull())
                    .forEach(json::remove);
        }
        return json;
    }
}
