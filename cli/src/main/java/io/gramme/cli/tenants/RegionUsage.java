package io.gramme.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeUsage;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.output.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Adds up the usage that the members of one region report. Stored figures are those of one copy. */
final class RegionUsage {
    private static final List<String> NAME_FIELDS = List.of("bucket", "bucketBase64", "others");
    private static final List<String> STORED_FIELDS =
            List.of("keys", "bytes", "indexBytes", "tombstones", "tombstoneBytes");
    private static final List<String> REQUEST_FIELDS = List.of("requests", "refusals");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private RegionUsage() {}

    /**
     * Queries the region of the node that responds first.
     *
     * @param bucket the only bucket to report, or {@code null} for all
     */
    static ObjectNode fetch(CliContext cli, @Nullable String bucket) {
        AdminClient admin = AdminClient.of(cli);
        // Unlike the cluster's status, the ring is readable with a token that is restricted to buckets.
        JsonNode ring = admin.fetch("/v1/ring");
        List<Member> members = Member.sortedByName(Json.list(ring.path("members"), Member::of));
        String region = ring.at("/members/0/region").asText("default");
        List<NodeUsage> usages = NodeUsage.collect(admin, members, bucket, cli.timeoutOr(TIMEOUT));
        if (usages.stream().allMatch(NodeUsage::isSilent)) {
            throw explainSilence(admin.get(NodeUsage.ROUTE + new QueryStringBuilder().add("bucket", bucket)));
        }
        ObjectNode document = Json.object().put("region", region);
        return document.setAll(sum(usages, Math.max(1, Math.min(ring.path("n").asInt(), members.size()))));
    }

    private static CommandFailure explainSilence(CliResponse response) {
        if (response.problemType().equals("no-such-route")) {
            return new CommandFailure(
                    ExitCodes.ERROR, "the nodes do not report usage: they run an older release", "upgrade all nodes");
        }
        return response.isSuccess()
                ? new CommandFailure(ExitCodes.UNAVAILABLE, "no member has reported its usage", "gramme cluster status")
                : response.failure();
    }

    static ObjectNode sum(List<NodeUsage> usages, int copies) {
        ObjectNode document = Json.object().put("n", copies);
        ArrayNode silent =
                document.putObject("members").put("count", usages.size()).putArray("silent");
        Map<String, ObjectNode> rows = new TreeMap<>();
        for (NodeUsage usage : usages) {
            if (usage.isSilent()) {
                silent.add(usage.node());
            }
            for (JsonNode reported : usage.report().path("buckets")) {
                String name = Objects.requireNonNullElse(JsonNames.get(reported, "bucket"), "");
                ObjectNode row = rows.computeIfAbsent(
                        name, absent -> reported.<ObjectNode>deepCopy().retain(NAME_FIELDS));
                add(row, usage.node(), reported);
            }
        }
        // Rounding up keeps the last copy of a key visible.
        rows.values()
                .forEach(row -> STORED_FIELDS.forEach(
                        field -> row.put(field, (row.path(field).asLong() + copies - 1) / copies)));
        document.putArray("buckets").addAll(rows.values());
        return document;
    }

    private static void add(ObjectNode row, String node, JsonNode reported) {
        // A node that has missed a change still reports the bucket as open.
        if (BucketPolicies.stateOf(row).equals(BucketPolicies.OPEN)
                || BucketPolicies.stateOf(reported).equals(BucketPolicies.DROPPED)) {
            row.put("state", BucketPolicies.stateOf(reported));
        }
        for (List<String> fields : List.of(STORED_FIELDS, REQUEST_FIELDS)) {
            fields.forEach(field -> row.put(
                    field, row.path(field).asLong() + reported.path(field).asLong()));
        }
        if (reported.has("quota")
                && reported.path("used").asDouble() > row.at("/fullest/used").asDouble(-1)) {
            row.put("quota", reported.path("quota").asLong());
            row.putObject("fullest")
                    .put("node", node)
                    .put("used", reported.path("used").asDouble());
        }
    }
}
