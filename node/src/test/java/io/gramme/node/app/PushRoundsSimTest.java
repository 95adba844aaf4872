package io.gramme.node.app;

import static io.gramme.node.app.RegionReplicas.ROUND_TRIP;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.RoundMessage.RoundRequest;
import io.gramme.node.cluster.transport.TransferMessage.Wanted;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a region catches up after a cut. Nodes 0 to 2 are in eu, and 3 to 5 in us. */
class PushRoundsSimTest {
    private RegionScene scene;
    private RegionReplicas replicas;

    private void bootstrap(String layout, Map<String, String> settings) {
        scene = RegionScene.bootstrap(layout, ROUND_TRIP, settings);
        replicas = new RegionReplicas(scene);
        replicas.untilAllCaughtUp();
    }

    @Test
    void bothSidesConvergeAfterALongCutThatStoresNothingForTheOtherRegion() {
        assertConvergenceAfter(Duration.ofMinutes(11));
    }

    @Test
    @Tag("slow")
    void bothSidesConvergeAfterACutOfSixHours() {
        assertConvergenceAfter(Duration.ofHours(6));
    }

    /** The scenario of dynomite#699, in which the writes of a split never arrived. */
    private void assertConvergenceAfter(Duration cut) {
        bootstrap("eu:3,us:3", Map.of("node.shards", "2"));
        scene.cut("us");
        List<String> keys = new ArrayList<>(replicas.putAll(0, "eu", 40, 100));
        keys.addAll(replicas.putAll(3, "us", 40, 100));
        replicas.put(1, "both", "eu");
        replicas.put(4, "both", "us");
        scene.run(Duration.ofMinutes(1));
        double stored = replicas.metric(0, "gramme_log_written_bytes_total");
        assertThat(stored).isPositive();

        scene.run(cut.minusMinutes(1));

        assertThat(replicas.metric(0, "gramme_log_written_bytes_total")).isEqualTo(stored);
        assertThat(IntStream.range(0, 6))
                .allSatisfy(node -> assertThat(replicas.metric(node, "gramme_hints_pending"))
                        .isZero());
        assertThat(replicas.metric(0, "gramme_region_lag_seconds{region=\"us\"}"))
                .isBetween(cut.toSeconds() - 2.0, cut.toSeconds() + 10.0);
        assertThat(replicas.metric(0, "gramme_region_relays_total{outcome=\"missed\"}"))
                .isEqualTo(40);

        scene.heal();
        replicas.untilAllCaughtUp();

        assertThat(keys)
                .allSatisfy(key ->
                        assertThat(replicas.holders(key, 0, 1, 2, 3, 4, 5)).isEqualTo(6));
        assertThat(IntStream.range(0, 6))
                .allSatisfy(node ->
                        assertThat(replicas.record(node, "both").siblings()).hasSize(2));
        assertThat(replicas.metric(0, "gramme_region_lag_seconds{region=\"us\"}"))
                .isZero();
        assertThat(replicas.metric(0, "gramme_region_partitions_due{region=\"us\"}"))
                .isZero();
    }

    @Test
    void sendsEachChangedRecordOnceAndNoneThatIsNewerThere() {
        bootstrap("eu:3,us:3", Map.of("replication.partitions", "4"));
        List<String> keys = replicas.putAll(0, "k", 1_200, 1_000);
        scene.run(Duration.ofSeconds(1));
        scene.cut("us");
        List<String> changed = keys.subList(0, 120);
        for (int i = 0; i < changed.size(); i++) {
            replicas.put(i % 6, changed.get(i), "w".repeat(1_000));
        }
        scene.run(Duration.ofSeconds(30));

        scene.crossings.reset();
        scene.heal();
        replicas.untilAllCaughtUp();

        assertThat(replicas.pushed())
                .containsExactlyInAnyOrderElementsOf(
                        changed.stream().map(key -> Key.of("b", key)).toList());
        long bytes = scene.crossings.bytes(RoundRequest.class, RoundAck.class, Wanted.class, AntiEntropyMessage.class);
        assertThat(bytes).isLessThan((long) (2.5 * changed.size() * 1_000));
    }

