package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.assertOk;
import static io.gramme.node.api.http.CollectionFixture.numbered;
import static io.gramme.node.api.http.CollectionFixture.value;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Collections under the mechanisms that copy or remove records: moves, hinted handoff, anti-entropy and purges. */
@Tag("full")
class CollectionMoveTest {
    private static final List<String> ITEMS = numbered("s", 60);

    private final SimHttpCluster cluster =
            SimHttpCluster.start(4, Map.of("repair.purgeAfter", "1m", "repair.throttle", "64KiB/s"));
    private final CollectionFixture collection = new CollectionFixture(cluster);
    private final int[] owners =
            collection.owners(0).stream().mapToInt(Integer::intValue).toArray();
    private final int nonOwner = 0 + 1 + 2 + 3 - IntStream.of(owners).sum();

    /** Starts to move the collection from its first owner to the node that is not an owner. */
    private void beginMove() {
        collection.store(ITEMS, value(1, "v".repeat(2_000)), owners);
        String leaving = "{\"node\":\"n" + (owners[0] + 1) + "\"}";
        JsonNode plan = assertOk(cluster.admin(owners[1]).send("POST", "/v1/admin/plan/leave", leaving));
        Map<String, String> ifMatch = Map.of("If-Match", '"' + plan.path("etag").asText() + '"');
        assertOk(cluster.admin(owners[1]).request("POST", "/v1/admin/plan/commit", ifMatch, new byte[0]));
    }

    private boolean hasMoved() {
        return collection.owners(nonOwner).contains(nonOwner);
    }

    /** With R of 1, an owner scans only its own name index. */
    private List<String> localItems(int owner) {
        return collection.sortKeys(owner, "r=1&values=false");
    }

    @Test
    void rangesListsAndCountsAreCompleteWhileThePartitionMoves() {
        beginMove();
        int rounds = 0;
        for (; !hasMoved(); rounds++) {
            assertThat(rounds).isLessThan(200);
            int node = rounds % 2 == 0 ? nonOwner : owners[1];
            assertThat(collection.sortKeys(node, "limit=25&values=false")).isEqualTo(ITEMS);
            assertThat(assertOk(cluster.data(node).get("/v1/kv/chat?items=true"))
                            .findValuesAsText("sort"))
                    .isEqualTo(ITEMS);
            assertThat(assertOk(cluster.data(node).get("/v1/count/chat"))
                            .path("items")
                            .asInt())
                    .isEqualTo(ITEMS.size());
            cluster.run(Duration.ofMillis(300));
        }

        assertThat(rounds).isGreaterThan(3);
        assertThat(localItems(nonOwner)).isEqualTo(ITEMS);
    }

    @Test
    void aCoordinatorWithAStaleRingRepeatsTheRoundWithTheNewOne() {
        beginMove();
        // The coordinator receives each ring late, and always has a request in flight.
        cluster.nodes().addLatency(owners[2], Duration.ofMillis(150));
        boolean repeated = false;
        for (int query = 0; query < 200 && !collection.owners(owners[2]).contains(nonOwner); query++) {
            collection.clearMessages();
            JsonNode page = collection.page(owners[2], "values=false&r=3");
            assertThat(page.findValuesAsText("sort")).isEqualTo(ITEMS);
            Set<Epoch> epochs = new HashSet<>();
            collection
                    .sent(ScanNames.class)
                    .forEach(scan -> epochs.add(scan.replicaSetVersion().ringEpoch()));
            repeated |= epochs.size() > 1;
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
            JsonNode step = assertOk(cluster.data(nonOwner).send("POST", "/v1/clear/chat?" + limit + cursor, ""));
            deleted += step.path("deleted").asInt();
            complete = step.path("complete").asBoolean();
            cursor = "&cursor=" + step.path("next").asText();
            cluster.run(Duration.ofMillis(500));
        }

        assertThat(hasMoved()).isTrue();
        assertThat(deleted).isEqualTo(ITEMS.size());
        assertThat(localItems(nonOwner)).isEmpty();
        assertThat(collection.sortKeys(nonOwner, "r=3")).isEmpty();
    }

    @Test
    void hintsDeliverItemsAndTheirDeletes() {
        collection.store(List.of("a", "b"), value(1, "v"), owners);
        cluster.nodes().stop(owners[0]);
        collection.put(nonOwner, CollectionFixture.PATH + "/c", "v");
        collection.delete(nonOwner, CollectionFixture.PATH + "/a");
        cluster.run(Duration.ofSeconds(2));

        cluster.startNodes(owners[0]);

        cluster.await(
                "the hints are delivered",
                () -> cluster.admin(nonOwner).get("/metrics").text().contains("gramme_hints_replayed_total 2"),
                delivered -> delivered);
        assertThat(localItems(owners[0])).containsExactly("b", "c");
    }

    @Test
    void antiEntropyRepairsItemsAndTheirNames() {
        collection.store(List.of("a", "b"), value(1, "v"), owners);
        collection.store(List.of("a"), CollectionFixture.tombstone(2), owners[1]);
        collection.store(List.of("c"), value(1, "v"), owners[2]);

        Response started = cluster.admin(owners[0]).send("POST", "/v1/admin/repair", "{}");

        assertThat(started.status()).as(started.text()).isEqualTo(202);
        cluster.runUntil(
                "the first owner is repaired",
                () -> collection.localRecord(owners[0], "c") != null
                        && collection.localRecord(owners[0], "a").hasOnlyTombstones());
        // A record is readable before its commit, which adds its name.
        cluster.run(Duration.ofMillis(100));
        assertThat(localItems(owners[0])).containsExactly("b", "c");
    }

    @Test
    void deletedAndExpiredItemsArePurgedAndCanBeWrittenAgain() {
        collection.put(nonOwner, CollectionFixture.PATH + "/deleted", "v");
        collection.put(nonOwner, CollectionFixture.PATH + "/expired?ttl=1s", "v");
        collection.put(nonOwner, CollectionFixture.PATH + "/kept", "v");
        collection.put(nonOwner, "/v1/kv/chat/room7", "plain");
        collection.delete(nonOwner, CollectionFixture.PATH + "/deleted");

        cluster.run(Duration.ofMinutes(1));
        cluster.await(
                "all owners have purged both",
                () -> IntStream.of(owners)
                        .allMatch(owner -> collection.localRecord(owner, "deleted") == null
                                && collection.localRecord(owner, "expired") == null),
                purged -> purged);

        assertThat(collection.sortKeys(nonOwner, "r=3")).containsExactly("kept");
        assertThat(cluster.data(nonOwner).get("/v1/kv/chat/room7").text()).isEqualTo("plain");
        collection.put(nonOwner, CollectionFixture.PATH + "/deleted", "again");
        assertThat(collection.sortKeys(nonOwner, "r=3")).containsExactly("deleted", "kept");
    }
}
