package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.output.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code /v1/admin/cluster}: one node's view of the cluster. The quorums and partitions are those of
 * that node's region.
 *
 * @param node the name of the reporting node
 * @param featureLevel the feature level; 0 from the first release, which reports none
 * @param strongKeys whether strong keys are enabled; {@code null} from a release that does not support them
 * @param reasons the problems as plain text, from a release that reports no {@code problems}; otherwise empty
 */
public record ClusterStatus(
        String node,
        String clusterName,
        int featureLevel,
        int n,
        boolean healthy,
        @Nullable Boolean strongKeys,
        Partitions partitions,
        Membership membership,
        List<MemberProblem> problems,
        List<String> reasons) {
    public static final String ROUTE = "/v1/admin/cluster";

    /** The number of partitions in each state of health. */
    public record Partitions(int ok, int degraded, int withoutQuorum) {}

    /** A problem of the named member, with a code in {@code reason} and the remedy in {@code remedy}. */
    public record MemberProblem(String member, String reason, String text, String since, String remedy) {
        static MemberProblem of(JsonNode json) {
            return new MemberProblem(
                    json.path("member").asText(),
                    json.path("reason").asText(),
                    json.path("text").asText(),
                    json.path("since").asText(),
                    json.path("next").asText());
        }
    }

    public static ClusterStatus of(JsonNode json) {
        JsonNode strongKeys = json.path(StrongSupport.ENABLED_FIELD);
        JsonNode partitions = json.path("partitions");
        return new ClusterStatus(
                json.path("node").asText(),
                json.path("clusterName").asText(),
                json.path("level").asInt(),
                json.path("n").asInt(),
                json.path("healthy").asBoolean(),
                strongKeys.isMissingNode() ? null : strongKeys.asBoolean(),
                new Partitions(
                        partitions.path("ok").asInt(),
                        partitions.path("degraded").asInt(),
                        partitions.path("withoutQuorum").asInt()),
                Membership.of(json),
                Json.list(json.path("troubles"), MemberProblem::of),
                json.has("troubles") ? List.of() : Json.strings(json.path("reasons")));
    }

    public List<Member> members() {
        return membership.members();
    }

    public List<Member> unjoined() {
        return membership.unjoined();
    }

    public boolean hasStrongKeys() {
        return Boolean.TRUE.equals(strongKeys);
    }

    public boolean lacksQuorum() {
        return partitions.withoutQuorum > 0;
    }
}
