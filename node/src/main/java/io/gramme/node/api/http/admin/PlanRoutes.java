package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Etags;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.node.cluster.topology.PlanView;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.PlanCost;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/admin/plan}: stages, shows and commits ring changes. Also serves the ring changes that need no plan:
 * recovery after a lost majority, and enabling strong keys.
 */
public final class PlanRoutes implements AdminRoutes {
    private static final String PLAN = "/v1/admin/plan";
    private static final Set<String> NOT_FOUND_REASONS = Set.of("unknown-node", "unknown-region");
    private static final int MAX_DOCUMENT_BYTES = 64 * 1024;

    private final PlanService plans;
    private final QuotaForecast quotas;
    private final ClusterViews views;

    /** @param views the control loop's cluster views */
    public PlanRoutes(PlanService plans, QuotaForecast quotas, ClusterViews views) {
        this.plans = plans;
        this.quotas = quotas;
        this.views = views;
    }

    @Override
    public void addTo(RouteTable routes) {
        addStageRoute(routes, "join", json -> {
            String node = text(json, "node");
            return node == null ? null : new PlanEdit.Join(node);
        });
        addStageRoute(routes, "leave", json -> {
            String node = text(json, "node");
            return node == null ? null : new PlanEdit.Leave(node);
        });
        addStageRoute(routes, "replace", json -> {
            String node = text(json, "node");
            String replacement = text(json, "by");
            return node == null || replacement == null ? null : new PlanEdit.Replace(node, replacement);
        });
        addStageRoute(routes, "weight", json -> {
            String node = text(json, "node");
            double weight = json.path("weight").asDouble(0);
            return node == null || weight <= 0 ? null : new PlanEdit.SetWeight(node, (int) Math.round(weight * 100));
        });
        addStageRoute(routes, "zone", json -> {
            String node = text(json, "node");
            String zone = text(json, "zone");
            return node == null || zone == null ? null : new PlanEdit.SetZone(node, zone);
        });
        addRegionStageRoute(routes, "add", RegionEdits::add);
        addRegionStageRoute(routes, "set", RegionEdits::parseSet);
        addRegionStageRoute(routes, "remove", (json, regions) -> RegionEdits.parseRemove(json));
        routes.on("GET", PLAN, exchange -> plans.show(result -> respond(exchange, result)));
        routes.on("DELETE", PLAN, this::delete);
        routes.on("POST", PLAN + "/commit", this::commit);
        routes.on("POST", "/v1/admin/recover", this::recover);
        routes.on("POST", "/v1/admin/cluster/strong", this::enableStrongKeys);
    }

    private static @Nullable String text(JsonNode json, String name) {
        JsonNode value = json.path(name);
        return value.isTextual() && !value.asText().isEmpty() ? value.asText() : null;
    }

    private void addStageRoute(RouteTable routes, String kind, Function<JsonNode, @Nullable PlanEdit> reader) {
        routes.on(
                "POST",
                PLAN + "/" + kind,
                exchange -> withBody(exchange, json -> {
                    PlanEdit edit = reader.apply(json);
                    if (edit == null) {
                        exchange.problem(
                                Problem.invalidParameter(
                                        "the body of plan/" + kind + " has a missing or invalid field; expected:"
                                                + " join, leave {node}; replace {node, by}; weight {node, weight}; zone {node, zone}"));
                    } else {
                        plans.stage(edit, exchange.deadline(), result -> respond(exchange, result));
                    }
                    return null;
                }));
    }

    private void addRegionStageRoute(
            RouteTable routes, String kind, BiFunction<JsonNode, Regions, List<PlanEdit>> reader) {
        routes.on(
                "POST",
                PLAN + "/region/" + kind,
                exchange -> withBody(exchange, json -> {
                    Ring ring = views.current().ring();
                    if (ring == null) {
                        exchange.problem(problem(new PlanResult.Refused("no-ring", "this node has no ring yet")));
                    } else {
                        stageAll(exchange, () -> reader.apply(json, ring.regions()));
                    }
                    return null;
                }));
    }

