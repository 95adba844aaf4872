package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.CrossRegionTraffic;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.RegionPurgeFixture;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgePrepare;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RelayMessage.RelayAck;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Purges and expiry in two regions. Nodes 0 to 2 are in eu, the home region, and 3 to 5 in us. */
@Tag("full")
class RegionPurgeSimTest {
    private static final int[] ALL_NODES = {0, 1, 2, 3, 4, 5};
    private static final Duration SECOND = Duration.ofSeconds(1);

    private RegionPurgeFixture purgeFixture;
    private RegionFixture fixture;

    private void bootstrap(String layout, String... settings) {
        purgeFixture = new RegionPurgeFixture(layout, settings);
        fixture = purgeFixture.regionFixture;
        purgeFixture.put(0, "k", "deleted");
        fixture.run(SECOND);
    }

    private void awaitPurged() {
        purgeFixture.runUntil(
                "the key is purged everywhere",
                () -> purgeFixture.nodesStoring("k", ALL_NODES).isEmpty());
    }

    /** riak_kv#1813 and #1869: a tombstone was reaped in one cluster only, and the value came back from the other. */
    @Test
    void aDeleteWithARemoteOwnerDownIsPurgedEverywhereOrNowhere() {
        bootstrap("eu:3,us:3");
        // The owner has this tombstone, so no hint for it blocks that purge.
        purgeFixture.delete(0, "earlier");
        fixture.run(SECOND);
        fixture.nodes.kill(5);
        purgeFixture.delete(0, "k");

        fixture.run(RegionPurgeFixture.PURGE_WAIT);
        assertThat(purgeFixture.nodesStoring("k", 0, 1, 2, 3, 4)).hasSize(5);
        assertThat(purgeFixture.nodesStoring("earlier", 0, 1, 2, 3, 4)).hasSize(5);

        fixture.http.startNodes(5);
        awaitPurged();
        assertThat(purgeFixture.nodesWithLedgerEntry("k", ALL_NODES)).hasSize(6);
        purgeFixture.runUntil(
                "the ledgers are empty",
                () -> purgeFixture.nodesWithLedgerEntry("k", ALL_NODES).isEmpty());
        assertThat(purgeFixture.get(5, "k").status()).isEqualTo(404);
    }

    @Test
    void aCutStopsPurgingAndTheHomeRegionResumesIt() {
        bootstrap("eu:3,us:3");
        fixture.cut("us");
        purgeFixture.delete(3, "k");

        fixture.run(RegionPurgeFixture.PURGE_WAIT);
        assertThat(purgeFixture.nodesStoring("k", ALL_NODES)).hasSize(6);

        fixture.crossRegion.reset();
        fixture.heal();
        awaitPurged();
        assertThat(purgeFixture.get(0, "k").status()).isEqualTo(404);
        assertThat(fixture.crossRegion.messagesOf(PurgePrepare.class))
                .extracting(CrossRegionTraffic.RecordedMessage::from)
                .containsOnly("eu");
    }

    @Test
    void aRelayFromBeforeTheDeleteRevivesNothingEvenInARegionThatWasAddedLater() {
        bootstrap("eu:3,us:3", "repair.ledgerKeep", "1h");
        Relay oldRelay =
                (Relay) fixture.crossRegion.messagesOf(Relay.class).get(0).message();
        purgeFixture.delete(0, "k");
        awaitPurged();
        purgeFixture.addRegion("ap");
        purgeFixture.awaitAllRegionsServing();

        ReplicaSetVersion current = ReplicaSetVersion.exactly(fixture.ring(0).epoch());
        Relay delayed = new Relay(oldRelay.partition(), current, oldRelay.quorum(), oldRelay.key(), oldRelay.record());
        assertThat(purgeFixture.request(0, 3, delayed)).isEqualTo(new RelayAck(true));
        assertThat(purgeFixture.request(0, 6, delayed)).isEqualTo(new RelayAck(true));

        assertThat(purgeFixture.nodesStoring("k", IntStream.range(0, 9).toArray()))
                .isEmpty();
    }

