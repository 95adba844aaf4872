package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.numbered;
import static io.gramme.node.api.http.CollectionFixture.tombstone;
import static io.gramme.node.api.http.CollectionFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.base.runtime.sim.SimPageCache;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The bounds on the work, size and duration of a range's page. Both nodes are owners, and the first coordinates.
 * They have the smallest admission limit, which a page's own reads must not exceed.
 */
@Tag("full")
class RangeLimitsTest {
    private static final int MIB = 1 << 20;

    private final SimHttpCluster cluster =
            SimHttpCluster.start(2, Map.of("replication.n", "2", "storage.segment", "64MiB", "limits.inflight", "16"));
    private final CollectionFixture collection = new CollectionFixture(cluster);

    private static List<Integer> sizes(List<JsonNode> pages) {
        return pages.stream().map(page -> page.path("items").size()).toList();
    }

    /** Compare scylladb/scylladb#11053, in which such a query timed out until compaction removed the tombstones. */
    @Test
    void skipsManyTombstonesInBoundedPagesAndLaterInOneRound() {
        List<String> deleted = numbered("s", 17_000);
        collection.store(deleted, value(1, "v"), 0, 1);
        collection.store(deleted, tombstone(2), 0, 1);
        collection.store(List.of("z"), value(1, "v"), 0, 1);
        // A round trip takes over half of the timeout, so each page has one round, which passes 8,192 names.
        cluster.nodes().addLatency(1, Duration.ofMillis(300));

        List<JsonNode> pages = collection.pages(0, "timeout=1s");

        assertThat(sizes(pages)).as("an empty page with a cursor continues").containsExactly(0, 0, 1);
        assertThat(CollectionFixture.sortKeys(pages)).containsExactly("z");
        assertThat(collection.sent(ScanReply.class)).allMatch(page -> page.body().length < 200);
        for (String query : List.of("limit=1", "reverse=true", "from=s105000")) {
            collection.clearMessages();
            assertThat(collection.sortKeys(0, query)).containsExactly("z");
            assertThat(collection.sent(ScanNames.class)).as(query).hasSize(1);
        }

        collection.store(List.of(deleted.get(9_000)), value(3, "v"), 0, 1);
        assertThat(collection.sortKeys(0, "")).containsExactly(deleted.get(9_000), "z");
    }

    @Test
    void aPageEndsWithTheItemThatReaches8MiB() {
        List<String> items = numbered("s", 10);
        collection.store(items, value(1, "v".repeat(MIB)), 0, 1);

        List<JsonNode> pages = collection.pages(0, "timeout=1m");

        assertThat(sizes(pages)).containsExactly(8, 2);
        assertThat(CollectionFixture.sortKeys(pages)).isEqualTo(items);
        collection.clearMessages();
        assertThat(sizes(collection.pages(0, "values=false"))).containsExactly(10);
        assertThat(collection.sent(ScanNames.class)).hasSize(1);
    }

    @Test
    void carriesSiblingsThatTogetherExceedTheLargestValueTwice() {
        Content large = Content.value(ValueBytes.of("v".repeat(9 * MIB)), "text/plain", 1);
        collection.store(List.of("a"), CollectionFixture.record(2, 1, large), 1);
        collection.store(List.of("a"), CollectionFixture.record(3, 1, large), 1);

        assertThat(collection.page(0, "").findValuesAsText("text"))
                .extracting(String::length)
                .containsExactly(9 * MIB, 9 * MIB);
        assertThat(collection.cluster.data(0).get(CollectionFixture.PATH + "/a").status())
                .isEqualTo(300);
    }

    @Test
    void aRecordThatExceedsAnOwnersPageIsSentInItsOwnReply() {
        collection.store(List.of("a", "b", "c"), value(1, "small"), 0, 1);
        Content large = Content.value(ValueBytes.of("v".repeat(MIB)), "text/plain", 1);
        collection.store(List.of("b"), CollectionFixture.record(2, 1, large), 0, 1);
        collection.store(List.of("b"), CollectionFixture.record(3, 1, large), 0, 1);

        JsonNode page = collection.page(0, "");

        assertThat(page.findValuesAsText("text")).extracting(String::length).containsExactly(5, 5, MIB, MIB, 5);
        assertThat(collection.sent(ScanNames.class)).hasSize(3);
    }

