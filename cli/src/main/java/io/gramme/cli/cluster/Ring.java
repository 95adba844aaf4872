package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.Region;
import io.gramme.cli.output.Json;
import java.util.List;
import java.util.stream.Stream;

/**
 * The response of {@code /v1/ring} and {@code /v1/admin/ring}. It has only the replica sets of the responding node's
 * region.
 *
 * @param members the members of that region
 * @param replicaSets the node indexes of each partition's owners
 * @param targets the future owners of each partition, or none if it stays; empty if no partition is moving
 */
record Ring(
        String epoch,
        String region,
        List<Region> regions,
        List<Member> members,
        List<Member> remoteMembers,
        List<List<Integer>> replicaSets,
        List<List<Integer>> targets) {
    static Ring of(JsonNode json) {
        return new Ring(
                json.path("epoch").asText(),
                json.path("region").asText(),
                Json.list(json.path("regions"), Region::of),
                Json.list(json.path("members"), Member::of),
                Json.list(json.path("remoteMembers"), Member::of),
                Json.list(json.path("rows"), Ring::replicaSet),
                Json.list(json.path("targets"), Ring::replicaSet));
    }

    private static List<Integer> replicaSet(JsonNode indexes) {
        return Json.list(indexes, JsonNode::asInt);
    }

    /** The members of all regions. */
    List<Member> allMembers() {
        return Stream.concat(members.stream(), remoteMembers.stream()).toList();
    }

    /** The number of partitions that are moving in this region. */
    long movingPartitions() {
        return targets.stream().filter(target -> !target.isEmpty()).count();
    }
}