    @Test
    void aFillingRegionDefersPurges() {
        bootstrap("eu:3");
        purgeFixture.delete(0, "k");
        // A member that never reports its lag keeps the region from serving.
        fixture.nodes.intercept((node, message) -> node == 5 && message instanceof LagReport report
                ? new LagReport(report.epoch(), report.processId(), false, report.lags())
                : message);
        purgeFixture.addRegion("us");

        fixture.run(RegionPurgeFixture.PURGE_WAIT);
        assertThat(purgeFixture.nodesStoring("k", ALL_NODES)).hasSize(6);

        fixture.nodes.intercept((node, message) -> message);
        awaitPurged();
    }

    @Test
    void aMoveInAnotherRegionDefersPurges() {
        bootstrap("eu:3,us:3");
        purgeFixture.delete(0, "k");
        int addedNode = fixture.startNode("us");
        fixture.commit(0, new Edit.Replace(fixture.ringIndex(5), fixture.joiningNode(addedNode)));
        fixture.nodes.kill(addedNode);

        fixture.run(RegionPurgeFixture.PURGE_WAIT);

        assertThat(fixture.ring(0).isMovingAnywhere(fixture.ring(0).partition(RegionPurgeFixture.key("k"))))
                .isTrue();
        assertThat(fixture.crossRegion.messagesOf(PurgePrepare.class)).isEmpty();
        assertThat(purgeFixture.nodesStoring("k", ALL_NODES)).hasSize(6);
    }

    /** Notices do not remove a last-writer-wins tombstone, so only a round can. */
    @Test
    void anotherRegionCompletesAPurgeThatOnlyTheHomeRegionApplied() {
        purgeFixture = new RegionPurgeFixture("eu:3,us:3", "repair.ledgerKeep", "1h");
        fixture = purgeFixture.regionFixture;
        purgeFixture.configureBucket("lww");
        purgeFixture.put(0, "k", "deleted");
        purgeFixture.delete(0, "k");
        fixture.run(SECOND);
        Key key = RegionPurgeFixture.key("k");
        long hash = purgeFixture.records(0).versionHash(Objects.requireNonNull(purgeFixture.storedRecord(0, "k")));
        Ring ring = fixture.ring(0);
        for (int node : fixture.nodesIn("eu")) {
            purgeFixture.request(
                    3,
                    node,
                    new PurgeApply(ring.partition(key), ring.epoch(), List.of(new PurgeItem(key, hash, false))));
        }
        assertThat(purgeFixture.nodesStoring("k", ALL_NODES)).containsExactly(3, 4, 5);

        awaitPurged();
    }

    @Test
    void theRoundsOfSeveralPartitionsShareTheirRoundTrips() {
        bootstrap("eu:1,us:1", "replication.n", "1", "replication.partitions", "64");
        List<String> names = IntStream.range(0, 200).mapToObj(i -> "k" + i).toList();
        names.forEach(name -> purgeFixture.delete(0, name));
        fixture.run(SECOND);
        assertThat(names).allMatch(name -> purgeFixture.storedRecord(1, name) != null);
        purgeFixture.runUntil(
                "the first is purged",
                () -> names.stream().anyMatch(name -> purgeFixture.storedRecord(1, name) == null));

        // One partition at a time would need three round trips each, about 36 seconds.
        fixture.run(Duration.ofSeconds(18));

        assertThat(names).allMatch(name -> purgeFixture.nodesStoring(name, 0, 1).isEmpty());
    }

    @Test
    void aRegionThatIsCutOffStillEmptiesExpiredValues() {
        bootstrap("eu:3,us:3", "repair.purgeAfter", "24h");
        fixture.cut("us");
        // A restart forgets the other region's clocks at once; otherwise that takes an hour.
        IntStream.of(fixture.nodesIn("us")).forEach(fixture.nodes::kill);
        fixture.http.startNodes(fixture.nodesIn("us"));
        RegionPurgeFixture.assertSuccess(fixture.http.data(3).send("PUT", "/v1/kv/b/page?ttl=5s", "x".repeat(10_000)));

        fixture.run(Duration.ofMinutes(1));

        for (int node : fixture.nodesIn("us")) {
            assertThat(Objects.requireNonNull(purgeFixture.storedRecord(node, "page"))
                            .hasEmptiedValue())
                    .isTrue();
        }
    }
}
