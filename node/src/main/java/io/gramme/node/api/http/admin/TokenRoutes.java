package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.common.text.Units;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.access.AccessTokenEditor;
import io.gramme.node.cluster.access.AccessTokenEditor.AccessTokenCreator;
import io.gramme.node.cluster.access.AccessTokenEditor.Done;
import io.gramme.node.cluster.access.AccessTokenEditor.Edited;
import io.gramme.node.cluster.access.AccessTokenEditor.Listed;
import io.gramme.node.cluster.access.AccessTokenEditor.Refused;
import io.gramme.node.cluster.access.AccessTokenHash;
import io.gramme.node.cluster.access.AccessTokenSpec;
import io.gramme.node.cluster.access.AccessTokenTable.AccessTokenStatus;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/** {@code /v1/admin/tokens}: creates, lists and revokes access tokens at run time. */
public final class TokenRoutes implements AdminRoutes {
    private static final String ALL = "/v1/admin/tokens";
    /** Makes tokens recognizable to people and to secret scanners. */
    private static final String PREFIX = "gt_";

    private static final int SECRET_LONGS = 4;

    private final AccessTokenEditor tokens;
    private final Randomness secrets;

    /** @param secrets a cryptographically secure source of randomness */
    public TokenRoutes(AccessTokenEditor tokens, Randomness secrets) {
        this.tokens = tokens;
        this.secrets = secrets;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", ALL, this::list);
        routes.on(
                "POST",
                ALL,
                exchange -> OperatorRoutes.withBody(exchange, json -> {
                    try {
                        create(exchange, CreateTokenRequest.of(json));
                    } catch (IllegalArgumentException wrong) {
                        exchange.problem(Problem.invalidParameter(String.valueOf(wrong.getMessage())));
                    }
                }));
        routes.on("DELETE", ALL + "/", this::revoke);
    }

    private void list(HttpExchange exchange) {
        ArrayNode all = Json.array();
        for (Listed token : tokens.list()) {
            ObjectNode json = all.addObject();
            describe(json, token.spec(), token.expiresMillis());
            if (token.createdMillis() > 0) {
                json.put("created", time(token.createdMillis())).put("createdBy", token.createdBy());
            }
            json.put("from", token.configured() ? "configuration" : "cluster");
            json.put("state", state(token.status()));
            if (token.lastUsedMillis() > 0) {
                json.put("lastUsed", time(token.lastUsedMillis()));
            }
        }
        ObjectNode json = Json.object();
        json.set("tokens", all);
        exchange.json(200, json);
    }

    private static String state(AccessTokenStatus status) {
        return switch (status) {
            case GOOD -> "active";
            case REPLACED -> "replaced";
            case EXPIRED -> "expired";
            case REVOKED -> "revoked";
            case UNKNOWN, NOT_YET_KNOWN -> "unknown";
        };
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    private static void describe(ObjectNode json, AccessTokenSpec spec, long expiresMillis) {
        json.put("name", spec.name());
        ArrayNode allow = json.putArray("allow");
        spec.allowed().stream().map(Permission::text).forEach(allow::add);
        ArrayNode buckets = json.putArray("buckets");
        spec.buckets().forEach(buckets::add);
        if (spec.requests() > 0) {
            json.put("requests", spec.requests() + "/s");
        }
        if (spec.bytes() > 0) {
            json.put("bytes", Units.size(spec.bytes()) + "/s");
        }
        if (expiresMillis > 0) {
            json.put("expires", time(expiresMillis));
        }
    }

    private void create(HttpExchange exchange, CreateTokenRequest draft) {
        String token = secret();
        tokens.create(
                AccessTokenHash.of(token),
                draft.spec(),
                draft.lifetimeMillis(),
                new AccessTokenCreator(
                        exchange.callerName(), () -> exchange.caller().isValid()),
                exchange.safely(edited -> {
                    if (edited instanceof Done done) {
                        ObjectNode json = Json.object().put("token", token);
                        describe(json, draft.spec(), done.expiresMillis());
                        exchange.json(201, reach(json, done));
                    } else {
                        exchange.problem(problem(edited));
                    }
                }));
    }

    private String secret() {
        ByteBuffer bytes = ByteBuffer.allocate(SECRET_LONGS * Long.BYTES);
        for (int i = 0; i < SECRET_LONGS; i++) {
            bytes.putLong(secrets.nextLong());
        }
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    private void revoke(HttpExchange exchange) {
        Query query = new Query(exchange.query(), Set.of("force"));
        boolean force = query.flag("force");
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        String name = exchange.path().substring(ALL.length() + 1);
        tokens.revoke(name, force, exchange.safely(edited -> {
            if (edited instanceof Done done) {
                exchange.json(200, reach(Json.object().put("revoked", name), done));
            } else {
                exchange.problem(problem(edited));
            }
        }));
    }

    /** Adds the nodes that have not applied the change yet, and those that cannot until they are upgraded. */
    private static ObjectNode reach(ObjectNode json, Done done) {
        names(json.putArray("pendingNodes"), done.reach().pending());
        names(json.putArray("olderNodes"), done.reach().older());
        ArrayNode notes = json.putArray("notes");
        if (done.first()) {
            notes.add("this is the first token: every request now needs one, including those of connected clients");
        }
        if (done.reach().waiting()) {
            notes.add(
                    "this node's disk is full: other nodes receive the change once space is available; if it is urgent,"
                            + " send the request to another node");
        }
        return json;
    }

    private static void names(ArrayNode array, List<String> names) {
        names.forEach(array::add);
    }

    private static Problem problem(Edited edited) {
        Refused refused = (Refused) edited;
        return switch (refused.reason()) {
            case CONFLICT -> Problem.of(409, "conflict", refused.text());
            case NO_ADMIN_LEFT -> Problem.of(409, "no-admin-left", refused.text());
            case NO_MAJORITY -> Problem.of(503, "node-unreachable", refused.text());
            case NO_ROOM -> Problem.of(507, "disk-full", refused.text());
            case UNKNOWN -> Problem.of(404, "no-such-token", refused.text());
        };
    }
}
