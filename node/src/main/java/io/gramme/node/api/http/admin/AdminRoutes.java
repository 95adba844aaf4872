package io.gramme.node.api.http.admin;

import io.gramme.node.api.http.exchange.RouteTable;

/** Routes that a component adds to the admin port. The handlers run on the control loop. */
public interface AdminRoutes {
    /** Registers the routes with {@link RouteTable#on}; called once, before the first request. */
    void addTo(RouteTable routes);
}
