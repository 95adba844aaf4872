package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgePrepare;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RelayMessage.Relayed;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Purges and expiry in two regions. Nodes 0 to 2 are in eu, the home region, and 3 to 5 in us. */
class RegionPurgeSimTest {
    private static final int[] ALL = {0, 1, 2, 3, 4, 5};
    private static final Duration SECOND = Duration.ofSeconds(1);

    private RegionKeys keys;
    private RegionScene scene;

    private void bootstrap(String layout, String... settings) {
        keys = new RegionKeys(layout, settings);
        scene = keys.scene;
        keys.put(0, "k", "deleted");
        scene.run(SECOND);
    }

    private void untilPurged() {
        keys.until("the key is purged everywhere", () -> keys.holders("k", ALL).isEmpty());
    }

    /** riak_kv#1813 and #1869: a tombstone was reaped in one cluster only, and the value came back from the other. */
    @Test
    void aDeleteWithARemoteOwnerDownIsPurgedEverywhereOrNowhere() {
        bootstrap("eu:3,us:3");
        // The owner has this tombstone, so no hint for it blocks that purge.
        keys.delete(0, "earlier");
        scene.run(SECOND);
        scene.nodes.kill(5);
        keys.delete(0, "k");

        scene.run(RegionKeys.PURGE);
        assertThat(keys.holders("k", 0, 1, 2, 3, 4)).hasSize(5);
        assertThat(keys.holders("earlier", 0, 1, 2, 3, 4)).hasSize(5);

        scene.http.startNodes(5);
        untilPurged();
        assertThat(keys.listing("k", ALL)).hasSize(6);
        keys.until("the ledgers are empty", () -> keys.listing("k", ALL).isEmpty());
        assertThat(keys.get(5, "k").status()).isEqualTo(404);
    }

    @Test
    void aCutStopsPurgingAndTheHomeRegionResumesIt() {
        bootstrap("eu:3,us:3");
        scene.cut("us");
        keys.delete(3, "k");

        scene.run(RegionKeys.PURGE);
        assertThat(keys.holders("k", ALL)).hasSize(6);

        scene.crossings.reset();
        scene.heal();
        untilPurged();
        assertThat(keys.get(0, "k").status()).isEqualTo(404);
        assertThat(scene.crossings.of(PurgePrepare.class))
                .extracting(Crossings.Crossing::from)
                .containsOnly("eu");
    }

    @Test
    void aRelayFromBeforeTheDeleteRevivesNothingEvenInARegionThatWasAddedLater() {
        bootstrap("eu:3,us:3", "repair.ledgerKeep", "1h");
        Relay old = (Relay) scene.crossings.of(Relay.class).get(0).message();
        keys.delete(0, "k");
        untilPurged();
        keys.addRegion("ap");
        keys.untilAllRegionsServe();

        ReplicaSetVersion current = ReplicaSetVersion.exactly(scene.ring(0).epoch());
        Relay delayed = new Relay(old.partition(), current, old.quorum(), old.key(), old.record());
        assertThat(keys.request(0, 3, delayed)).isEqualTo(new Relayed(true));
        assertThat(keys.request(0, 6, delayed)).isEqualTo(new Relayed(true));

        assertThat(keys.holders("k", IntStream.range(0, 9).toArray())).isEmpty();
    }

    @Test
    void aFillingRegionDefersPurges() {
        bootstrap("eu:3");
        keys.delete(0, "k");
        // A member that never reports its lag keeps the region from opening.
        scene.nodes.intercept((node, message) -> node == 5 && message instanceof LagReport report
                ? new LagReport(report.epoch(), report.process(), false, report.lags())
                : message);
        keys.addRegion("us");

        scene.run(RegionKeys.PURGE);
        assertThat(keys.holders("k", ALL)).hasSize(6);

        scene.nodes.intercept((node, message) -> message);
        untilPurged();
    }

    @Test
    void aMoveInAnotherRegionDefersPurges() {
        bootstrap("eu:3,us:3");
        keys.delete(0, "k");
        int added = scene.start("us");
        scene.commit(0, new Edit.Replace(scene.ringIndex(5), scene.joining(added)));
        scene.nodes.kill(added);

        scene.run(RegionKeys.PURGE);

        assertThat(scene.ring(0).isMovingAnywhere(scene.ring(0).partition(RegionKeys.key("k"))))
                .isTrue();
        assertThat(scene.crossings.of(PurgePrepare.class)).isEmpty();
        assertThat(keys.holders("k", ALL)).hasSize(6);
    }

    /** Notices do not remove a last-writer-wins tombstone, so only a round can. */
    @Test
    void anotherRegionCompletesAPurgeThatTheHomeRegionHasLeftBehind() {
        keys = new RegionKeys("eu:3,us:3", "repair.ledgerKeep", "1h");
        scene = keys.scene;
        keys.configureBucket("lww");
        keys.put(0, "k", "deleted");
        keys.delete(0, "k");
        scene.run(SECOND);
        Key key = RegionKeys.key("k");
        long hash = keys.records(0).versionHash(Objects.requireNonNull(keys.storedRecord(0, "k")));
        Ring ring = scene.ring(0);
        for (int node : scene.in("eu")) {
            keys.request(
                    3,
                    node,
                    new PurgeApply(ring.partition(key), ring.epoch(), List.of(new PurgeItem(key, hash, false))));
        }
        assertThat(keys.holders("k", ALL)).containsExactly(3, 4, 5);

        untilPurged();
    }

    @Test
    void theRoundsOfSeveralPartitionsShareTheirRoundTrips() {
        bootstrap("eu:1,us:1", "replication.n", "1", "replication.partitions", "64");
        List<String> names = IntStream.range(0, 200).mapToObj(i -> "k" + i).toList();
        names.forEach(name -> keys.delete(0, name));
        scene.run(SECOND);
        assertThat(names).allMatch(name -> keys.storedRecord(1, name) != null);
        keys.until("the first is purged", () -> names.stream().anyMatch(name -> keys.storedRecord(1, name) == null));

        // One partition at a time would need three round trips each, about 36 seconds.
        scene.run(Duration.ofSeconds(18));

        assertThat(names).allMatch(name -> keys.holders(name, 0, 1).isEmpty());
    }

    @Test
    void aRegionThatIsCutOffStillEmptiesExpiredValues() {
        bootstrap("eu:3,us:3", "repair.purgeAfter", "24h");
        scene.cut("us");
        // A restart forgets the other region's clocks at once; otherwise that takes an hour.
        IntStream.of(scene.in("us")).forEach(scene.nodes::kill);
        scene.http.startNodes(scene.in("us"));
        RegionKeys.succeeds(scene.http.data(3).send("PUT", "/v1/kv/b/page?ttl=5s", "x".repeat(10_000)));

        scene.run(Duration.ofMinutes(1));

        for (int node : scene.in("us")) {
            assertThat(Objects.requireNonNull(keys.storedRecord(node, "page")).holdsEmptied())
                    .isTrue();
        }
    }
}
