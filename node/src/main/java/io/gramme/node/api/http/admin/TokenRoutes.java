package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.common.text.Units;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.api.http.exchange.VerbatimJson;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.config.GrammeConfig.Token;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.access.AccessTokenEditor;
import io.gramme.node.cluster.access.AccessTokenEditor.AccessTokenCreator;
import io.gramme.node.cluster.access.AccessTokenEditor.Applied;
import io.gramme.node.cluster.access.AccessTokenEditor.EditResult;
import io.gramme.node.cluster.access.AccessTokenEditor.ListedToken;
import io.gramme.node.cluster.access.AccessTokenEditor.Merged;
import io.gramme.node.cluster.access.AccessTokenEditor.Refused;
import io.gramme.node.cluster.access.AccessTokenHash;
import io.gramme.node.cluster.access.AccessTokenSpec;
import io.gramme.node.cluster.access.AccessTokenTable.AccessTokenStatus;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/** {@code /v1/admin/tokens}: creates, lists and revokes access tokens at run time, and restores them. */
public final class TokenRoutes implements AdminRoutes {
    private static final String TOKENS = "/v1/admin/tokens";
    /** Makes tokens recognizable to people and to secret scanners. */
    private static final String PREFIX = "gt_";

    private static final int SECRET_LONGS = 4;
    /** Fits the largest export. */
    private static final int MAX_EXPORT_BYTES = 16 << 20;

    private final AccessTokenEditor tokens;
    private final Randomness secureRandom;
    private final ClusterViews views;

    /** @param secureRandom a cryptographically secure source of randomness */
    public TokenRoutes(AccessTokenEditor tokens, Randomness secureRandom, ClusterViews views) {
        this.views = views;
        this.tokens = tokens;
        this.secureRandom = secureRandom;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", TOKENS, this::list);
        routes.on(
                "POST",
                TOKENS,
                exchange -> OperatorRoutes.withBody(exchange, json -> {
                    try {
                        create(exchange, CreateTokenRequest.parse(json));
                    } catch (IllegalArgumentException e) {
                        exchange.problem(Problem.invalidParameter(String.valueOf(e.getMessage())));
                    }
                }));
        routes.on("DELETE", TOKENS + "/", this::revoke);
        routes.on("POST", BackupRoutes.PATH + "/tokens", exchange -> {
            if (BackupRoutes.isSupported(exchange, views)) {
                exchange.readBody(MAX_EXPORT_BYTES, body -> merge(exchange, body));
            }
        });
    }

    private void merge(HttpExchange exchange, byte[] body) {
        try {
            byte[] encoded = VerbatimJson.string(VerbatimJson.object(body).path("encoded"));
            byte[] exported =
                    encoded == null ? new byte[0] : Base64.getDecoder().decode(encoded);
            tokens.merge(exported, caller(exchange), exchange.withErrorResponse(result -> {
                if (result instanceof Merged merged) {
                    exchange.json(200, putPropagation(describe(merged), merged.applied()));
                } else {
                    exchange.problem(problem(exchange, result));
                }
            }));
        } catch (IllegalArgumentException | VerbatimJson.MalformedException e) {
            exchange.problem(Problem.invalidParameter(
                    "the body must be the unchanged value of tokens from GET /v1/admin/backup/source"));
        }
    }

    private static AccessTokenCreator caller(HttpExchange exchange) {
        return new AccessTokenCreator(
                exchange.callerName(), () -> exchange.caller().isValid(), exchange.deadline());
    }

    private void list(HttpExchange exchange) {
        ArrayNode entries = Json.array();
        for (ListedToken token : tokens.list()) {
            ObjectNode json = entries.addObject();
            describe(json, token.spec(), token.expiresMillis());
            if (token.createdMillis() > 0) {
                json.put("created", formatTime(token.createdMillis())).put("createdBy", token.createdBy());
            }
            json.put("from", token.configured() ? "configuration" : "cluster");
            json.put("state", state(token.status()));
            if (token.configured() && exchange.caller().grant().allows(Permission.ADMIN, null)) {
                json.put("fingerprint", token.hash().fingerprint());
            }
            if (token.lastUsedMillis() > 0) {
                json.put("lastUsed", formatTime(token.lastUsedMillis()));
            }
        }
        ObjectNode json = Json.object();
        json.set("tokens", entries);
        exchange.json(200, json);
    }

    private static String state(AccessTokenStatus status) {
        return switch (status) {
            case VALID -> "active";
            case REPLACED -> "replaced";
            case EXPIRED -> "expired";
            case REVOKED -> "revoked";
            case UNKNOWN, NOT_YET_KNOWN -> "unknown";
        };
    }

