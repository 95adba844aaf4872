package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.cluster.membership.SupportedLevels.NodeLevel;
import io.gramme.node.cluster.topology.LevelService;
import io.gramme.node.cluster.topology.LevelService.FeatureLevelStatus;
import io.gramme.node.cluster.topology.PlanResult;
import org.jspecify.annotations.Nullable;

/** {@code /v1/admin/upgrade}: reports the feature level and the nodes that hold it back, and raises it. */
public final class UpgradeRoutes implements AdminRoutes {
    private static final String UPGRADE = "/v1/admin/upgrade";

    private final LevelService levels;

    public UpgradeRoutes(LevelService levels) {
        this.levels = levels;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", UPGRADE, exchange -> answer(exchange, levels.standing()));
        routes.on(
                "POST",
                UPGRADE,
                exchange -> levels.raise(answer -> {
                    if (answer instanceof PlanResult.Decided decided) {
                        exchange.epoch(decided.epoch());
                        answer(exchange, levels.standing());
                    } else {
                        exchange.problem(PlanRoutes.problem(answer));
                    }
                }));
    }

    private static void answer(HttpExchange exchange, @Nullable FeatureLevelStatus standing) {
        if (standing == null) {
            exchange.problem(Problem.noRing());
            return;
        }
        ObjectNode json = Json.object()
                .put("level", standing.level().number())
                .put("possible", standing.possible().number())
                .put("newest", standing.newest().number());
        ArrayNode holders = json.putArray("heldBackBy");
        for (NodeLevel one : standing.holders()) {
            holders.addObject()
                    .put("node", one.name())
                    .put("state", one.liveness().text())
                    .put("speaks", one.speaks())
                    .put("text", one.text());
        }
        exchange.json(200, json);
    }
}
