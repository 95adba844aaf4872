package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.numbered;
import static io.gramme.node.api.http.CollectionFixture.tombstone;
import static io.gramme.node.api.http.CollectionFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.KeyRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Range queries over owners whose copies differ. Where a test stops the third owner, the other two form the quorum. */
@Tag("full")
class RangeDivergenceTest {
    private static final KeyRecord OLD = value(1, "old");
    private static final KeyRecord NEW = value(2, "new");
    private static final KeyRecord DELETED = tombstone(2);

    private final CollectionFixture collection = CollectionFixture.ofThree();
    private final SimHttpCluster cluster = collection.cluster;

    @ParameterizedTest
    @CsvSource({"0,true", "1,true", "0,false", "1,false"})
    void anItemStaysDeletedIfOneOwnerMissedItsDelete(int coordinator, boolean values) {
        cluster.nodes().stop(2);
        collection.store(List.of("w", "x", "y"), OLD, 0, 1);
        collection.store(List.of("x"), DELETED, 1);

        assertThat(collection.sortKeys(coordinator, "values=" + values)).containsExactly("w", "y");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRoundEndsWhereTheOwnerThatScannedLeastStopped(boolean reverse) {
        cluster.nodes().stop(2);
        List<String> order = new ArrayList<>(List.of("a", "b", "bb", "c", "d"));
        if (reverse) {
            Collections.reverse(order);
        }
        // With a limit of 2, the first owner sends two deleted items and the second sends the last two.
        collection.store(order, OLD, 0);
        collection.store(order.subList(0, 2), DELETED, 1);
        collection.store(order.subList(3, 5), OLD, 1);

        assertThat(collection.sortKeys(0, "limit=2&reverse=" + reverse)).isEqualTo(order.subList(2, 5));
    }

    @Test
    void returnsTheNewestVersionsAndRepairsEveryOwnerThatDiffers() {
        collection.store(List.of("deleted", "equal", "stale"), OLD, 0, 1, 2);
        collection.store(List.of("missing", "stale"), NEW, 1, 2);
        collection.store(List.of("deleted"), DELETED, 1, 2);

        JsonNode page = collection.page(0, "");

        assertThat(page.findValuesAsText("sort")).containsExactly("equal", "missing", "stale");
        assertThat(page.findValuesAsText("text")).containsExactly("old", "new", "new");
        cluster.run(Duration.ofMillis(100));
        assertThat(collection.localRecord(0, "missing")).isEqualTo(NEW);
        assertThat(collection.localRecord(0, "stale")).isEqualTo(NEW);
        assertThat(collection.localRecord(0, "deleted")).isEqualTo(DELETED);

        collection.clearMessages();
        assertThat(collection.page(0, "r=3")).isEqualTo(page);
        assertThat(collection.sent(ReplicaRead.class))
                .as("equal items need no read")
                .isEmpty();
    }

    /** Compare scylladb/scylladb#14923, in which long runs of dead rows had to be reconciled in one piece. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ownersThatMissedDeletesAtOppositeEndsYieldNothingStaleAndSkipNothing(boolean reverse) {
        cluster.nodes().stop(2);
        List<String> all = numbered("s", 600);
        collection.store(all, OLD, 0, 1);
        collection.store(all.subList(0, 290), DELETED, 0);
        collection.store(all.subList(310, 600), DELETED, 1);
        collection.store(List.of("a", "s100150x"), OLD, 1);
        collection.store(List.of("s100450x", "z"), OLD, 0);
        List<String> expected = new ArrayList<>(all.subList(290, 310));
        expected.addAll(List.of("a", "s100150x", "s100450x", "z"));
        expected.sort(reverse ? Comparator.reverseOrder() : Comparator.naturalOrder());

        assertThat(collection.sortKeys(0, "limit=3&reverse=" + reverse)).isEqualTo(expected);
        assertThat(collection.sent(ScanNames.class))
                .as("rounds grow while their candidates turn out to be deleted")
                .hasSizeLessThan(50);
    }

    @Test
    void bothDirectionsReturnTheSameItemsDespiteDivergentDeletes() {
        Random random = new Random(18_732);
        for (int round = 0; round < 24; round++) {
            String prefix = "r" + (10 + round);
            List<String> all = numbered(prefix, 120);
            int from = random.nextInt(60);
            int to = 60 + random.nextInt(60);
            List<String> expected = new ArrayList<>(writeDivergentItems(all, random));
            expected.retainAll(all.subList(from, to));
            String query = "from=" + all.get(from) + "&to=" + all.get(to) + "&limit=" + (1 + random.nextInt(9))
                    + "&values=" + random.nextBoolean() + "&reverse=";

            // The first query repairs the owners, so the two directions alternate in going first.
            for (boolean reverse : List.of(round % 2 == 0, round % 2 != 0)) {
                List<String> found = new ArrayList<>(collection.sortKeys(random.nextInt(3), query + reverse));
                if (reverse) {
                    Collections.reverse(found);
                }
                assertThat(found).as(query + reverse).isEqualTo(expected);
            }
        }
    }

    /** Writes items and deletes runs of them, each on two owners. Returns the items that remain. */
    private List<String> writeDivergentItems(List<String> all, Random random) {
        List<String> live = new ArrayList<>();
        for (int from = 0; from < all.size(); ) {
            boolean deleted = random.nextBoolean();
            int to = Math.min(all.size(), from + 1 + random.nextInt(deleted ? 40 : 8));
            int first = random.nextInt(3);
            collection.store(all.subList(from, to), OLD, first, (first + 1) % 3);
            if (deleted) {
                int deleter = random.nextInt(3);
                collection.store(all.subList(from, to), DELETED, deleter, (deleter + 1) % 3);
            } else {
                live.addAll(all.subList(from, to));
            }
            from = to;
        }
        return live;
    }

    @ParameterizedTest
    @CsvSource({"keep,true", "keep,false", "lww,true", "lww,false"})
    void showsConcurrentVersionsAsAReadDoes(String siblings, boolean values) {
        cluster.data(0).send("PUT", "/v1/buckets/chat", "{\"siblings\":\"" + siblings + "\"}");
        Content later = value(1, "later").siblings().get(0).content();
        List<String> all = List.of("deleted-earlier", "deleted-later", "expired-later", "split", "two");
        collection.store(all.subList(1, 5), OLD, 0, 1, 2);
        collection.store(List.of("deleted-earlier"), tombstone(1), 0, 1, 2);
        collection.store(List.of("deleted-earlier", "two"), CollectionFixture.record(2, 1, later), 0, 1, 2);
        collection.store(List.of("deleted-later"), CollectionFixture.record(2, 1, Content.deletion(1)), 0, 1, 2);
        collection.store(List.of("expired-later"), CollectionFixture.record(2, 1, later.expiringAt(1)), 0, 1, 2);
        collection.store(List.of("split"), CollectionFixture.record(2, 1, later), 1, 2);

        JsonNode page = collection.page(0, "values=" + values);

        boolean keepsSiblings = siblings.equals("keep");
        assertThat(page.findValuesAsText("sort"))
                .isEqualTo(keepsSiblings ? all : List.of("deleted-earlier", "split", "two"));
        if (values) {
            assertThat(String.join(" ", page.findValuesAsText("text")))
                    .isEqualTo(keepsSiblings ? "later old old old later old later" : "later later later");
        }
    }

    @Test
    void expiredItemsReturnWhenTheClocksAreSetBack() {
        List<String> expiring = numbered("s", 100);
        Content content = OLD.siblings().get(0).content();
        collection.store(
                expiring,
                CollectionFixture.record(
                        1, 1, content.expiringAt(cluster.clock(0).wallMillis() + 60_000)),
                0,
                1,
                2);
        collection.store(List.of("z"), OLD, 0, 1, 2);

        stepClocks(Duration.ofSeconds(90));
        assertThat(collection.sortKeys(0, "r=3")).containsExactly("z");
        stepClocks(Duration.ofSeconds(-90));

        assertThat(cluster.data(0)
                        .get(CollectionFixture.PATH + "/" + expiring.get(50))
                        .status())
                .isEqualTo(200);
        assertThat(collection.sortKeys(0, "r=3&to=z")).isEqualTo(expiring);
    }

    /** Also waits until the nodes have measured each other's clocks, because expiry uses their median. */
    private void stepClocks(Duration step) {
        for (int node = 0; node < 3; node++) {
            cluster.nodes().stepClock(node, step);
        }
        cluster.run(Duration.ofSeconds(10));
    }
}