    private void stageAll(HttpExchange exchange, Supplier<List<PlanEdit>> reader) {
        List<PlanEdit> edits;
        try {
            edits = reader.get();
        } catch (IllegalArgumentException e) {
            exchange.problem(Problem.invalidParameter(String.valueOf(e.getMessage())));
            return;
        }
        plans.stage(edits, exchange.deadline(), result -> respond(exchange, result));
    }

    private static void withBody(HttpExchange exchange, Function<JsonNode, @Nullable Void> handler) {
        exchange.readBody(MAX_DOCUMENT_BYTES, body -> {
            JsonNode json = Json.parse(body);
            if (json == null || !json.isObject()) {
                exchange.problem(Json.notAnObject(body));
            } else {
                handler.apply(json);
            }
        });
    }

    private void delete(HttpExchange exchange) {
        Query query = exchange.parameters(Set.of("cancel"));
        boolean cancel = query.flag("cancel");
        if (query.problem() != null) {
            exchange.problem(query.problem());
        } else if (cancel) {
            plans.cancelMoves(exchange.deadline(), result -> respond(exchange, result));
        } else {
            plans.clear();
            exchange.empty(204);
        }
    }

    private void commit(HttpExchange exchange) {
        Query query = exchange.parameters(Set.of("allowFewer"));
        boolean allowFewer = query.flag("allowFewer");
        String ifMatch = exchange.header(HttpHeaders.IF_MATCH);
        List<String> tags = ifMatch == null ? List.of() : Etags.versions(ifMatch);
        if (query.problem() != null) {
            exchange.problem(query.problem());
        } else if (tags.size() != 1) {
            exchange.problem(Problem.of(
                    428, "context-required", "a commit must identify its plan: send If-Match with the plan's ETag"));
        } else {
            exchange.observer().onDetails(String.join(", ", plans.edits()));
            plans.commit(tags.get(0), allowFewer, exchange.deadline(), result -> respond(exchange, result));
        }
    }

    private void recover(HttpExchange exchange) {
        withBody(exchange, json -> {
            if (json.has("lostRegion")) {
                recoverWithoutRegion(exchange, json);
                return null;
            }
            List<String> lost = new ArrayList<>();
            json.path("lost").forEach(name -> lost.add(name.asText()));
            // A misspelt list must not be taken for a recovery without lost members.
            boolean wellFormed = json.isEmpty() || json.path("lost").isArray();
            if (lost.isEmpty() && !(wellFormed && (hasStrongKeys() || plans.hasConflictingRings()))) {
                exchange.problem(
                        Problem.invalidParameter("the body must list the lost nodes: {\"lost\": [\"n1\", ...]}"));
            } else {
                plans.recover(lost, exchange.deadline(), result -> respondToRecovery(exchange, result));
            }
            return null;
        });
    }

    private void recoverWithoutRegion(HttpExchange exchange, JsonNode json) {
        String region = text(json, "lostRegion");
        if (region == null || json.size() > 1) {
            exchange.problem(
                    Problem.invalidParameter("to drop a lost region, the body must be {\"lostRegion\": \"NAME\"}"));
            return;
        }
        try {
            region = Region.parseName(region);
        } catch (IllegalArgumentException e) {
            exchange.problem(Problem.invalidParameter(String.valueOf(e.getMessage())));
            return;
        }
        plans.recoverWithoutRegion(region, exchange.deadline(), result -> respondToRecovery(exchange, result));
    }

    private boolean hasStrongKeys() {
        Ring ring = views.current().ring();
        return ring != null && ring.hasStrongKeys();
    }

    private void respondToRecovery(HttpExchange exchange, PlanResult result) {
        if (result instanceof PlanResult.Decided decided && hasStrongKeys()) {
            ObjectNode json = decidedDocument(exchange, decided);
            decided.strongHistoryAtRisk().forEach(json.putArray("strongHistoryAtRisk")::add);
            exchange.json(200, json);
        } else {
            respond(exchange, result);
        }
    }

    /** Sets the response's epoch, and returns its body. */
    private static ObjectNode decidedDocument(HttpExchange exchange, PlanResult.Decided decided) {
        exchange.setEpoch(decided.epoch());
        return Json.object().put("epoch", HttpExchange.formatEpoch(decided.epoch()));
    }

