package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.plan.Edit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores from snapshots in two regions. The first nodes are in eu, the home region. */
@Tag("full")
class RegionRestoreSimTest {
    private RegionPurgeFixture purgeFixture;
    private RegionFixture fixture;
    private int[] allNodes;
    private final List<SimFiles> backups = new ArrayList<>();

    /** After the backup, one key is purged without a trace and another is written. */
    private void backUpThenPurgeAndWrite(String layout, String... settings) throws IOException {
        purgeFixture = new RegionPurgeFixture(layout, settings);
        fixture = purgeFixture.regionFixture;
        allNodes = IntStream.concat(IntStream.of(fixture.nodesIn("eu")), IntStream.of(fixture.nodesIn("us")))
                .toArray();
        purgeFixture.put(0, "purged", "old");
        purgeFixture.put(0, "kept", "old");
        fixture.run(Duration.ofSeconds(1));
        for (int node : allNodes) {
            backups.add(fixture.nodes.backUp(node));
        }
        purgeFixture.deleteAndAwaitLedgerExpiry("purged", allNodes);
        purgeFixture.put(0, "newer", "new");
        fixture.run(Duration.ofSeconds(5));
    }

    private void restore(int... nodes) {
        IntStream.of(nodes).forEach(fixture.nodes::kill);
        for (int node : nodes) {
            fixture.nodes.replaceDisk(node, backups.get(node));
        }
        IntStream.of(nodes).forEach(fixture.http::startWithoutWaiting);
        fixture.runUntil(
                "the stores are open",
                () -> IntStream.of(nodes).allMatch(node -> fixture.node(node).records(0) != null));
    }

    private boolean isTrusted(int... nodes) {
        return IntStream.of(nodes)
                .allMatch(node ->
                        fixture.node(node).shards.get(0).trust().untrusted().isEmpty());
    }

    /** Reads all the time, because a restored node must at no point serve the state of its backup. */
    private void awaitTrustedWithoutStaleReads(int... nodes) {
        for (int reads = 0; !isTrusted(nodes); reads++) {
            assertThat(reads).as("the restore completes").isLessThan(1_000);
            assertThat(purgeFixture.get(nodes[0], "purged").status()).isIn(404, 503);
            assertThat(purgeFixture.get(nodes[0], "newer").status()).isIn(200, 503);
            fixture.run(Duration.ofMillis(100));
        }
    }

    private void assertCurrentEverywhere() {
        // Long enough for the push rounds of the restored nodes.
        fixture.run(Duration.ofSeconds(30));
        assertThat(purgeFixture.nodesStoring("purged", allNodes)).isEmpty();
        for (int node : allNodes) {
            assertThat(purgeFixture.get(node, "kept").text()).isEqualTo("old");
            assertThat(purgeFixture.get(node, "newer").text()).isEqualTo("new");
        }
    }

    @Test
    void aRestoredRegionRevivesNoPurgedKeyAndCatchesUpBeforeItServes() throws Exception {
        backUpThenPurgeAndWrite("eu:3,us:3");

        restore(fixture.nodesIn("us"));

        awaitTrustedWithoutStaleReads(fixture.nodesIn("us"));
        assertCurrentEverywhere();
        assertThat(backups.get(3).list("quarantine")).hasSize(1);
    }

    @Test
    void aRestoredHomeRegionThatIsCutOffServesNothingAndBeginsNoTerm() throws Exception {
        backUpThenPurgeAndWrite("eu:4,us:3");
        fixture.cut("eu");
        restore(fixture.nodesIn("eu"));

        // Longer than the wait for a running cluster, which also delays a new term.
        fixture.run(Duration.ofMinutes(2));
        assertThat(fixture.ring(0).epoch().term()).isEqualTo(1);
        assertThat(purgeFixture.get(0, "purged").status()).isEqualTo(503);
        assertThat(purgeFixture.get(0, "kept").status()).isEqualTo(503);
        purgeFixture.put(0, "during", "the cut");

        fixture.heal();
        awaitTrustedWithoutStaleReads(fixture.nodesIn("eu"));
        assertCurrentEverywhere();
        assertThat(purgeFixture.get(6, "during").text()).isEqualTo("the cut");
    }

