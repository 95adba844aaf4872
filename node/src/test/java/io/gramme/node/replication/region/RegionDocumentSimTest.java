package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.RegionPurgeFixture;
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
@Tag("full")
class RegionDocumentSimTest {
    private static final int[] ALL_NODES = {0, 1, 2, 3, 4, 5};
    private static final Duration RECEIPT_RETENTION = Duration.ofMillis(PatchReceipts.RETENTION_MILLIS);

    private RegionPurgeFixture purgeFixture;
    private RegionFixture fixture;
    private int patchesSent;

    private void bootstrap(String layout, String... settings) {
        purgeFixture = new RegionPurgeFixture(layout, settings);
        fixture = purgeFixture.regionFixture;
        purgeFixture.configureBucket("merge");
    }

    private Response patch(int node, String json, String header, String value) {
        Map<String, String> headers = Map.of("Content-Type", "application/vnd.gramme.patch+json", header, value);
        byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return fixture.http.data(node).request("PATCH", "/v1/kv/b/doc", headers, body);
    }

    private void patchWithTtl(int node, String json, int seconds) {
        Map<String, String> headers = Map.of("Content-Type", "application/vnd.gramme.patch+json");
        byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        RegionPurgeFixture.assertSuccess(
                fixture.http.data(node).request("PATCH", "/v1/kv/b/doc?ttl=" + seconds + "s", headers, body));
    }

    private void increment(int node, String id) {
        RegionPurgeFixture.assertSuccess(patch(node, "{'inc':{'':1}}", "Idempotency-Key", id));
    }

    private void incrementTimes(int node, int times) {
        IntStream.range(0, times).forEach(i -> increment(node, "patch-" + patchesSent++));
    }

    private long receiptCount(int node) {
        return Objects.requireNonNull(purgeFixture.storedRecord(node, "doc")).siblings().stream()
                .filter(sibling -> sibling.entry() instanceof DocumentEntry.PatchReceipt)
                .count();
    }

    private void assertConvergesTo(int count, int... nodes) {
        purgeFixture.runUntil(
                "the owners agree",
                () -> IntStream.of(nodes)
                        .allMatch(node -> Objects.equals(
                                purgeFixture.storedRecord(node, "doc"), purgeFixture.storedRecord(nodes[0], "doc"))));
        for (int node : nodes) {
            assertThat(purgeFixture.get(node, "doc").text()).isEqualTo(Integer.toString(count));
        }
    }

    @Test
    @Tag("slow")
    void bothSidesOfACutAcceptMorePatchesThanThereAreReceiptsAndTheCounterIsExact() {
        bootstrap("eu:1,us:1", "replication.n", "1");
        fixture.cut("us");
        for (int quarterHour = 0; quarterHour < 14; quarterHour++) {
            incrementTimes(0, 100);
            incrementTimes(1, 100);
            fixture.run(Duration.ofMinutes(15));
        }
        // The first 256 may have a twin on the other side.
        assertThat(List.of(receiptCount(0), receiptCount(1))).containsOnly(PatchReceipts.MAX_RECEIPTS + 256L);

        fixture.heal();

        purgeFixture.runUntil("the document is folded", () -> receiptCount(0) == 1 && receiptCount(1) == 1);
        assertConvergesTo(2_800, 0, 1);
    }

    @Test
    void aPatchInALaggingRegionDoesNotUndoARenewal() {
        bootstrap("eu:3,us:3");
        patchWithTtl(0, "{'inc':{'':5}}", 20);
        assertConvergesTo(5, ALL_NODES);
        fixture.cut("us");
        patchWithTtl(0, "{'renew':true}", 3600);
        fixture.run(Duration.ofSeconds(25));
        patchWithTtl(3, "{'inc':{'':1}}", 3600);
        assertThat(purgeFixture.get(3, "doc").text()).isEqualTo("1");

        fixture.heal();

        assertConvergesTo(6, ALL_NODES);
    }

    @Test
    void aPatchThatIsRetriedInAnotherRegionCountsOnceHoweverLongTheCutLasts() {
        bootstrap("eu:3,us:3");
        fixture.cut("us");
        increment(0, "retried");
        increment(3, "retried");
        incrementTimes(0, 40);
        fixture.run(RECEIPT_RETENTION.plusMinutes(2));
        // These would drop the old receipts if the owners of one region were enough.
        incrementTimes(0, 2);

        fixture.heal();

        assertConvergesTo(43, ALL_NODES);
        purgeFixture.runUntil(
                "the document is folded", () -> IntStream.of(ALL_NODES).allMatch(node -> receiptCount(node) < 10));
        assertConvergesTo(43, ALL_NODES);
    }

