package io.gramme.node.api.http.admin;

import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.cluster.topology.RingService;

/** {@code /v1/admin/bootstrap}: lets a node create a new cluster although it may have belonged to another. */
public final class BootstrapRoutes implements AdminRoutes {
    private final RingService rings;

    public BootstrapRoutes(RingService rings) {
        this.rings = rings;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("POST", "/v1/admin/bootstrap", this::allow);
    }

    private void allow(HttpExchange exchange) {
        if (rings.ringStore().known() != null) {
            exchange.problem(refused("this node already belongs to a cluster; gramme cluster status shows it"));
        } else if (rings.allowBootstrap()) {
            exchange.json(200, Json.object().put("allowed", true));
        } else {
            exchange.problem(refused("this node is not in its own cluster.seeds; run the command for each seed"));
        }
    }

    private static Problem refused(String detail) {
        return Problem.of(409, "cannot-bootstrap", detail);
    }
}