    @Test
    void aRestoredRegionStaysUntrustedUntilAnotherRegionHasPushed() throws Exception {
        backUpThenPurgeAndWrite("eu:3,us:3");
        AtomicBoolean blocked = new AtomicBoolean(true);
        fixture.nodes.intercept((node, message) -> blocked.get() && message instanceof RoundMessage.RoundRequest
                ? new RoundMessage.LagRequest()
                : message);
        restore(3, 4, 5);

        fixture.run(Duration.ofMinutes(1));
        assertThat(purgeFixture.get(3, "newer").status()).isIn(200, 503);
        assertThat(isTrusted(3)).isFalse();

        blocked.set(false);
        awaitTrustedWithoutStaleReads(3, 4, 5);
        assertCurrentEverywhere();
    }

    @Test
    void aRestoredRegionCanConfirmThePurgesThatItMissed() throws Exception {
        backUpThenPurgeAndWrite("eu:1,us:1", "replication.n", "1");
        restore(1);
        awaitTrustedWithoutStaleReads(1);

        restore(0);

        awaitTrustedWithoutStaleReads(0);
        assertCurrentEverywhere();
    }

    @Test
    void twoRestoredNodesDoNotConfirmEachOthersRecordsEvenWhileCutOff() throws Exception {
        backUpThenPurgeAndWrite("eu:3,us:3");
        fixture.cut("us");

        restore(3, 4);
        purgeFixture.runUntil(
                "the purged key is quarantined",
                () -> purgeFixture.nodesStoring("purged", allNodes).isEmpty());
        // They may have been the only owners in their region that had stored a write.
        fixture.heal();

        awaitTrustedWithoutStaleReads(3, 4);
        assertThat(purgeFixture.get(3, "newer").text()).isEqualTo("new");
        assertCurrentEverywhere();
    }

    @Test
    void aClusterThatIsRestoredWholeResumesFromItsSnapshotWithoutOneOfItsNodes() throws Exception {
        backUpThenPurgeAndWrite("eu:3,us:3");
        fixture.nodes.kill(5);

        restore(0, 1, 2, 3, 4);

        purgeFixture.runUntil("all are trusted", () -> isTrusted(0, 1, 2, 3, 4));
        for (int node : new int[] {0, 4}) {
            assertThat(fixture.ring(node).epoch().term()).isEqualTo(2);
            assertThat(purgeFixture.get(node, "purged").text()).isEqualTo("old");
            assertThat(purgeFixture.get(node, "newer").status()).isEqualTo(404);
        }
    }

    @Test
    void oneRestoredRegionResumesAloneOnceTheOtherIsDeclaredLost() throws Exception {
        backUpThenPurgeAndWrite("eu:3,us:3");
        IntStream.of(fixture.nodesIn("us")).forEach(fixture.nodes::kill);
        restore(fixture.nodesIn("eu"));
        fixture.run(Duration.ofSeconds(30));
        assertThat(purgeFixture.get(0, "kept").status()).isEqualTo(503);

        RegionPurgeFixture.assertSuccess(new PlanCalls(fixture, 0).post("recover", "{'lostRegion':'us'}"));

        purgeFixture.runUntil("all are trusted", () -> isTrusted(fixture.nodesIn("eu")));
        assertThat(purgeFixture.get(0, "kept").text()).isEqualTo("old");
    }

    @Test
    void theSoleOwnerInARegionRecoversDamagedRecordsFromAnotherRegion() throws Exception {
        backUpThenPurgeAndWrite("eu:1,us:1", "replication.n", "1", "repair.interval", "1d");
        Node damaged = fixture.node(1);
        damaged.control().execute(() -> {
            purgeFixture
                    .records(1)
                    .remove(ChangeCause.REPAIR, KeySpace.LIVE, RegionPurgeFixture.key("kept"), durability -> {});
            damaged.shards.trust().onLogDamage();
        });

        assertCurrentEverywhere();
    }

    @Test
    void aNodeThatLosesItsDiskDuringACutIsReplacedAfterIt() throws Exception {
        backUpThenPurgeAndWrite("eu:3,us:3");
        int lostIndex = fixture.ringIndex(5);
        fixture.cut("us");
        fixture.nodes.kill(5);
        int addedNode = fixture.startNode("us");

        purgeFixture.put(3, "during", "the cut");
        assertThat(purgeFixture.get(4, "newer").text()).isEqualTo("new");
        fixture.heal();
        fixture.run(Duration.ofSeconds(30));
        fixture.commit(0, new Edit.Replace(lostIndex, fixture.joiningNode(addedNode)));
        fixture.awaitBalanced();

        allNodes = new int[] {0, 1, 2, 3, 4, addedNode};
        assertCurrentEverywhere();
        assertThat(purgeFixture.nodesStoring("during", allNodes)).hasSize(6);
    }
}