    @Test
    void aBusyDocumentDropsItsOldReceiptsWithoutWaitingForAnotherRegion() {
        bootstrap("eu:3,us:3", "repair.purgeAfter", "24h");
        incrementTimes(3, 40);
        fixture.run(RECEIPT_RETENTION);

        long startMillis = fixture.process(3).clock.monotonicMillis();
        incrementTimes(3, 1);
        assertThat(fixture.process(3).clock.monotonicMillis() - startMillis)
                .isLessThan(RegionPurgeFixture.ROUND_TRIP.toMillis());
        fixture.run(Duration.ofSeconds(1));
        incrementTimes(3, 1);

        assertConvergesTo(42, ALL_NODES);
        assertThat(receiptCount(0)).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void aDocumentIsFoldedWhileItsReceiptsAgeFasterThanARoundTakes() {
        bootstrap("eu:1,us:1", "replication.n", "1");
        fixture.cut("us");
        for (int i = 0; i < 40; i++) {
            increment(0, "retried-" + i);
            increment(1, "retried-" + i);
        }
        incrementSteadily(500, () -> false);
        fixture.heal();
        incrementSteadily(300, () -> duplicatedPatches() == 40);
        assertThat(duplicatedPatches()).isEqualTo(40);

        incrementSteadily(600, () -> duplicatedPatches() == 0);

        assertThat(duplicatedPatches()).isZero();
        assertConvergesTo(40 + patchesSent, 0, 1);
    }

    /** Sends five patches a second, until the condition holds or the number is reached. */
    private void incrementSteadily(int maxPatches, BooleanSupplier done) {
        for (int i = 0; i < maxPatches && !done.getAsBoolean(); i++) {
            incrementTimes(0, 1);
            fixture.run(Duration.ofMillis(200));
        }
    }

    private int duplicatedPatches() {
        return EntryCounts.of(Objects.requireNonNull(purgeFixture.storedRecord(0, "doc")))
                .doubledPatches();
    }

    @Test
    void aRemovalWaitsForTheVersionsThatItsContextCoversInAnotherRegion() {
        bootstrap("eu:3,us:3");
        RegionPurgeFixture.assertSuccess(patch(0, "{'add':{'':['a']}}", "Idempotency-Key", "a"));
        fixture.run(Duration.ofSeconds(1));
        fixture.cut("us");
        RegionPurgeFixture.assertSuccess(patch(0, "{'add':{'':['b']}}", "Idempotency-Key", "b"));
        String context = purgeFixture.get(0, "doc").header("Gramme-Context");

        assertThat(patch(3, "{'remove':{'':['b']}}", "Gramme-Context", context).status())
                .isEqualTo(503);

        fixture.heal();
        fixture.http.await(
                "the removal",
                () -> patch(3, "{'remove':{'':['b']}}", "Gramme-Context", context),
                response -> response.status() < 300);
        assertThat(purgeFixture.get(3, "doc").text()).isEqualTo("[\"a\"]");
    }

    @Test
    void aCounterStaysExactWhenARegionIsAddedAndThenLost() {
        bootstrap("eu:3");
        incrementTimes(0, 20);
        purgeFixture.addRegion("us");
        incrementTimes(1, 20);
        purgeFixture.awaitAllRegionsServing();
        incrementTimes(3, 20);
        assertConvergesTo(60, ALL_NODES);

        fixture.cut("us");
        increment(4, "retried");
        IntStream.of(fixture.nodesIn("us")).forEach(fixture.nodes::kill);
        increment(0, "retried");
        fixture.run(Duration.ofSeconds(30));
        fixture.commit(0, new Edit.RemoveRegion(fixture.ring(3).region().id(), true));

        purgeFixture.runUntil("the document is folded", () -> receiptCount(0) + receiptCount(1) + receiptCount(2) < 20);
        assertConvergesTo(61, 0, 1, 2);
    }

    @Test
    void aFieldSurvivesRetriesInOppositeOrdersOnBothSidesOfACut() {
        bootstrap("eu:3,us:3");
        fixture.cut("us");
        int[] nodes = {0, 1, 3, 4};
        for (int i = 0; i < nodes.length; i++) {
            String value = List.of("1", "2", "2", "1").get(i);
            RegionPurgeFixture.assertSuccess(patch(nodes[i], "{'merge':" + value + "}", "Idempotency-Key", value));
        }
        fixture.heal();

        assertConvergesTo(2, ALL_NODES);
    }
}
