package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.metrics.BucketUsage;
import io.gramme.node.cluster.access.Grant;
import io.gramme.node.cluster.buckets.BucketPolicy;
import io.gramme.node.store.storage.DiskTrend;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/admin/usage}: each bucket's usage of this node, and how fast its disk fills. */
public final class UsageRoutes implements AdminRoutes {
    static final String PATH = "/v1/admin/usage";

    private final Source source;

    /** The node's figures, for use on the control loop. */
    public interface Source {
        /** The buckets that have records, requests or settings, by name. */
        List<BucketUsage> buckets();

        BucketPolicy policy(byte[] bucket);

        /** Returns a function from a bucket to the part of its bytes that exceeds an even spread, from 0 to 1. */
        ToDoubleFunction<byte[]> unevenFractions();

        /** Returns {@code null} until the disk has been measured. */
        DiskTrend.@Nullable Forecast disk();
    }

    public UsageRoutes(Source source) {
        this.source = source;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", PATH, this::usage);
    }

    /** A token that is restricted to buckets may read their usage. Returns {@code false} after responding with 403. */
    static boolean permits(HttpExchange exchange) {
        Query query = new Query(exchange.query(), Set.of("bucket"), Set.of("bucket"));
        byte[] bucket = query.has("bucket")
                ? query.bytes("bucket")
                : exchange.grant().buckets().stream().findFirst().orElse(null);
        if (!exchange.grant().allows(Permission.READ, bucket)) {
            exchange.problem(AccessControl.forbidden(Permission.READ, bucket));
            return false;
        }
        return true;
    }

    /** Removes the buckets that the caller may not read from another node's report, because that node knows no token. */
    static byte[] retainReadable(byte[] report, Grant grant) {
        ObjectNode json = Json.parseResponse(report);
        json.withArray("buckets").removeIf(entry -> !grant.allows(Permission.READ, nameOf(entry)));
        return Json.bytes(json);
    }

    /** The name in an entry of a report, which is empty for the buckets that are counted together. */
    static byte[] nameOf(JsonNode entry) {
        return entry.has("bucket")
                ? entry.path("bucket").asText().getBytes(StandardCharsets.UTF_8)
                : Base64.getDecoder().decode(entry.path("bucketBase64").asText());
    }

    private void usage(HttpExchange exchange) {
        Query query = new Query(exchange.query(), Set.of("bucket"), Set.of("bucket"));
        byte[] selected = query.has("bucket") ? query.bytes("bucket") : null;
        if (query.problem() != null) {
            exchange.problem(query.problem());
        } else if (selected == null) {
            exchange.json(200, report(bucket -> exchange.grant().allows(Permission.READ, bucket)));
        } else {
            exchange.json(200, report(bucket -> Arrays.equals(selected, bucket)));
        }
    }

    ObjectNode report(Predicate<byte[]> isSelected) {
        ToDoubleFunction<byte[]> unevenFractions = source.unevenFractions();
        ObjectNode json = Json.object();
        ArrayNode buckets = json.putArray("buckets");
        for (BucketUsage usage : source.buckets()) {
            if (isSelected.test(usage.name())) {
                describe(usage, unevenFractions, buckets.addObject());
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
        return json;
    }

    private void describe(BucketUsage usage, ToDoubleFunction<byte[]> unevenFractions, ObjectNode json) {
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
                    .put("used", Math.floor(usage.usedRatio() * 1e3) / 1e3)
                    .put("uneven", Math.ceil(unevenFractions.applyAsDouble(usage.name()) * 1e3) / 1e3);
        }
    }
}
