package io.gramme.node.api.http.admin;

import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.replication.handoff.Drain;

/** Routes that drain and undrain this node. */
public final class DrainRoutes implements AdminRoutes {
    private final Drain drain;

    public DrainRoutes(Drain drain) {
        this.drain = drain;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("POST", "/v1/admin/drain", exchange -> TaskRoutes.respondAccepted(exchange, drain.drain()));
        routes.on("POST", "/v1/admin/undrain", exchange -> TaskRoutes.respondAccepted(exchange, drain.undrain()));
    }
}
