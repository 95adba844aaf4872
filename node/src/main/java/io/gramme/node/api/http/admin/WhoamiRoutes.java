package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.config.GrammeConfig.Permission;
import java.nio.charset.StandardCharsets;

/** {@code /v1/whoami}: reports the permissions of the caller's access token. Any valid token is accepted. */
public final class WhoamiRoutes implements AdminRoutes {
    static final String PATH = "/v1/whoami";

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", PATH, WhoamiRoutes::get);
    }

    private static void get(HttpExchange exchange) {
        ObjectNode json = Json.object();
        json.put("name", exchange.callerName());
        json.put("open", exchange.caller().callerName() == null);
        ArrayNode allow = json.putArray("allow");
        for (Permission permission : Permission.values()) {
            if (exchange.grant().permissions().contains(permission)) {
                allow.add(permission.text());
            }
        }
        ArrayNode buckets = json.putArray("buckets");
        exchange.grant().buckets().forEach(name -> buckets.add(new String(name, StandardCharsets.UTF_8)));
        exchange.json(200, json);
    }
}
