package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.document.EntryCounts;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.plan.Edit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One document in several regions. Nodes 0 to 2 are in eu, the home region, and 3 to 5 in us. */
class RegionDocumentSimTest {
    private static final int[] ALL = {0, 1, 2, 3, 4, 5};
    private static final Duration KEEP = Duration.ofMillis(PatchReceipts.KEEP_MILLIS);

    private RegionKeys keys;
    private RegionScene scene;
    private int sent;

    private void bootstrap(String layout, String... settings) {
        keys = new RegionKeys(layout, settings);
        scene = keys.scene;
        keys.configureBucket("merge");
    }

    private Response patch(int node, String json, String header, String value) {
        Map<String, String> headers = Map.of("Content-Type", "application/vnd.gramme.patch+json", header, value);
        byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return scene.http.data(node).request("PATCH", "/v1/kv/b/doc", headers, body);
    }

    private void increment(int node, String id) {
        RegionKeys.succeeds(patch(node, "{'inc':{'':1}}", "Idempotency-Key", id));
    }

    private void incrementTimes(int node, int times) {
        IntStream.range(0, times).forEach(i -> increment(node, "patch-" + sent++));
    }

    private long receipts(int node) {
        return Objects.requireNonNull(keys.storedRecord(node, "doc")).siblings().stream()
                .filter(each -> each.entry() instanceof DocumentEntry.PatchReceipt)
                .count();
    }

    private void assertConvergesTo(int count, int... nodes) {
        keys.until(
                "the owners agree",
                () -> IntStream.of(nodes)
                        .allMatch(node ->
                                Objects.equals(keys.storedRecord(node, "doc"), keys.storedRecord(nodes[0], "doc"))));
        for (int node : nodes) {
            assertThat(keys.get(node, "doc").text()).isEqualTo(Integer.toString(count));
        }
    }

    @Test
    @Tag("slow")
    void bothSidesOfACutAcceptMorePatchesThanThereAreReceiptsAndTheCounterIsExact() {
        bootstrap("eu:1,us:1", "replication.n", "1");
        scene.cut("us");
        for (int quarter = 0; quarter < 12; quarter++) {
            incrementTimes(0, 100);
            incrementTimes(1, 100);
            scene.run(Duration.ofMinutes(15));
        }
        // One more marks the eviction.
        assertThat(List.of(receipts(0), receipts(1))).containsOnly(PatchReceipts.MAX_RECEIPTS + 1L);

        scene.heal();

        keys.until("the document is folded", () -> receipts(0) == 1 && receipts(1) == 1);
        assertConvergesTo(2_400, 0, 1);
    }

    @Test
    void aPatchThatIsRetriedInAnotherRegionCountsOnceHoweverLongTheCutLasts() {
        bootstrap("eu:3,us:3");
        scene.cut("us");
        increment(0, "retried");
        increment(3, "retried");
        incrementTimes(0, 40);
        scene.run(KEEP.plusMinutes(2));
        // These would drop the old receipts if the owners of one region were enough.
        incrementTimes(0, 2);

        scene.heal();

        assertConvergesTo(43, ALL);
        keys.until("the document is folded", () -> IntStream.of(ALL).allMatch(node -> receipts(node) < 10));
        assertConvergesTo(43, ALL);
    }

    @Test
    void aBusyDocumentDropsItsOldReceiptsWithoutWaitingForAnotherRegion() {
        bootstrap("eu:3,us:3", "repair.purgeAfter", "24h");
        incrementTimes(3, 40);
        scene.run(KEEP);

        long before = scene.process(3).clock.monotonicMillis();
        incrementTimes(3, 1);
        assertThat(scene.process(3).clock.monotonicMillis() - before).isLessThan(RegionKeys.ROUND_TRIP.toMillis());
        scene.run(Duration.ofSeconds(1));
        incrementTimes(3, 1);

        assertConvergesTo(42, ALL);
        assertThat(receipts(0)).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void aDocumentIsFoldedWhileItsReceiptsAgeFasterThanARoundTakes() {
        bootstrap("eu:1,us:1", "replication.n", "1");
        scene.cut("us");
        for (int i = 0; i < 40; i++) {
            increment(0, "retried-" + i);
            increment(1, "retried-" + i);
        }
        incrementSteadily(500, () -> false);
        scene.heal();
        incrementSteadily(300, () -> doubledPatches() == 40);
        assertThat(doubledPatches()).isEqualTo(40);

        incrementSteadily(600, () -> doubledPatches() == 0);

        assertThat(doubledPatches()).isZero();
        assertConvergesTo(40 + sent, 0, 1);
    }

    /** Sends five patches a second, until the condition holds or the number is reached. */
    private void incrementSteadily(int maxPatches, BooleanSupplier done) {
        for (int i = 0; i < maxPatches && !done.getAsBoolean(); i++) {
            incrementTimes(0, 1);
            scene.run(Duration.ofMillis(200));
        }
    }

    private int doubledPatches() {
        return EntryCounts.of(Objects.requireNonNull(keys.storedRecord(0, "doc")))
                .doubledPatches();
    }

    @Test
    void aRemovalWaitsForTheVersionsThatItsContextCoversInAnotherRegion() {
        bootstrap("eu:3,us:3");
        RegionKeys.succeeds(patch(0, "{'add':{'':['a']}}", "Idempotency-Key", "a"));
        scene.run(Duration.ofSeconds(1));
        scene.cut("us");
        RegionKeys.succeeds(patch(0, "{'add':{'':['b']}}", "Idempotency-Key", "b"));
        String context = keys.get(0, "doc").header("Gramme-Context");

        assertThat(patch(3, "{'remove':{'':['b']}}", "Gramme-Context", context).status())
                .isEqualTo(503);

        scene.heal();
        scene.http.await(
                "the removal",
                () -> patch(3, "{'remove':{'':['b']}}", "Gramme-Context", context),
                response -> response.status() < 300);
        assertThat(keys.get(3, "doc").text()).isEqualTo("[\"a\"]");
    }

    @Test
    void aCounterStaysExactWhenARegionIsAddedAndThenLost() {
        bootstrap("eu:3");
        incrementTimes(0, 20);
        keys.addRegion("us");
        incrementTimes(1, 20);
        keys.untilAllRegionsServe();
        incrementTimes(3, 20);
        assertConvergesTo(60, ALL);

        scene.cut("us");
        increment(4, "retried");
        IntStream.of(scene.in("us")).forEach(scene.nodes::kill);
        increment(0, "retried");
        scene.run(Duration.ofSeconds(30));
        scene.commit(0, new Edit.RemoveRegion(scene.ring(3).region().id(), true));

        keys.until("the document is folded", () -> receipts(0) + receipts(1) + receipts(2) < 20);
        assertConvergesTo(61, 0, 1, 2);
    }

    @Test
    void aFieldSurvivesRetriesInOppositeOrdersOnBothSidesOfACut() {
        bootstrap("eu:3,us:3");
        scene.cut("us");
        int[] nodes = {0, 1, 3, 4};
        for (int i = 0; i < nodes.length; i++) {
            String value = List.of("1", "2", "2", "1").get(i);
            RegionKeys.succeeds(patch(nodes[i], "{'merge':" + value + "}", "Idempotency-Key", value));
        }
        scene.heal();

        assertConvergesTo(2, ALL);
    }
}