    @Test
    void keepsToTheThrottle() {
        bootstrap("eu:1,us:1", Map.of("regions.throttle", "64KiB/s", "replication.n", "1"));
        scene.cut("us");
        replicas.putAll(0, "k", 128, 10 << 10);
        scene.run(Duration.ofSeconds(15));
        scene.crossings.reset();
        scene.heal();
        scene.runUntil("the first record has arrived", () -> !replicas.pushed().isEmpty());

        scene.run(Duration.ofSeconds(10));
        assertThat(replicas.pushed().size()).isBetween(52, 68);

        replicas.untilAllCaughtUp();
        assertThat(replicas.pushed()).hasSize(128);
    }

    @Test
    void fillsALongLinkWithLargeBatchesOfSeveralPartitions() {
        bootstrap("eu:1,us:1", Map.of("replication.n", "1"));
        scene.cut("us");
        List<String> keys = replicas.putAll(0, "k", 400, 10_000);
        scene.run(Duration.ofSeconds(15));
        scene.crossings.reset();
        scene.heal();
        scene.runUntil("the first record has arrived", () -> !replicas.pushed().isEmpty());

        scene.run(ROUND_TRIP.multipliedBy(7));

        assertThat(keys.stream().filter(key -> replicas.holders(key, 1) == 0).count())
                .isZero();
    }

