package io.gramme.node.app;

import static io.gramme.node.app.RegionReplicas.ROUND_TRIP;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.RoundMessage.RoundRequest;
import io.gramme.node.cluster.transport.TransferMessage.OfferReply;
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
@Tag("full")
class PushRoundsSimTest {
    private RegionFixture fixture;
    private RegionReplicas replicas;

    private void bootstrap(String layout, Map<String, String> settings) {
        fixture = RegionFixture.bootstrap(layout, ROUND_TRIP, settings);
        replicas = new RegionReplicas(fixture);
        replicas.awaitAllCaughtUp();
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
    private void assertConvergenceAfter(Duration cutDuration) {
        bootstrap("eu:3,us:3", Map.of("node.shards", "2"));
        fixture.cut("us");
        List<String> keys = new ArrayList<>(replicas.putAll(0, "eu", 40, 100));
        keys.addAll(replicas.putAll(3, "us", 40, 100));
        replicas.put(1, "both", "eu");
        replicas.put(4, "both", "us");
        fixture.run(Duration.ofMinutes(1));
        double writtenBytes = replicas.metric(0, "gramme_log_written_bytes_total");
        assertThat(writtenBytes).isPositive();

        fixture.run(cutDuration.minusMinutes(1));

        assertThat(replicas.metric(0, "gramme_log_written_bytes_total")).isEqualTo(writtenBytes);
        assertThat(IntStream.range(0, 6))
                .allSatisfy(node -> assertThat(replicas.metric(node, "gramme_hints_pending"))
                        .isZero());
        assertThat(replicas.metric(0, "gramme_region_lag_seconds{region=\"us\",to_region=\"us\"}"))
                .isBetween(cutDuration.toSeconds() - 2.0, cutDuration.toSeconds() + 10.0);
        assertThat(replicas.metric(0, "gramme_region_relays_total{outcome=\"missed\"}"))
                .isEqualTo(40);

        fixture.heal();
        replicas.awaitAllCaughtUp();

        assertThat(keys)
                .allSatisfy(key ->
                        assertThat(replicas.countStoring(key, 0, 1, 2, 3, 4, 5)).isEqualTo(6));
        assertThat(IntStream.range(0, 6))
                .allSatisfy(node ->
                        assertThat(replicas.record(node, "both").siblings()).hasSize(2));
        assertThat(replicas.metric(0, "gramme_region_lag_seconds{region=\"us\",to_region=\"us\"}"))
                .isZero();
        assertThat(replicas.metric(0, "gramme_region_partitions_due{region=\"us\",to_region=\"us\"}"))
                .isZero();
    }

    @Test
    void sendsEachChangedRecordOnceAndNoneThatIsNewerInTheOtherRegion() {
        bootstrap("eu:3,us:3", Map.of("replication.partitions", "4"));
        List<String> keys = replicas.putAll(0, "k", 1_200, 1_000);
        fixture.run(Duration.ofSeconds(1));
        fixture.cut("us");
        List<String> changed = keys.subList(0, 120);
        for (int i = 0; i < changed.size(); i++) {
            replicas.put(i % 6, changed.get(i), "w".repeat(1_000));
        }
        fixture.run(Duration.ofSeconds(30));

        fixture.crossRegion.reset();
        fixture.heal();
        replicas.awaitAllCaughtUp();

        assertThat(replicas.pushedKeys())
                .containsExactlyInAnyOrderElementsOf(
                        changed.stream().map(key -> Key.of("b", key)).toList());
        long bytes = fixture.crossRegion.bytes(
                RoundRequest.class, RoundAck.class, OfferReply.class, AntiEntropyMessage.class);
        assertThat(bytes).isLessThan((long) (2.5 * changed.size() * 1_000));
    }

    @Test
    void respectsTheThrottle() {
        bootstrap("eu:1,us:1", Map.of("regions.throttle", "64KiB/s", "replication.n", "1"));
        fixture.cut("us");
        replicas.putAll(0, "k", 128, 10 << 10);
        fixture.run(Duration.ofSeconds(15));
        fixture.crossRegion.reset();
        fixture.heal();
        fixture.runUntil(
                "the first record has arrived", () -> !replicas.pushedKeys().isEmpty());

        fixture.run(Duration.ofSeconds(10));
        assertThat(replicas.pushedKeys().size()).isBetween(52, 68);

        replicas.awaitAllCaughtUp();
        assertThat(replicas.pushedKeys()).hasSize(128);
    }

    @Test
    void fillsALongLinkWithLargeBatchesOfSeveralPartitions() {
        bootstrap("eu:1,us:1", Map.of("replication.n", "1"));
        fixture.cut("us");
        List<String> keys = replicas.putAll(0, "k", 400, 10_000);
        fixture.run(Duration.ofSeconds(15));
        fixture.crossRegion.reset();
        fixture.heal();
        fixture.runUntil(
                "the first record has arrived", () -> !replicas.pushedKeys().isEmpty());

        fixture.run(ROUND_TRIP.multipliedBy(7));

        assertThat(keys.stream()
                        .filter(key -> replicas.countStoring(key, 1) == 0)
                        .count())
                .isZero();
    }

    @Test
    void completesRoundsWhileBothRegionsWriteContinuously() {
        bootstrap("eu:3,us:3", Map.of("replication.partitions", "1"));
        fixture.cut("us");
        replicas.put(0, "missed", "v");
        fixture.run(Duration.ofSeconds(20));
        fixture.heal();
        fixture.runUntil(
                "us is back",
                () -> fixture.node(0)
                        .views(0)
                        .current()
                        .peer(fixture.ringIndex(3))
                        .reachable());

        for (int i = 0; i < 300; i++) {
            replicas.put(0, "hot", "v" + i);
            replicas.put(3, "hot-there", "v" + i);
            fixture.run(Duration.ofMillis(50));
        }

        assertThat(replicas.lag(0, "us").partitionsDue()).isZero();
        assertThat(replicas.lag(0, "us").millis()).isBetween(150L, 250L);
        assertThat(replicas.countStoring("missed", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void countsARoundOnlyWhenAMajorityStoresTheRecordsThatTheGatewayAlreadyHad() {
        bootstrap("eu:3,us:3", Map.of());
        fixture.cut("us");
        replicas.put(0, "k", "v");
        fixture.run(Duration.ofSeconds(20));
        replicas.storeOnlyOn(replicas.owners("us", "k")[0], "k", replicas.record(0, "k"));

        fixture.crossRegion.reset();
        fixture.heal();
        replicas.awaitCaughtUp(0);

        assertThat(replicas.pushedKeys()).isEmpty();
        assertThat(replicas.countStoring("k", 3, 4, 5)).isGreaterThanOrEqualTo(2);
    }

    @Test
    void staysDueWhileOnlyAMinorityOfTheOtherRegionIsUp() {
        bootstrap("eu:3,us:3", Map.of());
        fixture.nodes.kill(4);
        fixture.nodes.kill(5);
        replicas.put(0, "k", "v");
        fixture.run(Duration.ofMinutes(1));

        assertThat(replicas.countStoring("k", 3)).isOne();
        assertThat(replicas.lag(0, "us").millis()).isGreaterThan(58_000);

        fixture.http.startNodes(4);
        replicas.awaitCaughtUp(0);
        assertThat(replicas.countStoring("k", 3, 4)).isEqualTo(2);
    }

    /** The scenario of riak_repl#681, in which one object seemed to block the queue. */
    @Test
    void aRefusedRecordKeepsItsPartitionDueButDelaysNoOther() {
        bootstrap("eu:1,us:1", Map.of("replication.n", "1", "replication.partitions", "1"));
        fixture.cut("us");
        List<String> keys = replicas.putAll(0, "k", 40, 2_000);
        fixture.run(Duration.ofSeconds(15));
        Key corruptKey = keys.stream()
                .map(key -> Key.of("b", key))
                .min((one, other) -> Long.compareUnsigned(one.hash(), other.hash()))
                .orElseThrow();
        fixture.nodes.intercept((node, message) -> message instanceof RoundMessage.RoundRecords batch
                ? new RoundMessage.RoundRecords(
                        batch.partition(),
                        batch.epoch(),
                        batch.records().stream()
                                .map(record -> record.key().equals(corruptKey)
                                        ? new AntiEntropyMessage.KeyedRecord(corruptKey, new byte[] {-1})
                                        : record)
                                .toList())
                : message);
        fixture.heal();
        fixture.run(Duration.ofSeconds(30));

        assertThat(keys.stream().filter(key -> replicas.countStoring(key, 1) == 1))
                .hasSize(39);
        assertThat(replicas.lag(0, "us").partitionsDue()).isOne();

        fixture.nodes.intercept((node, message) -> message);
        replicas.awaitAllCaughtUp();
        assertThat(keys)
                .allSatisfy(key -> assertThat(replicas.countStoring(key, 1)).isOne());
    }

    @Test
    void aPeriodicRoundDeliversARecordWhosePartitionIsNotDue() {
        bootstrap("eu:3,us:3", Map.of("repair.interval", "1m"));
        KeyRecord unrelayed = RegionReplicas.unrelayedRecord();
        IntStream.range(0, 3).forEach(node -> replicas.storeOnlyOn(node, "k", unrelayed));

        fixture.run(Duration.ofMinutes(1));

        assertThat(replicas.countStoring("k", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void pushesAPartitionAgainOnRequestEvenAcrossACut() {
        bootstrap("eu:3,us:3", Map.of());
        replicas.storeOnlyOn(1, "k", RegionReplicas.unrelayedRecord());
        fixture.cut("us");
        fixture.node(3)
                .control()
                .execute(() -> fixture.node(3).shards.get(0).regions().requestPush(replicas.partition(3, "k")));
        fixture.run(Duration.ofSeconds(30));

        fixture.heal();

        fixture.runUntil("us has the key", () -> replicas.countStoring("k", 3, 4, 5) == 3);
    }

    @Test
    void neverPushesARestoredRecordThatWasPurgedSince() throws IOException {
        bootstrap("eu:3,us:3", Map.of("repair.purgeAfter", "1m", "repair.ledgerKeep", "1m"));
        replicas.put(0, "k", "v");
        fixture.run(Duration.ofSeconds(1));
        SimFiles backup = fixture.nodes.backUp(0);
        replicas.delete(0, "k");
        fixture.run(Duration.ofMinutes(3));
        fixture.http.await(
                "the key is purged and has left the ledger",
                () -> IntStream.range(0, 6).allMatch(node -> replicas.hasNoRecordOrLedgerEntry(node, "k")),
                done -> done);
        IntStream.range(0, 3).forEach(fixture.nodes::kill);
        fixture.nodes.replaceDisk(0, backup);

        fixture.http.startWithoutWaiting(0);
        fixture.run(Duration.ofSeconds(40));
        assertThat(replicas.countStoring("k", 3, 4, 5)).isZero();

        fixture.http.startNodes(1, 2);
        replicas.awaitAllCaughtUp();
        assertThat(replicas.countStoring("k", 0, 1, 2, 3, 4, 5)).isZero();
    }

    @Test
    void aClusterOfOneRegionSendsNoReportsOrRounds() {
        fixture = RegionFixture.bootstrap("eu:3", ROUND_TRIP);
        List<Message> sent = new ArrayList<>();
        fixture.nodes.intercept((node, message) -> {
            sent.add(message);
            return message;
        });
        new RegionReplicas(fixture).put(0, "k", "v");
        fixture.nodes.kill(2);
        fixture.run(Duration.ofSeconds(30));

        assertThat(sent).isNotEmpty().noneMatch(RoundMessage.class::isInstance);
        assertThat(fixture.nodes.disk(0).exists("meta/lags")).isFalse();
    }
}
