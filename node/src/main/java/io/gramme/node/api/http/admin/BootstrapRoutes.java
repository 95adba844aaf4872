package io.gramme.node.api.http.admin;

import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.cluster.topology.RingService;

/** {@code /v1/admin/bootstrap}: lets a node create a new cluster although it may have belonged to another. */
public final class BootstrapRoutes implements AdminRoutes {
    private final RingService ringService;

    public BootstrapRoutes(RingService ringService) {
        this.ringService = ringService;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("POST", "/v1/admin/bootstrap", this::bootstrap);
    }

    private void bootstrap(HttpExchange exchange) {
        if (ringService.ringStore().known() != null) {
            exchange.problem(cannotBootstrap("this node already belongs to a cluster; gramme cluster status shows it"));
        } else if (ringService.allowBootstrap()) {
            exchange.json(200, Json.object().put("allowed", true));
        } else {
            exchange.problem(
                    cannotBootstrap("this node is not in its own cluster.seeds; run the command for each seed"));
        }
    }

    private static Problem cannotBootstrap(String detail) {
        return Problem.of(409, "cannot-bootstrap", detail);
    }
}
