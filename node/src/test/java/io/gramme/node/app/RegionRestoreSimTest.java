package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.Space;
import io.gramme.ring.plan.Edit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Restores from snapshots in two regions. The first nodes are in eu, the home region. */
class RegionRestoreSimTest {
    private RegionKeys keys;
    private RegionScene scene;
    private int[] all;
    private final List<SimFiles> backups = new ArrayList<>();

    /** After the backup, one key is purged without a trace and another is written. */
    private void backUpAndMoveOn(String layout, String... settings) throws IOException {
        keys = new RegionKeys(layout, settings);
        scene = keys.scene;
        all = IntStream.concat(IntStream.of(scene.in("eu")), IntStream.of(scene.in("us")))
                .toArray();
        keys.put(0, "purged", "old");
        keys.put(0, "kept", "old");
        scene.run(Duration.ofSeconds(1));
        for (int node : all) {
            backups.add(scene.nodes.backUp(node));
        }
        keys.deleteWithoutTrace("purged", all);
        keys.put(0, "newer", "new");
        scene.run(Duration.ofSeconds(5));
    }

    private void restore(int... nodes) {
        IntStream.of(nodes).forEach(scene.nodes::kill);
        for (int node : nodes) {
            scene.nodes.replaceDisk(node, backups.get(node));
        }
        IntStream.of(nodes).forEach(scene.http::launch);
        scene.runUntil(
                "the stores are open",
                () -> IntStream.of(nodes).allMatch(node -> scene.node(node).records(0) != null));
    }

    private boolean isTrusted(int... nodes) {
        return IntStream.of(nodes)
                .allMatch(node ->
                        scene.node(node).shards.get(0).trust().untrusted().isEmpty());
    }

    /** Reads all the time, because a restored node must at no point serve the state of its backup. */
    private void untilTrustedWithoutOldReads(int... nodes) {
        for (int reads = 0; !isTrusted(nodes); reads++) {
            assertThat(reads).as("the restore completes").isLessThan(1_000);
            assertThat(keys.get(nodes[0], "purged").status()).isIn(404, 503);
            assertThat(keys.get(nodes[0], "newer").status()).isIn(200, 503);
            scene.run(Duration.ofMillis(100));
        }
    }

    private void assertCurrentEverywhere() {
        // Long enough for the push rounds of the restored nodes.
        scene.run(Duration.ofSeconds(30));
        assertThat(keys.holders("purged", all)).isEmpty();
        for (int node : all) {
            assertThat(keys.get(node, "kept").text()).isEqualTo("old");
            assertThat(keys.get(node, "newer").text()).isEqualTo("new");
        }
    }

    @Test
    void aRestoredRegionRevivesNoPurgedKeyAndCatchesUpBeforeItServes() throws Exception {
        backUpAndMoveOn("eu:3,us:3");

        restore(scene.in("us"));

        untilTrustedWithoutOldReads(scene.in("us"));
        assertCurrentEverywhere();
        assertThat(backups.get(3).list("quarantine")).hasSize(1);
    }

    @Test
    void aRestoredHomeRegionThatIsCutOffServesNothingAndBeginsNoTerm() throws Exception {
        backUpAndMoveOn("eu:4,us:3");
        scene.cut("eu");
        restore(scene.in("eu"));

        // Longer than the wait for a running cluster, which also delays a new term.
        scene.run(Duration.ofMinutes(2));
        assertThat(scene.ring(0).epoch().term()).isEqualTo(1);
        assertThat(keys.get(0, "purged").status()).isEqualTo(503);
        assertThat(keys.get(0, "kept").status()).isEqualTo(503);
        keys.put(0, "during", "the cut");

        scene.heal();
        untilTrustedWithoutOldReads(scene.in("eu"));
        assertCurrentEverywhere();
        assertThat(keys.get(6, "during").text()).isEqualTo("the cut");
    }

    @Test
    void aRestoredRegionCanConfirmThePurgesThatItMissed() throws Exception {
        backUpAndMoveOn("eu:1,us:1", "replication.n", "1");
        restore(1);
        untilTrustedWithoutOldReads(1);

        restore(0);

        untilTrustedWithoutOldReads(0);
        assertCurrentEverywhere();
    }

    @Test
    void twoRestoredNodesDoNotConfirmEachOthersRecordsEvenWhileCutOff() throws Exception {
        backUpAndMoveOn("eu:3,us:3");
        scene.cut("us");

        restore(3, 4);
        keys.until(
                "the purged key is quarantined",
                () -> keys.holders("purged", all).isEmpty());
        // They may have been the only owners in their region that had stored a write.
        scene.heal();

        untilTrustedWithoutOldReads(3, 4);
        assertThat(keys.get(3, "newer").text()).isEqualTo("new");
        assertCurrentEverywhere();
    }

    @Test
    void aClusterThatIsRestoredWholeResumesFromItsSnapshotWithoutOneOfItsNodes() throws Exception {
        backUpAndMoveOn("eu:3,us:3");
        scene.nodes.kill(5);

        restore(0, 1, 2, 3, 4);

        keys.until("all are trusted", () -> isTrusted(0, 1, 2, 3, 4));
        for (int node : new int[] {0, 4}) {
            assertThat(scene.ring(node).epoch().term()).isEqualTo(2);
            assertThat(keys.get(node, "purged").text()).isEqualTo("old");
            assertThat(keys.get(node, "newer").status()).isEqualTo(404);
        }
    }

    @Test
    void oneRestoredRegionResumesAloneOnceTheOtherIsGivenUp() throws Exception {
        backUpAndMoveOn("eu:3,us:3");
        IntStream.of(scene.in("us")).forEach(scene.nodes::kill);
        restore(scene.in("eu"));
        scene.run(Duration.ofSeconds(30));
        assertThat(keys.get(0, "kept").status()).isEqualTo(503);

        RegionKeys.succeeds(new PlanCalls(scene, 0).post("recover", "{'lostRegion':'us'}"));

        keys.until("all are trusted", () -> isTrusted(scene.in("eu")));
        assertThat(keys.get(0, "kept").text()).isEqualTo("old");
    }

    @Test
    void theOnlyOwnerInARegionRegainsFromAnotherWhatDamageHasDestroyed() throws Exception {
        backUpAndMoveOn("eu:1,us:1", "replication.n", "1", "repair.interval", "1d");
        Node damaged = scene.node(1);
        damaged.control().execute(() -> {
            keys.records(1).remove(Cause.REPAIR, Space.LIVE, RegionKeys.key("kept"), durability -> {});
            damaged.shards.trust().onLogDamage();
        });

        assertCurrentEverywhere();
    }

    @Test
    void aNodeThatLosesItsDiskDuringACutIsReplacedAfterIt() throws Exception {
        backUpAndMoveOn("eu:3,us:3");
        int emptied = scene.ringIndex(5);
        scene.cut("us");
        scene.nodes.kill(5);
        int added = scene.start("us");

        keys.put(3, "during", "the cut");
        assertThat(keys.get(4, "newer").text()).isEqualTo("new");
        scene.heal();
        scene.run(Duration.ofSeconds(30));
        scene.commit(0, new Edit.Replace(emptied, scene.joining(added)));
        scene.untilBalanced();

        all = new int[] {0, 1, 2, 3, 4, added};
        assertCurrentEverywhere();
        assertThat(keys.holders("during", all)).hasSize(6);
    }
}
