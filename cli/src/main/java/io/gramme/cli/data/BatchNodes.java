package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.gramme.backup.format.KeyId;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.MemberRoutes;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.output.Json;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The live members of a ring, as the receivers of a bulk write's batches. Thread-safe. */
public final class BatchNodes {
    private final String path;
    private final MemberRoutes members;

    /** For each partition, the position of its first live owner among the live members. */
    private final int[] firstOwners;

    /** @param results one for each operation, or a missing node if the whole batch failed */
    public record Response(CliResponse batch, JsonNode results) {
        public static Response of(CliResponse batch) {
            return new Response(batch, (batch.isSuccess() ? batch.storedJson() : Json.object()).path("results"));
        }
    }

    /** @param timeout the longest time for one batch, unless the command's is shorter */
    public BatchNodes(CliContext cli, JsonNode ring, Duration timeout) {
        this.path = "/v1/batch?timeout="
                + CliContext.formatDuration(Collections.min(List.of(cli.timeoutOr(timeout), timeout)));
        this.members = new MemberRoutes(cli.http(timeout), ring);
        List<Integer> live = ring.path("members")
                .valueStream()
                .filter(member -> member.path("state").asText().equals("alive"))
                .map(member -> member.path("index").asInt())
                .toList();
        this.firstOwners = ring.path("rows")
                .valueStream()
                .mapToInt(row -> row.valueStream()
                        .mapToInt(owner -> live.indexOf(owner.asInt()))
                        .filter(position -> position >= 0)
                        .findFirst()
                        .orElse(0))
                .toArray();
    }

    public boolean knowsOwners() {
        return firstOwners.length > 0;
    }

    /** The position of the node that checks a write's condition. Any other node would have to forward it. */
    public int firstOwner(KeyName name) {
        KeyId key = name.toId();
        return firstOwners[new Partitions(firstOwners.length).of(Key.of(key.bucket(), key.key()))];
    }

    /** Sends a batch, first to the live member at position {@code turn}. */
    public Response send(int turn, ArrayNode operations) {
        CliRequest request =
                new CliRequest("POST", path, Map.of("Content-Type", "application/json"), Json.bytes(operations));
        Response response = Response.of(members.send(turn, request));
        members.onBatch(response.batch, response.results);
        return response;
    }
}
