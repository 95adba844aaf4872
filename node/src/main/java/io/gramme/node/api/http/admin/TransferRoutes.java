package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.replication.rebalance.Rebalancer;
import io.gramme.node.replication.rebalance.TransferStatus;
import io.gramme.node.replication.rebalance.TransferStatus.Progress;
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

    private static ObjectNode document(TransferStatus transfers) {
        ObjectNode json = Json.object();
        json.put("pending", transfers.pending());
        json.put("arrived", transfers.receivedPartitions());
        json.put("arrivedBytes", transfers.arrivedBytes());
        json.put("bytesPerSecond", transfers.bytesPerSecond());
        if (transfers.etaSeconds() >= 0) {
            json.put("etaSeconds", transfers.etaSeconds());
        }
        addProgress(json.putArray("incoming"), transfers.incoming());
        addProgress(json.putArray("retired"), transfers.retired());
        return json;
    }

    private static void addProgress(ArrayNode array, List<Progress> transfers) {
        for (Progress transfer : transfers) {
            ObjectNode json = array.addObject();
            json.put("partition", transfer.partition());
            json.put("state", transfer.state());
            if (transfer.receivedBytes() > 0) {
                json.put("receivedBytes", transfer.receivedBytes());
            }
            if (transfer.copiedFraction() > 0) {
                json.put("copiedPercent", (int) (transfer.copiedFraction() * 100));
            }
        }
    }
}
