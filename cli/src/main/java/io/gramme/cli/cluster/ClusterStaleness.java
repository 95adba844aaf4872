package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.ConcurrentQueries;
import io.gramme.cli.api.Member;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Combines the members' measurements of staleness. A figure that a silent member could contradict is left out. */
final class ClusterStaleness {
    static final String FIELD = "staleness";

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private ClusterStaleness() {}

    /**
     * Also queries the nodes that have not joined, because they coordinate reads. A member without a hint count is down,
     * or has just failed to respond.
     *
     * @param own the measurements of the node that reported the status
     */
    static ObjectNode collect(AdminClient admin, ClusterStatus cluster, JsonNode own) {
        List<Member> unjoined = cluster.membership().unjoined();
        List<Member> others = Stream.concat(Member.sortedByName(cluster.members()).stream(), unjoined.stream())
                .filter(member -> !member.name().equals(cluster.node()))
                .toList();
        List<JsonNode> responses = ConcurrentQueries.queryAll(
                others,
                TIMEOUT,
                member -> unjoined.contains(member) || member.pendingHints() >= 0
                        ? query(admin, member)
                        : MissingNode.getInstance(),
                member -> MissingNode.getInstance());
        List<JsonNode> reports = new ArrayList<>(List.of(own));
        List<String> silent = new ArrayList<>();
        for (int i = 0; i < others.size(); i++) {
            if (responses.get(i).isObject()) {
                reports.add(responses.get(i));
            } else if (!unjoined.contains(others.get(i))) {
                silent.add(others.get(i).name());
            }
        }
        return combine(reports, silent);
    }

    private static JsonNode query(AdminClient admin, Member member) {
        try {
            CliResponse response = admin.connectTo(member).get("/v1/admin/staleness");
            return response.isSuccess() ? response.json() : MissingNode.getInstance();
        } catch (CommandFailure unreachable) {
            return MissingNode.getInstance();
        }
    }

    static ObjectNode combine(List<JsonNode> reports, List<String> silentNodes) {
        long sampled = sum(reports, "sampledReads");
        long superseded = sum(reports, "supersededReads");
        long incomplete = sum(reports, "incompleteReads");
        long uncompared = sum(reports, "uncomparedPairs");
        ObjectNode json = Json.object()
                .put("seconds", max(reports, "seconds"))
                .put("sampledReads", sampled)
                .put("supersededReads", superseded)
                .put("incompleteReads", incomplete);
        if (superseded > 0 || (sampled > 0 && incomplete == 0 && silentNodes.isEmpty())) {
            json.put("supersededShare", (double) superseded / sampled);
        }
        if (sampled > incomplete && silentNodes.isEmpty()) {
            json.put("supersededShareOfCompared", (double) superseded / (sampled - incomplete));
        }
        if (superseded > 0) {
            json.put("oldestMissedMillis", max(reports, "oldestMissedMillis"));
        }
        json.put("pairs", sum(reports, "pairs")).put("uncomparedPairs", uncompared);
        if (silentNodes.isEmpty() && uncompared == 0 && max(reports, "agreedSecondsAgo") > 0) {
            json.put("agreedSecondsAgo", max(reports, "agreedSecondsAgo"));
        }
        silentNodes.forEach(json.putArray("silentNodes")::add);
        return json;
    }

    private static long sum(List<JsonNode> reports, String field) {
        return reports.stream().mapToLong(report -> report.path(field).asLong()).sum();
    }

    private static long max(List<JsonNode> reports, String field) {
        return reports.stream()
                .mapToLong(report -> report.path(field).asLong())
                .max()
                .orElse(0);
    }

    /** Returns the lines of the status; none for a release that does not measure staleness. */
    static String lines(JsonNode staleness, boolean multiRegion) {
        return staleness.isMissingNode()
                ? ""
                : "stale reads: " + readsText(staleness) + "\nreplicas agree"
                        + (multiRegion ? " within each region: " : ": ") + agreementText(staleness) + "\n";
    }

    private static String readsText(JsonNode staleness) {
        long sampled = staleness.path("sampledReads").asLong();
        long incomplete = staleness.path("incompleteReads").asLong();
        String period = " in the last "
                + MoveProgress.formatDuration(staleness.path("seconds").asLong());
        if (sampled == 0) {
            return "not measured (no reads" + period + ")";
        }
        JsonNode share =
                staleness.path(staleness.has("supersededShare") ? "supersededShare" : "supersededShareOfCompared");
        JsonNode oldest = staleness.path("oldestMissedMillis");
        return (share.isMissingNode() ? "unknown" : percent(share.asDouble()))
                + " (" + staleness.path("supersededReads").asLong() + " of " + sampled + " sampled" + period
                + (oldest.isMissingNode()
                        ? ""
                        : (oldest.asLong() == 0 ? ", under 1" : ", up to " + oldest.asLong()) + " ms behind")
                + (incomplete == 0 ? "" : "; " + incomplete + " not compared with all owners")
                + ")";
    }

    private static String percent(double share) {
        return share > 0 && share < 1e-4 ? "under 0.01%" : String.format(Locale.ROOT, "%.2f%%", 100 * share);
    }

    private static String agreementText(JsonNode staleness) {
        List<String> silent = Json.strings(staleness.path("silentNodes"));
        long pairs = staleness.path("pairs").asLong();
        if (staleness.has("agreedSecondsAgo")) {
            return "on all writes older than "
                    + MoveProgress.formatDuration(
                            staleness.path("agreedSecondsAgo").asLong());
        } else if (!silent.isEmpty()) {
            return "unknown (no measurements from " + String.join(", ", silent) + ")";
        }
        return pairs == 0
                ? "each key has only one replica"
                : "being measured (anti-entropy has yet to compare "
                        + staleness.path("uncomparedPairs").asLong() + " of " + pairs + " pairs)";
    }
}
