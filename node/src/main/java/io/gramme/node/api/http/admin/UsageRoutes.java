package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.metrics.BucketUsage;
import io.gramme.node.cluster.buckets.BucketPolicy;
import io.gramme.node.store.storage.DiskTrend;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/admin/usage}: each bucket's usage of this node, and how fast its disk fills. */
public final class UsageRoutes implements AdminRoutes {
    private final Source source;

    /** The node's figures, for use on the control loop. */
    public interface Source {
        /** The buckets that have records, requests or settings, by name. */
        List<BucketUsage> buckets();

        BucketPolicy policy(byte[] bucket);

        /** Returns {@code null} until the disk has been measured. */
        DiskTrend.@Nullable Forecast disk();
    }

    public UsageRoutes(Source source) {
        this.source = source;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", "/v1/admin/usage", this::usage);
    }

    private void usage(HttpExchange exchange) {
        Query query = new Query(exchange.query(), Set.of("bucket"), Set.of("bucket"));
        byte[] selected = query.has("bucket") ? query.bytes("bucket") : null;
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        ObjectNode json = Json.object();
        ArrayNode buckets = json.putArray("buckets");
        for (BucketUsage usage : source.buckets()) {
            if (selected == null || Arrays.equals(selected, usage.name())) {
                describe(usage, buckets.addObject());
            }
        }
        DiskTrend.Forecast forecast = source.disk();
        if (forecast != null) {
            ObjectNode disk = json.putObject("disk").put("roomBytes", forecast.roomBytes());
            if (forecast.seconds() > 0) {
                disk.put("seconds", forecast.seconds()).put("bytesPerHour", forecast.bytesPerHour());
            }
            if (forecast.secondsUntilFull() >= 0) {
                disk.put("secondsUntilFull", forecast.secondsUntilFull());
            }
        }
        exchange.json(200, json);
    }

    private void describe(BucketUsage usage, ObjectNode json) {
        if (usage.name().length == 0) {
            json.put("others", true);
        } else {
            Json.putBytes(json, "bucket", usage.name());
        }
        BucketPolicy policy = source.policy(usage.name());
        json.put("state", policy.state().text())
                .put("keys", usage.keys())
                .put("bytes", usage.bytes())
                .put("indexBytes", usage.indexBytes())
                .put("tombstones", usage.tombstones())
                .put("tombstoneBytes", usage.tombstoneBytes())
                .put("requests", usage.requests())
                .put("refusals", usage.refusals());
        if (policy.quotaBytes() > 0) {
            json.put("quota", policy.quotaBytes())
                    .put("allowance", usage.allowanceBytes())
                    .put("used", Math.floor(usage.usedRatio() * 1e3) / 1e3);
        }
    }
}
