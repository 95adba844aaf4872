package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.cluster.membership.SupportedLevels.NodeLevel;
import io.gramme.node.cluster.topology.FeatureLevelService;
import io.gramme.node.cluster.topology.FeatureLevelService.FeatureLevelStatus;
import io.gramme.node.cluster.topology.PlanResult;
import org.jspecify.annotations.Nullable;

/** {@code /v1/admin/upgrade}: reports the feature level and the nodes that hold it back, and raises it. */
public final class UpgradeRoutes implements AdminRoutes {
    private static final String UPGRADE = "/v1/admin/upgrade";

    private final FeatureLevelService levels;

    public UpgradeRoutes(FeatureLevelService levels) {
        this.levels = levels;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", UPGRADE, exchange -> respond(exchange, levels.status()));
        routes.on(
                "POST",
                UPGRADE,
                exchange -> levels.raise(exchange.deadline(), result -> {
                    if (result instanceof PlanResult.Decided decided) {
                        exchange.setEpoch(decided.epoch());
                        respond(exchange, levels.status());
                    } else {
                        exchange.problem(PlanRoutes.problem(result));
                    }
                }));
    }

    private static void respond(HttpExchange exchange, @Nullable FeatureLevelStatus status) {
        if (status == null) {
            exchange.problem(Problem.noRing());
            return;
        }
        ObjectNode json = Json.object()
                .put("level", status.level().number())
                .put("possible", status.attainable().number())
                .put("newest", status.newest().number());
        ArrayNode blockers = json.putArray("heldBackBy");
        for (NodeLevel blocker : status.blockers()) {
            blockers.addObject()
                    .put("node", blocker.name())
                    .put("state", blocker.liveness().text())
                    .put("speaks", blocker.supported())
                    .put("text", blocker.text());
        }
        exchange.json(200, json);
    }
}
