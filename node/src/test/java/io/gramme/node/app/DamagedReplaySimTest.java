package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.node.store.storage.sim.LogFiles;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node replays a log that has lost the removal of a purged key, but still holds the key's old value. */
@Tag("full")
class DamagedReplaySimTest {
    private static final Key PURGED = Key.of("cart", "purged");
    private static final Key KEPT = Key.of("cart", "kept");
    private static final String KEPT_VALUE = "kept ".repeat(2_000);
    private static final Duration REPAIR_WAIT = Duration.ofSeconds(20);

    private PurgeFixture fixture;
    private int removalSegment;

    /** Leaves each node with the puts in one segment, which stays mostly live, and the purge in a later one. */
    private void purge(int size) throws Exception {
        String quorum = size == 1 ? "1" : "2";
        fixture = PurgeFixture.of(5, size, FeatureLevel.SUPPORTED, new String[] {
            "repair.ledgerKeep",
            "1m",
            "repair.interval",
            "10s",
            "storage.compression",
            "false",
            "replication.n",
            Integer.toString(size),
            "replication.r",
            quorum,
            "replication.w",
            quorum
        });
        fixture.put(0, PURGED, "deleted");
        fixture.put(0, KEPT, KEPT_VALUE);
        startNewSegments();
        removalSegment = LogFiles.all(files(0)).get(LogFiles.all(files(0)).size() - 1);
        fixture.put(0, Key.of("cart", "beside the removal"), KEPT_VALUE);
        fixture.delete(0, PURGED);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(IntStream.range(0, size))
                .allMatch(node -> fixture.storedRecord(node, PURGED) == null && !fixture.isInLedger(node, PURGED));
        startNewSegments();
    }

    private void startNewSegments() throws Exception {
        fixture.run(Duration.ofSeconds(1));
        for (int node = 0; node < fixture.nodes.size(); node++) {
            fixture.kill(node);
            fixture.restart(node);
        }
        fixture.run(Duration.ofSeconds(5));
    }

    private SimFiles files(int node) {
        return fixture.nodes.get(node).spec.files;
    }

    private void damageRemoval(int node) throws IOException {
        String path = SegmentFile.path(removalSegment);
        for (long offset = 0; offset < files(node).size(path); offset += 16) {
            files(node).flipBit(path, offset, 0);
        }
    }

    private void deleteIndex(int node) throws IOException {
        for (String group : files(node).list("index")) {
            for (String name : files(node).list("index/" + group)) {
                files(node).delete("index/" + group + "/" + name);
            }
        }
    }

    private void stopAndDamage(int node) throws IOException {
        fixture.nodes.get(node).stop();
        damageRemoval(node);
        deleteIndex(node);
    }

    /** Starts a node without waiting for it. */
    private Process start(int node) throws Exception {
        fixture.nodes.set(node, fixture.cluster.start(fixture.nodes.get(node).spec));
        return fixture.nodes.get(node);
    }

    private void assertStaysDeleted() {
        fixture.run(REPAIR_WAIT);
        assertThat(fixture.isPurged(PURGED)).as("no owner has the purged key").isTrue();
        assertThat(fixture.read(0, PURGED, 3)).isInstanceOf(ReadResult.NotFound.class);
        assertThat(fixture.read(0, KEPT, 3)).isInstanceOf(ReadResult.Found.class);
    }

    @Test
    void anIndexRebuildRevivesNoPurgedKey() throws Exception {
        purge(3);
        stopAndDamage(0);

        Process restarted = start(0);

        fixture.cluster.runUntil("the node is ready", restarted.node::isReady);
        assertThat(restarted.node.identity().current().votesAfterEpoch())
                .as("the node's votes on rings are intact")
                .isNotEqualTo(DiskIdentity.PEER_EPOCH_UNKNOWN);
        assertStaysDeleted();
        assertThat(files(0).exists("DAMAGED")).isFalse();
    }

    @Test
    void aCrashReplayRevivesNoPurgedKey() throws Exception {
        purge(3);
        fixture.kill(0);
        damageRemoval(0);

        fixture.restart(0);

        assertStaysDeleted();
    }

    /** The first rebuild replaces the manifest, which was the only evidence that the segment is needed. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 5, 1_000})
    void aMissingSegmentRevivesNoPurgedKeyDespiteACrash(int crashAfterMillis) throws Exception {
        purge(3);
        fixture.nodes.get(0).stop();
        files(0).delete(SegmentFile.path(removalSegment));
        files(0).forceDirectory(SegmentFile.DIRECTORY);
        deleteIndex(0);
        fixture.isolate(0);
        start(0);
        if (crashAfterMillis >= 0) {
            fixture.run(Duration.ofMillis(crashAfterMillis));
        }
        fixture.kill(0);
        fixture.cluster.net.heal();

        fixture.restart(0);

        assertStaysDeleted();
    }

    @Test
    void keepsAWriteThatOnlyTheDamagedNodeHolds() throws Exception {
        purge(3);
        // The same key is in a partition whose purge horizon has risen.
        fixture.isolate(0);
        fixture.putAlone(0, PURGED, "written again");
        fixture.kill(0);
        damageRemoval(0);
        deleteIndex(0);
        fixture.cluster.net.heal();

        fixture.restart(0);
        fixture.run(REPAIR_WAIT);

        assertThat(fixture.storedRecord(1, PURGED)).isNotNull();
        assertThat(fixture.get(1, PURGED)).containsExactly("written again");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aClusterWithoutAnIntactNodeServesItsRemainingKeys(int size) throws Exception {
        purge(size);
        for (int node = 0; node < size; node++) {
            stopAndDamage(node);
        }

        for (int node = 0; node < size; node++) {
            start(node);
        }
        fixture.awaitServing();
        fixture.run(REPAIR_WAIT);

        assertThat(fixture.get(0, KEPT)).containsExactly(KEPT_VALUE);
        assertThat(fixture.read(0, Key.of("cart", "never written"), size)).isInstanceOf(ReadResult.NotFound.class);
    }
}