    private static String formatTime(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    private static ObjectNode describe(Merged merged) {
        ObjectNode json = Json.object();
        addNames(json.putArray("added"), merged.merge().added());
        addNames(json.putArray("revoked"), merged.merge().revoked());
        ArrayNode skipped = json.putArray("skipped");
        merged.merge()
                .skipped()
                .forEach((name, reason) -> skipped.addObject().put("name", name).put("reason", reason));
        return json;
    }

    private static void describe(ObjectNode json, AccessTokenSpec spec, long expiresMillis) {
        json.put("name", spec.name());
        ArrayNode allow = json.putArray("allow");
        spec.sortedPermissions().stream().map(Permission::text).forEach(allow::add);
        ArrayNode buckets = json.putArray("buckets");
        spec.buckets().forEach(buckets::add);
        if (spec.requestsPerSecond() > 0) {
            json.put("requests", spec.requestsPerSecond() + "/s");
        }
        if (spec.bytesPerSecond() > 0) {
            json.put("bytes", Units.formatSize(spec.bytesPerSecond()) + "/s");
        }
        if (spec.chargesWork()) {
            json.put("chargeWork", true);
        }
        if (expiresMillis > 0) {
            json.put("expires", formatTime(expiresMillis));
        }
    }

    private void create(HttpExchange exchange, CreateTokenRequest request) {
        // An older release would drop the permission, or reject the whole list of tokens.
        if (request.spec().permissions().contains(Permission.BACKUP) && !BackupRoutes.isSupported(exchange, views)) {
            return;
        }
        Ring ring = views.current().ring();
        if (request.spec().chargesWork() && (ring == null || !ring.level().allows(FeatureLevel.TENANTS))) {
            exchange.problem(Problem.of(
                    409,
                    "older-members",
                    "chargeWork needs feature level " + FeatureLevel.TENANTS
                            + "; upgrade all nodes, then run gramme cluster upgrade"));
            return;
        }
        String token = generateToken();
        tokens.create(
                AccessTokenHash.of(token),
                request.spec(),
                request.lifetimeMillis(),
                caller(exchange),
                exchange.withErrorResponse(result -> {
                    if (result instanceof Applied applied) {
                        ObjectNode json = Json.object().put("token", token);
                        describe(json, request.spec(), applied.expiresMillis());
                        ArrayNode notes = putPropagation(json, applied).withArray("notes");
                        Token.patternWarnings(
                                        request.spec().name(), request.spec().buckets())
                                .forEach(notes::add);
                        exchange.json(201, json);
                    } else {
                        exchange.problem(problem(exchange, result));
                    }
                }));
    }

    private String generateToken() {
        ByteBuffer bytes = ByteBuffer.allocate(SECRET_LONGS * Long.BYTES);
        for (int i = 0; i < SECRET_LONGS; i++) {
            bytes.putLong(secureRandom.nextLong());
        }
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    private void revoke(HttpExchange exchange) {
        Query query = exchange.parameters(Set.of("force"));
        boolean force = query.flag("force");
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        String name = exchange.path().substring(TOKENS.length() + 1);
        tokens.revoke(name, force, exchange.deadline(), exchange.withErrorResponse(result -> {
            if (result instanceof Applied applied) {
                exchange.json(200, putPropagation(Json.object().put("revoked", name), applied));
            } else {
                exchange.problem(problem(exchange, result));
            }
        }));
    }

    /** Adds the nodes that have not applied the change yet, and those that cannot until they are upgraded. */
    private static ObjectNode putPropagation(ObjectNode json, Applied applied) {
        addNames(json.putArray("pendingNodes"), applied.replication().pending());
        addNames(json.putArray("olderNodes"), applied.replication().unsupported());
        ArrayNode notes = json.putArray("notes");
        if (applied.firstToken()) {
            notes.add("this is the first token: every request now needs one, including those of connected clients");
        }
        return json;
    }

    private static void addNames(ArrayNode array, List<String> names) {
        names.forEach(array::add);
    }

    private static Problem problem(HttpExchange exchange, EditResult result) {
        Refused refused = (Refused) result;
        return switch (refused.reason()) {
            case CONFLICT -> Problem.of(409, "conflict", refused.message());
            case NO_ADMIN_LEFT -> Problem.of(409, "no-admin-left", refused.message());
            case NO_MAJORITY -> Problem.of(503, "node-unreachable", refused.message());
            case DISK_FULL -> Problem.of(507, "disk-full", refused.message());
            case NOT_SAVED -> Problem.of(507, "disk-full", refused.message()).withUnknownOutcome();
            case LATE -> Problem.late(exchange.deadline());
            case UNKNOWN -> Problem.of(404, "no-such-token", refused.message());
        };
    }
}