    @Test
    void completesRoundsWhileBothRegionsWriteContinuously() {
        bootstrap("eu:3,us:3", Map.of("replication.partitions", "1"));
        scene.cut("us");
        replicas.put(0, "missed", "v");
        scene.run(Duration.ofSeconds(20));
        scene.heal();
        scene.runUntil(
                "us is back",
                () -> scene.node(0).views(0).current().peer(scene.ringIndex(3)).reachable());

        for (int i = 0; i < 300; i++) {
            replicas.put(0, "hot", "v" + i);
            replicas.put(3, "hot-there", "v" + i);
            scene.run(Duration.ofMillis(50));
        }

        assertThat(replicas.lag(0, "us").partitionsDue()).isZero();
        assertThat(replicas.lag(0, "us").millis()).isBetween(150L, 250L);
        assertThat(replicas.holders("missed", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void countsARoundOnlyWhenAMajorityHoldsWhatTheGatewayAlreadyHad() {
        bootstrap("eu:3,us:3", Map.of());
        scene.cut("us");
        replicas.put(0, "k", "v");
        scene.run(Duration.ofSeconds(20));
        replicas.plant(replicas.owners("us", "k")[0], "k", replicas.record(0, "k"));

        scene.crossings.reset();
        scene.heal();
        replicas.untilCaughtUp(0);

        assertThat(replicas.pushed()).isEmpty();
        assertThat(replicas.holders("k", 3, 4, 5)).isGreaterThanOrEqualTo(2);
    }

    @Test
    void staysDueWhileOnlyAMinorityOfTheOtherRegionIsUp() {
        bootstrap("eu:3,us:3", Map.of());
        scene.nodes.kill(4);
        scene.nodes.kill(5);
        replicas.put(0, "k", "v");
        scene.run(Duration.ofMinutes(1));

        assertThat(replicas.holders("k", 3)).isOne();
        assertThat(replicas.lag(0, "us").millis()).isGreaterThan(58_000);

        scene.http.startNodes(4);
        replicas.untilCaughtUp(0);
        assertThat(replicas.holders("k", 3, 4)).isEqualTo(2);
    }

    /** The scenario of riak_repl#681, in which one object seemed to block the queue. */
    @Test
    void aRefusedRecordKeepsItsPartitionDueButDelaysNoOther() {
        bootstrap("eu:1,us:1", Map.of("replication.n", "1", "replication.partitions", "1"));
        scene.cut("us");
        List<String> keys = replicas.putAll(0, "k", 40, 2_000);
        scene.run(Duration.ofSeconds(15));
        Key garbled = keys.stream()
                .map(key -> Key.of("b", key))
                .min((one, other) -> Long.compareUnsigned(one.hash(), other.hash()))
                .orElseThrow();
        scene.nodes.intercept((node, message) -> message instanceof RoundMessage.RoundRecords batch
                ? new RoundMessage.RoundRecords(
                        batch.partition(),
                        batch.epoch(),
                        batch.records().stream()
                                .map(each -> each.key().equals(garbled)
                                        ? new AntiEntropyMessage.Keyed(garbled, new byte[] {-1})
                                        : each)
                                .toList())
                : message);
        scene.heal();
        scene.run(Duration.ofSeconds(30));

        assertThat(keys.stream().filter(key -> replicas.holders(key, 1) == 1)).hasSize(39);
        assertThat(replicas.lag(0, "us").partitionsDue()).isOne();

        scene.nodes.intercept((node, message) -> message);
        replicas.untilAllCaughtUp();
        assertThat(keys).allSatisfy(key -> assertThat(replicas.holders(key, 1)).isOne());
    }

    @Test
    void aPeriodicRoundDeliversWhatNoMarkCovers() {
        bootstrap("eu:3,us:3", Map.of("repair.interval", "1m"));
        KeyRecord unrelayed = RegionReplicas.foreignRecord();
        IntStream.range(0, 3).forEach(node -> replicas.plant(node, "k", unrelayed));

        scene.run(Duration.ofMinutes(1));

        assertThat(replicas.holders("k", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void pushesAPartitionAgainOnRequestEvenAcrossACut() {
        bootstrap("eu:3,us:3", Map.of());
        replicas.plant(1, "k", RegionReplicas.foreignRecord());
        scene.cut("us");
        scene.node(3)
                .control()
                .execute(() -> scene.node(3).shards.get(0).regions().requestPush(replicas.partition(3, "k")));
        scene.run(Duration.ofSeconds(30));

        scene.heal();

        scene.runUntil("us has the key", () -> replicas.holders("k", 3, 4, 5) == 3);
    }

    @Test
    void neverPushesARestoredRecordThatWasPurgedSince() throws IOException {
        bootstrap("eu:3,us:3", Map.of("repair.purgeAfter", "1m", "repair.ledgerKeep", "1m"));
        replicas.put(0, "k", "v");
        scene.run(Duration.ofSeconds(1));
        SimFiles backup = scene.nodes.backUp(0);
        replicas.delete(0, "k");
        scene.run(Duration.ofMinutes(3));
        scene.http.await(
                "the key is purged and forgotten",
                () -> IntStream.range(0, 6).allMatch(node -> replicas.isForgotten(node, "k")),
                done -> done);
        IntStream.range(0, 3).forEach(scene.nodes::kill);
        scene.nodes.replaceDisk(0, backup);

        scene.http.launch(0);
        scene.run(Duration.ofSeconds(40));
        assertThat(replicas.holders("k", 3, 4, 5)).isZero();

        scene.http.startNodes(1, 2);
        replicas.untilAllCaughtUp();
        assertThat(replicas.holders("k", 0, 1, 2, 3, 4, 5)).isZero();
    }

    @Test
    void aClusterOfOneRegionSendsNoReportsOrRounds() {
        scene = RegionScene.bootstrap("eu:3", ROUND_TRIP);
        List<Message> sent = new ArrayList<>();
        scene.nodes.intercept((node, message) -> {
            sent.add(message);
            return message;
        });
        new RegionReplicas(scene).put(0, "k", "v");
        scene.nodes.kill(2);
        scene.run(Duration.ofSeconds(30));

        assertThat(sent).isNotEmpty().noneMatch(RoundMessage.class::isInstance);
        assertThat(scene.nodes.disk(0).exists("meta/lags")).isFalse();
    }
}