    @Test
    void readsAtMost15ItemsAtATimeAndStopsAtHalfTheTimeout() {
        List<String> items = numbered("s", 100);
        collection.store(items, value(1, "v"), 0);
        cluster.nodes().addLatency(1, Duration.ofMillis(100));

        SimRequest request =
                cluster.data(0).begin("GET", CollectionFixture.PATH + "?timeout=1s", Map.of(), new byte[0]);
        cluster.run(Duration.ofMillis(300));
        assertThat(collection.sent(ReplicaRead.class)).hasSize(15);
        cluster.run(Duration.ofMillis(350));

        // The scan ends at 200 ms, and the reads end at 400 ms and 600 ms.
        assertThat(request.isDone()).isTrue();
        JsonNode page = CollectionFixture.assertOk(request.response());
        assertThat(page.findValuesAsText("sort")).isEqualTo(items.subList(0, 16));
        assertThat(collection
                        .page(0, "timeout=1m&cursor=" + page.path("next").asText())
                        .findValuesAsText("sort"))
                .isEqualTo(items.subList(16, 100));
    }

    @Test
    void aPageOfItemsThatAllNeedAReadIsNotRejectedAsOverload() {
        List<String> items = numbered("s", 40);
        collection.store(items, value(1, "v"), 0, 1);
        collection.store(items, CollectionFixture.record(2, 1, Content.deletion(1)), 0, 1);

        assertThat(collection.sortKeys(0, "values=false")).isEqualTo(items);
    }

    @Test
    void aPageEndsAfter1024Rounds() {
        List<String> deleted = numbered("s", 1_030);
        collection.store(deleted, tombstone(2), 0);
        collection.store(deleted, value(1, "v"), 1);
        collection.store(List.of("z"), value(1, "v"), 0, 1);
        collection.intercept((node, message) -> message instanceof ScanNames scan
                ? new ScanNames(
                        scan.partition(),
                        scan.replicaSetVersion(),
                        scan.from(),
                        scan.to(),
                        false,
                        1,
                        scan.includeRecords())
                : message);

        JsonNode page = collection.page(0, "timeout=1m");

        assertThat(collection.sent(ScanNames.class)).hasSize(1_024);
        assertThat(page.path("items")).isEmpty();
        assertThat(collection.sortKeys(0, "cursor=" + page.path("next").asText()))
                .containsExactly("z");
    }

    @ParameterizedTest
    @CsvSource({"262144,32", "8192,100"})
    void prefetchesThePageAndLittleMore(int valueBytes, int items) {
        collection.store(numbered("s", 100), value(1, "v".repeat(valueBytes)), 0);
        cluster.nodes().slowDownReads(0, Duration.ofMillis(1));
        SimPageCache cache = cluster.nodes().disk(0).pageCache();
        for (String sort : numbered("s", 2)) {
            assertThat(cluster.data(0)
                            .get(CollectionFixture.PATH + "/" + sort + "?r=1")
                            .status())
                    .isEqualTo(200);
        }
        int blockingMissesBefore = cache.blockingMisses();

        JsonNode page = collection.page(0, "r=1&limit=1000&timeout=1m");

        assertThat(page.path("items")).hasSize(items);
        assertThat(cache.blockingMisses()).isEqualTo(blockingMissesBefore);
        assertThat(cache.prefetchedMisses()).isBetween(items - 2, items + 16);
    }

    @Test
    void prefetchesExpiredRecordsEvenForAPageOfNames() {
        collection.store(numbered("live", 2), value(1, "v".repeat(8_192)), 0);
        for (String sort : numbered("expired", 40)) {
            collection.put(0, CollectionFixture.PATH + "/" + sort + "?ttl=1s", "v".repeat(8_192));
        }
        cluster.run(Duration.ofSeconds(2));
        cluster.nodes().slowDownReads(0, Duration.ofMillis(1));
        SimPageCache cache = cluster.nodes().disk(0).pageCache();
        numbered("live", 2).forEach(sort -> cluster.data(0).get(CollectionFixture.PATH + "/" + sort + "?r=1"));
        int blockingMissesBefore = cache.blockingMisses();

        assertThat(collection.page(0, "r=1&limit=1&values=false").findValuesAsText("sort"))
                .containsExactly("live100000");
        assertThat(cache.blockingMisses()).isEqualTo(blockingMissesBefore);
        assertThat(cache.prefetchedMisses()).isGreaterThanOrEqualTo(39);
    }
}
