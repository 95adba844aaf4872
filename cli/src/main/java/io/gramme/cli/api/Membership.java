package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.output.Json;
import java.util.List;

/**
 * The response of {@code /v1/admin/members}, which is also part of the cluster status.
 *
 * @param members the ring members of all regions
 * @param unjoined the running nodes that have not joined the ring
 * @param regions empty unless the cluster has named a region
 */
public record Membership(List<Member> members, List<Member> unjoined, List<Region> regions) {
    public static final String ROUTE = "/v1/admin/members";

    public static Membership of(JsonNode json) {
        return new Membership(
                Json.list(json.path("members"), Member::of),
                Json.list(json.path("withoutSeat"), Member::of),
                Json.list(json.path("regions"), Region::of));
    }
}
