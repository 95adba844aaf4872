package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.background.BudgetState;
import io.gramme.node.base.config.ThrottleRate;

/** {@code /v1/admin/throttle}: shows this node's limit on background work, and replaces it until the next restart. */
public final class ThrottleRoutes implements AdminRoutes {
    private static final String THROTTLE = "/v1/admin/throttle";
    private static final int MAX_DOCUMENT_BYTES = 1024;

    private final BackgroundBudget budget;

    public ThrottleRoutes(BackgroundBudget budget) {
        this.budget = budget;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", THROTTLE, this::show);
        routes.on("PUT", THROTTLE, exchange -> exchange.readBody(MAX_DOCUMENT_BYTES, body -> setLimit(exchange, body)));
        routes.on("DELETE", THROTTLE, exchange -> {
            budget.setLimit(budget.configuredBytesPerSecond());
            show(exchange);
        });
    }

    private void setLimit(HttpExchange exchange, byte[] body) {
        JsonNode json = Json.parse(body);
        if (json == null || !json.isObject()) {
            exchange.problem(Json.notAnObject(body));
            return;
        }
        JsonNode rate = json.path("rate");
        long bytesPerSecond;
        try {
            bytesPerSecond = ThrottleRate.parse(rate.asText());
        } catch (IllegalArgumentException e) {
            String problem = rate.isMissingNode() ? "rate is missing" : "rate " + rate + " is invalid";
            exchange.problem(
                    Problem.invalidParameter(problem + "; expected " + ThrottleRate.expected() + ", such as 32MiB/s"));
            return;
        }
        budget.setLimit(bytesPerSecond);
        show(exchange);
    }

    private void show(HttpExchange exchange) {
        BudgetState state = budget.state();
        exchange.json(
                200,
                Json.object()
                        .put("limitBytesPerSecond", state.fullBytesPerSecond())
                        .put("configuredBytesPerSecond", budget.configuredBytesPerSecond())
                        .put("allowedBytesPerSecond", state.bytesPerSecond()));
    }
}
