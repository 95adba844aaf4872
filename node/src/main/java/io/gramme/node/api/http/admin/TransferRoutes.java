package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.replication.rebalance.Rebalancer;
import io.gramme.node.replication.rebalance.Transfers;
import io.gramme.node.replication.rebalance.Transfers.Progress;
import java.util.List;

/** {@code /v1/admin/transfers}: lists partitions that are moving to this node or have moved away. */
public final class TransferRoutes implements AdminRoutes {
    private final Rebalancer rebalancer;

    public TransferRoutes(Rebalancer rebalancer) {
        this.rebalancer = rebalancer;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", "/v1/admin/transfers", exchange -> exchange.json(200, document(rebalancer.transfers())));
    }

    private static ObjectNode document(Transfers transfers) {
        ObjectNode json = Json.object();
        json.put("pending", transfers.pending());
        json.put("arrived", transfers.arrived());
        json.put("arrivedBytes", transfers.arrivedBytes());
        json.put("bytesPerSecond", transfers.bytesPerSecond());
        if (transfers.etaSeconds() >= 0) {
            json.put("etaSeconds", transfers.etaSeconds());
        }
        list(json.putArray("incoming"), transfers.incoming());
        list(json.putArray("retired"), transfers.retired());
        return json;
    }

    private static void list(ArrayNode array, List<Progress> all) {
        for (Progress one : all) {
            ObjectNode json = array.addObject();
            json.put("partition", one.partition());
            json.put("state", one.state());
            if (one.receivedBytes() > 0) {
                json.put("receivedBytes", one.receivedBytes());
            }
            if (one.copied() > 0) {
                json.put("copiedPercent", (int) (one.copied() * 100));
            }
        }
    }
}
