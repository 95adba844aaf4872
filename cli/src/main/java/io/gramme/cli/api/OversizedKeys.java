package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.output.Json;
import java.util.Set;
import java.util.stream.Collectors;

/** Keys whose siblings exceed the largest record. Each owner holds only some, so a quorum read misses values. */
public final class OversizedKeys {
    private OversizedKeys() {}

    /** Whether a member of the ring reports failing keys, as the owners of such a key do. */
    public static boolean mayExist(JsonNode ring) {
        return ring.path("members")
                .valueStream()
                .anyMatch(member -> Json.strings(member.path("conditions")).contains("failing-keys"));
    }

    /** The largest read quorum that the live owners of every partition can reach. */
    public static int largestQuorum(JsonNode ring) {
        Set<JsonNode> alive = ring.path("members")
                .valueStream()
                .filter(member -> member.path("state").asText().equals("alive"))
                .map(member -> member.path("index"))
                .collect(Collectors.toSet());
        return ring.path("rows")
                .valueStream()
                .mapToInt(owners ->
                        (int) owners.valueStream().filter(alive::contains).count())
                .min()
                .orElse(0);
    }
}
