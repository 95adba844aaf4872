package io.gramme.node.api.http;

import static io.gramme.node.api.http.SimRoom.numbered;
import static io.gramme.node.api.http.SimRoom.ok;
import static io.gramme.node.api.http.SimRoom.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.ring.Epoch;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Collections under the mechanisms that copy or remove records: moves, hinted handoff, anti-entropy and purges. */
class CollectionMoveTest {
    private static final List<String> ITEMS = numbered("s", 60);

    private final SimHttp cluster = SimHttp.start(4, Map.of("repair.purgeAfter", "1m", "repair.throttle", "64KiB/s"));
    private final SimRoom room = new SimRoom(cluster);
    private final int[] owners =
            room.owners(0).stream().mapToInt(Integer::intValue).toArray();
    private final int other = 0 + 1 + 2 + 3 - IntStream.of(owners).sum();

    /** Starts to move the collection from its first owner to the node that is not an owner. */
    private void beginMove() {
        room.store(ITEMS, value(1, "v".repeat(2_000)), owners);
        String leaving = "{\"node\":\"n" + (owners[0] + 1) + "\"}";
        JsonNode plan = ok(cluster.admin(owners[1]).send("POST", "/v1/admin/plan/leave", leaving));
        Map<String, String> staged = Map.of("If-Match", '"' + plan.path("etag").asText() + '"');
        ok(cluster.admin(owners[1]).request("POST", "/v1/admin/plan/commit", staged, new byte[0]));
    }

    private boolean hasMoved() {
        return room.owners(other).contains(other);
    }

    /** With R of 1, an owner scans only its own name index. */
    private List<String> ownItems(int owner) {
        return room.sortKeys(owner, "r=1&values=false");
    }

    @Test
    void rangesListsAndCountsAreCompleteWhileThePartitionMoves() {
        beginMove();
        int rounds = 0;
        for (; !hasMoved(); rounds++) {
            assertThat(rounds).isLessThan(200);
            int node = rounds % 2 == 0 ? other : owners[1];
            assertThat(room.sortKeys(node, "limit=25&values=false")).isEqualTo(ITEMS);
            assertThat(ok(cluster.data(node).get("/v1/kv/chat?items=true")).findValuesAsText("sort"))
                    .isEqualTo(ITEMS);
            assertThat(ok(cluster.data(node).get("/v1/count/chat"))
                            .path("items")
                            .asInt())
                    .isEqualTo(ITEMS.size());
            cluster.run(Duration.ofMillis(300));
        }

        assertThat(rounds).isGreaterThan(3);
        assertThat(ownItems(other)).isEqualTo(ITEMS);
    }

    @Test
    void aCoordinatorWithAStaleRingRepeatsTheRoundWithTheNewOne() {
        beginMove();
        // The coordinator learns of each ring late, and always has a request in flight.
        cluster.nodes().lag(owners[2], Duration.ofMillis(150));
        boolean repeated = false;
        for (int query = 0; query < 200 && !room.owners(owners[2]).contains(other); query++) {
            room.forgetMessages();
            JsonNode page = room.page(owners[2], "values=false&r=3");
            assertThat(page.findValuesAsText("sort")).isEqualTo(ITEMS);
            Set<Epoch> rings = new HashSet<>();
            room.sent(ScanNames.class)
                    .forEach(scan -> rings.add(scan.setVersion().ring()));
            repeated |= rings.size() > 1;
        }

        assertThat(repeated).isTrue();
    }

    @Test
    void aClearDuringAMoveLeavesNothingOnTheNewOwner() {
        beginMove();
        int deleted = 0;
        String cursor = "";
        for (boolean complete = false; !complete; ) {
            String limit = hasMoved() ? "limit=60" : "limit=1";
            JsonNode step = ok(cluster.data(other).send("POST", "/v1/clear/chat?" + limit + cursor, ""));
            deleted += step.path("deleted").asInt();
            complete = step.path("complete").asBoolean();
            cursor = "&cursor=" + step.path("next").asText();
            cluster.run(Duration.ofMillis(500));
        }

        assertThat(hasMoved()).isTrue();
        assertThat(deleted).isEqualTo(ITEMS.size());
        assertThat(ownItems(other)).isEmpty();
        assertThat(room.sortKeys(other, "r=3")).isEmpty();
    }

    @Test
    void hintsDeliverItemsAndTheirDeletes() {
        room.store(List.of("a", "b"), value(1, "v"), owners);
        cluster.nodes().stop(owners[0]);
        room.put(other, SimRoom.PATH + "/c", "v");
        room.delete(other, SimRoom.PATH + "/a");
        cluster.run(Duration.ofSeconds(2));

        cluster.startNodes(owners[0]);

        cluster.await(
                "the hints are delivered",
                () -> cluster.admin(other).get("/metrics").text().contains("gramme_hints_replayed_total 2"),
                delivered -> delivered);
        assertThat(ownItems(owners[0])).containsExactly("b", "c");
    }

    @Test
    void antiEntropyRepairsItemsAndTheirNames() {
        room.store(List.of("a", "b"), value(1, "v"), owners);
        room.store(List.of("a"), SimRoom.tombstone(2), owners[1]);
        room.store(List.of("c"), value(1, "v"), owners[2]);

        Response started = cluster.admin(owners[0]).send("POST", "/v1/admin/repair", "{}");

        assertThat(started.status()).as(started.text()).isEqualTo(202);
        cluster.runUntil(
                "the first owner is repaired",
                () -> room.localRecord(owners[0], "c") != null
                        && room.localRecord(owners[0], "a").holdsOnlyTombstones());
        assertThat(ownItems(owners[0])).containsExactly("b", "c");
    }

    @Test
    void deletedAndExpiredItemsArePurgedAndCanBeWrittenAgain() {
        room.put(other, SimRoom.PATH + "/deleted", "v");
        room.put(other, SimRoom.PATH + "/expired?ttl=1s", "v");
        room.put(other, SimRoom.PATH + "/kept", "v");
        room.put(other, "/v1/kv/chat/room7", "plain");
        room.delete(other, SimRoom.PATH + "/deleted");

        cluster.run(Duration.ofMinutes(1));
        cluster.await(
                "all owners have purged both",
                () -> IntStream.of(owners)
                        .allMatch(owner -> room.localRecord(owner, "deleted") == null
                                && room.localRecord(owner, "expired") == null),
                purged -> purged);

        assertThat(room.sortKeys(other, "r=3")).containsExactly("kept");
        assertThat(cluster.data(other).get("/v1/kv/chat/room7").text()).isEqualTo("plain");
        room.put(other, SimRoom.PATH + "/deleted", "again");
        assertThat(room.sortKeys(other, "r=3")).containsExactly("deleted", "kept");
    }
}