    private void enableStrongKeys(HttpExchange exchange) {
        plans.enableStrongKeys(exchange.deadline(), result -> {
            if (result instanceof PlanResult.Decided decided) {
                exchange.json(200, decidedDocument(exchange, decided).put("strongKeys", true));
            } else {
                respond(exchange, result);
            }
        });
    }

    private void respond(HttpExchange exchange, PlanResult result) {
        if (result instanceof PlanResult.Staged staged) {
            quotas.collect(staged.plan().cost(), exchange.withErrorResponse(warnings -> {
                exchange.setHeader(HttpHeaders.ETAG, '"' + staged.plan().etag() + '"');
                exchange.json(200, document(staged.plan().withWarnings(warnings)));
            }));
        } else if (result instanceof PlanResult.Decided decided) {
            exchange.json(200, decidedDocument(exchange, decided));
        } else if (result instanceof PlanResult.Failed failed) {
            exchange.onInternalError(failed.fault());
        } else {
            exchange.problem(problem(result));
        }
    }

    static Problem problem(PlanResult result) {
        if (result instanceof PlanResult.NothingStaged) {
            return Problem.of(404, "no-plan", "no plan is staged on this node");
        } else if (result instanceof PlanResult.EtagMismatch mismatch) {
            return Problem.of(
                    412,
                    "precondition-failed",
                    "a different plan is staged on this node, \"" + mismatch.etag() + "\": review it first");
        } else if (result instanceof PlanResult.Late late) {
            return Problem.late(late.deadline());
        } else if (result instanceof PlanResult.Superseded superseded) {
            return Problem.of(409, "conflict", superseded.text());
        } else if (result instanceof PlanResult.Unknown unknown) {
            // CLIs of release 0.3.0 and older recognise this problem by "deciders" in the detail.
            String detail = unknown.mayTakeEffect()
                    ? "no majority of the voters (deciders) responded in time; the change may still take effect"
                    : "no majority of the voters (deciders) responded; nothing was changed";
            return Problem.of(504, "quorum-timeout", detail).withCode("no-voter-majority");
        }
        PlanResult.Refused refused = (PlanResult.Refused) result;
        int status = NOT_FOUND_REASONS.contains(refused.reason()) ? 404 : 409;
        return Problem.of(status, refused.reason(), refused.text());
    }

    private static ObjectNode document(PlanView plan) {
        ObjectNode json = Json.object();
        json.put("etag", plan.etag());
        json.put("base", HttpExchange.formatEpoch(plan.base()));
        if (!plan.region().isEmpty()) {
            json.put("region", plan.region());
        }
        ArrayNode edits = json.putArray("edits");
        plan.edits().forEach(edits::add);
        json.put("moves", plan.cost().moves());
        json.put("bytes", plan.cost().bytes());
        json.put("diskBytes", plan.diskBytes());
        json.put("seconds", Math.round(plan.cost().seconds() * 10) / 10.0);
        json.put("needsAllowFewer", plan.needsAllowFewer());
        plan.unreplaced().forEach(name -> json.withArray("unreplaced").add(name));
        ArrayNode warnings = json.putArray("warnings");
        plan.warnings().forEach(warnings::add);
        ArrayNode nodes = json.putArray("nodes");
        for (PlanCost.Load load : plan.cost().loads()) {
            nodes.addObject()
                    .put("node", load.name())
                    .put("before", load.before())
                    .put("after", load.after())
                    .put("fairShare", Math.round(load.fairShare() * 10) / 10.0);
        }
        ArrayNode pairs = json.putArray("transfers");
        for (PlanCost.PairMoves pair : plan.cost().pairs()) {
            pairs.addObject()
                    .put("from", pair.from() == PlanCost.NO_SOURCE ? "-" : nodeName(plan, pair.from()))
                    .put("to", nodeName(plan, pair.to()))
                    .put("partitions", pair.partitions())
                    .put("bytes", pair.bytes());
        }
        return json;
    }

    /** The name after the plan, in which a member and its replacement of the same name have swapped names. */
    private static String nodeName(PlanView plan, int node) {
        for (PlanCost.Load load : plan.cost().loads()) {
            if (load.node() == node) {
                return load.name();
            }
        }
        return "#" + node;
    }
}
