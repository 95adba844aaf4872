package io.gramme.node.replication.coordinator;

import static io.gramme.node.cluster.buckets.RegionQuorum.EACH;
import static io.gramme.node.cluster.buckets.RegionQuorum.LOCAL;
import static io.gramme.node.replication.coordinator.TestRegions.KEY;
import static io.gramme.node.replication.coordinator.TestRegions.localValues;
import static io.gramme.node.replication.coordinator.TestRegions.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.NamedQuorum;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RelayMessage.Relayed;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.FakeNetwork.Fault;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ownership;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The relay of a write to the other regions, and its replication there. */
class RelaySimTest {
    private final TestRegions regions = TestRegions.two();
    private final TestCluster cluster = regions.cluster;
    private final TestNode coordinator = regions.owner("eu", 0);
    private final TestNode gateway = regions.owner("us", 0);

    private long relaysAttempted() {
        return cluster.network.log.stream()
                .filter(line -> line.contains(" Relay "))
                .count();
    }

    @Test
    void aWriteCrossesOnceToEachRegionAndReachesAllOwnersThere() {
        TestRegions three = TestRegions.three();
        WriteResult.Written written = (WriteResult.Written) three.put(three.owner("sa", 1), "a", null);
        three.cluster.runFor(10_000);

        assertThat(written.achieved().regions()).isEqualTo(new AchievedRegions(List.of("sa"), 3));
        assertThat(three.delivered(Relay.class)).hasSize(2);
        assertThat(three.ended).containsExactlyInAnyOrder("eu answered", "us answered");
        KeyRecord record = three.owner("sa", 1).localRecord(KEY);
        assertThat(three.cluster.nodes)
                .allSatisfy(node -> assertThat(node.localRecord(KEY)).isEqualTo(record));
        assertThat(three.cluster.nodes)
                .allSatisfy(node -> assertThat(node.shard.inFlight()).isZero());
    }

    @Test
    void aRetryIsRelayedAgainWithoutANewDot() {
        WriteRequest request = write("a", LOCAL);
        Supplier<WriteRequest> attempt =
                () -> TestCluster.request(KEY, "a", null, new RequestId(1, 2), request.options());
        regions.link("us", Fault.UNREACHABLE);
        Dot dot = ((WriteResult.Written) coordinator.put(attempt.get())).dot();
        regions.heal("us");

        coordinator.put(attempt.get());
        cluster.runFor(100);

        assertThat(gateway.localRecord(KEY).siblings()).extracting(Sibling::dot).containsExactly(dot);
    }

    @Test
    void aWriteThatAFallbackCoordinatesIsRelayed() {
        regions.owners("eu").forEach(cluster::kill);
        WriteRequest.Options one = new WriteRequest.Options(1, null, Preconditions.NONE, false);

        assertThat(regions.fallback("eu").put(write("a", LOCAL).withOptions(one)))
                .isInstanceOf(WriteResult.Written.class);
        cluster.runFor(100);

        assertThat(localValues(gateway)).containsExactly("a");
    }

    @Test
    void aWriteIsRelayedToARegionThatWasAddedDuringItsQuorumRead() {
        Ring alone = TestCluster.initialRing(4, 3, 16);
        cluster.publish(movedIn("eu"));
        IntStream.range(0, 4).mapToObj(cluster::node).forEach(node -> node.publish(alone));
        cluster.network.tap((message, bytes) -> coordinator.publish(cluster.ring()));
        Preconditions absent = new Preconditions(List.of(), true, false);

        WriteResult result =
                coordinator.put(write("a", LOCAL).withOptions(new WriteRequest.Options(1, null, absent, false)));
        cluster.runFor(100);

        assertThat(result).isInstanceOf(WriteResult.Written.class);
        assertThat(localValues(gateway)).containsExactly("a");
    }

    /** Starts to move the key's partition in us from its last owner to the fallback, and returns that node. */
    private TestNode startMove() {
        TestNode gaining = regions.fallback("us");
        ReplicaSet current = regions.region("us").current(cluster.ring().partition(KEY));
        Map<Integer, Ownership.ReplicaSets> move = Map.of(
                cluster.ring().partition(KEY),
                new Ownership.ReplicaSets(current, ReplicaSet.of(current.owner(0), current.owner(1), gaining.index)));
        cluster.publish(regions.next(
                "us", (before, epoch) -> before.withOwnership(before.ownership().with(move, epoch))));
        return gaining;
    }

    @Test
    void theGatewayOfAMovingPartitionWritesToBothReplicaSets() {
        TestNode gaining = startMove();

        assertThat(regions.put(coordinator, "a", EACH)).isInstanceOf(WriteResult.Written.class);
        cluster.runFor(100);

        assertThat(localValues(gaining)).containsExactly("a");
        assertThat(regions.owners("us"))
                .allSatisfy(owner -> assertThat(localValues(owner)).containsExactly("a"));
    }

    @Test
    void aRelayThatMissesTheTargetReplicaSetIsAcknowledgedOnlyIfTheOwnersRecordTheMiss() {
        cluster.kill(startMove());
        cluster.kill(regions.owner("us", 1));

        assertThat(regions.put(coordinator, "a", EACH)).isInstanceOf(WriteResult.Written.class);
        assertThat(cluster.nodes)
                .filteredOn(node -> !node.missed.isEmpty())
                .containsExactlyInAnyOrder(gateway, regions.owner("us", 2));

        cluster.nodes.forEach(node -> node.refusesMarks = true);
        assertThat(regions.put(coordinator, "b", EACH)).isInstanceOf(RequestFailure.class);
        assertThat(regions.ended).containsExactly("us answered", "us FAILED");
    }

    @Test
    void theGatewayUsesTheFallbacksOfItsOwnRegion() {
        cluster.kill(regions.owner("us", 1));

        assertThat(regions.put(coordinator, "a", EACH)).isInstanceOf(WriteResult.Written.class);
        cluster.runFor(100);

        assertThat(cluster.nodes)
                .filteredOn(node -> node.hints.lookup(KEY) instanceof HintStore.Held)
                .containsExactly(regions.fallback("us"));
    }

    @Test
    void aRelayIsAcknowledgedOnlyWhenWReplicasHaveSyncedIt() {
        cluster.kill(regions.fallback("us"));
        regions.owner("us", 1).writer.pause();
        regions.owner("us", 2).writer.pause();
        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(200);
        assertThat(regions.ended).isEmpty();

        regions.owner("us", 2).writer.resume();
        cluster.runFor(20);

        assertThat(regions.ended).containsExactly("us answered");
    }

    @Test
    void aHintAloneDoesNotAcknowledgeARelay() {
        cluster.bucket = new BucketSettings(null, 1, null, null, null, null, null, null, null);
        regions.owners("us").forEach(owner -> owner.writer.pause());

        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(6_000);

        assertThat(regions.fallback("us").hints.lookup(KEY)).isInstanceOf(HintStore.Held.class);
        assertThat(regions.ended).containsExactly("us FAILED");
    }

    @Test
    void theNextOwnerIsTriedWhenTheGatewayRefuses() {
        gateway.publish(null);

        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(100);

        assertThat(regions.ended).containsExactly("us answered");
    }

    @Test
    void laterRelaysAvoidASilentGateway() {
        cluster.link(gateway, Fault.REQUEST_LOST);
        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(2_000);
        assertThat(regions.ended).containsExactly("us answered");

        regions.put(coordinator, "b", LOCAL);
        cluster.runFor(20);

        assertThat(regions.ended).containsExactly("us answered", "us answered");
        assertThat(relaysAttempted()).isEqualTo(3);
    }

    @Test
    void nothingIsSentToARegionThatIsKnownToBeDown() {
        regions.link("us", Fault.REQUEST_LOST);
        regions.owners("us").forEach(owner -> coordinator.setLiveness(owner, false));

        assertThat(regions.put(coordinator, "a", LOCAL)).isInstanceOf(WriteResult.Written.class);

        assertThat(regions.ended).containsExactly("us UNREACHABLE");
        assertThat(relaysAttempted()).isZero();
        assertThat(cluster.nodes)
                .allSatisfy(node -> assertThat(node.hints.lookup(KEY)).isInstanceOf(HintStore.Missing.class));
    }

    /** scylladb#13383 and #4854: the backlog towards another data centre refused or slowed local writes. */
    @Test
    void relaysOverAStalledLinkAreBoundedAndFailNoLocalWrite() {
        regions.link("us", Fault.REQUEST_LOST);
        List<WriteResult> results = new ArrayList<>();
        String value = "x".repeat(32 << 10);
        for (Key key : keysOfThePartition(400)) {
            coordinator.coordinator.execute(
                    TestCluster.request(key, value, null, null, WriteRequest.Options.DEFAULT), results::add);
        }
        cluster.runFor(20);

        assertThat(results).hasSize(400).allMatch(WriteResult.Written.class::isInstance);
        assertThat(regions.pending).as("relays of 32 KiB in 8 MiB").isBetween(240, 256);
        assertThat(regions.ended).hasSize(400 - regions.pending).containsOnly("us DROPPED");

        cluster.runFor(6_000);
        assertThat(regions.pending).isZero();
        regions.heal("us");
        regions.put(coordinator, value, LOCAL);
        cluster.runFor(100);
        assertThat(regions.ended).containsExactly("us answered");
    }

    /** riak_repl#681: large objects blocked the queue to the other cluster. */
    @Test
    void largeRecordsThatAreStuckDelayNoOther() {
        List<Key> keys = keysOfThePartition(12);
        regions.link("us", Fault.REQUEST_LOST);
        keys.forEach(key -> coordinator.put(key, "x".repeat(1 << 20), null));
        assertThat(regions.ended).hasSize(4).containsOnly("us DROPPED");
        regions.link("us", Fault.NONE);

        regions.put(coordinator, "small", LOCAL);
        cluster.runFor(10);

        assertThat(regions.ended).endsWith("us answered");
        assertThat(regions.pending).isEqualTo(8);
    }

    @Test
    void aRecordThatARegionCannotStoreDelaysNoOther() {
        regions.putOnlyIn("us", "a");
        regions.owners("us")
                .forEach(owner -> owner.storage.failReads(Space.LIVE, KEY, new Storage.Unreadable("damaged")));

        regions.put(coordinator, "refused", LOCAL);
        coordinator.put(keysOfThePartition(1).get(0), "next", null);
        cluster.runFor(50);

        assertThat(regions.ended).containsExactlyInAnyOrder("us FAILED", "us answered");
    }

    private List<Key> keysOfThePartition(int count) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> Key.of("b", "k" + i))
                .filter(key -> cluster.ring().partition(key) == cluster.ring().partition(KEY))
                .limit(count)
                .toList();
    }

    @Test
    void aDelayedRelayOfAPurgedValueLeavesNoCopyOrHint() {
        regions.putOnlyIn("eu", "old");
        KeyRecord old = coordinator.localRecord(KEY);
        LedgerEntry purged = LedgerEntry.purging(old);
        for (TestNode owner : regions.owners("us")) {
            owner.useStore(new RecordStore(
                    owner.treed, owner.records.identity(), TestCluster.TREE_KEY, key -> LedgerRead.of(purged)));
        }
        cluster.kill(regions.owner("us", 1));

        assertThat(relay(old, cluster.ring().epoch())).isEqualTo(new Relayed(true));
        cluster.runFor(1_000);

        assertThat(regions.owners("us"))
                .allSatisfy(owner -> assertThat(owner.localRecord(KEY)).isNull());
        assertThat(regions.fallback("us").hints.lookup(KEY)).isInstanceOf(HintStore.Missing.class);
    }

    @Test
    void aRelayIsRefusedIfTheReplicaSetsOfEitherRegionHaveChangedSince() {
        regions.putOnlyIn("eu", "old");
        for (String moved : List.of("us", "eu")) {
            Epoch before = cluster.ring().epoch();
            cluster.publish(movedIn(moved));

            assertThat(relay(coordinator.localRecord(KEY), before)).as(moved).isInstanceOf(Failure.Refused.class);
        }
        assertThat(gateway.localRecord(KEY)).isNull();
    }

    @Test
    void aRelayFromANodeThatIsNoMemberIsRefused() {
        regions.putOnlyIn("eu", "old");
        Transport nonMember = cluster.network.join(new NodeId(0, 99));

        assertThat(relay(nonMember, coordinator.localRecord(KEY), cluster.ring().epoch()))
                .isInstanceOf(Failure.Refused.class);
        assertThat(gateway.localRecord(KEY)).isNull();
    }

    @Test
    void aRefusedRelayIsSentAgainUnderTheNewerRing() {
        Ring next = movedIn("us");
        regions.owners("us").forEach(owner -> owner.publish(next));
        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(100);
        assertThat(coordinator.requestedEpochs()).contains(next.epoch());
        assertThat(regions.ended).isEmpty();

        cluster.publish(next);
        cluster.runFor(100);

        assertThat(regions.ended).containsExactly("us answered");
        assertThat(relaysAttempted()).isEqualTo(2);
    }

    private Ring movedIn(String region) {
        return regions.next(
                region,
                (before, epoch) -> before.withOwnership(before.ownership().allChangedAt(epoch)));
    }

    private io.gramme.node.cluster.transport.Outcome relay(KeyRecord record, Epoch ring) {
        return relay(coordinator.transport, record, ring);
    }

    private io.gramme.node.cluster.transport.Outcome relay(Transport from, KeyRecord record, Epoch ring) {
        Relay relay = new Relay(
                cluster.ring().partition(KEY),
                ReplicaSetVersion.exactly(ring),
                NamedQuorum.DEFAULT,
                KEY,
                RecordCodec.encode(record));
        return cluster.await(done -> from.request(gateway.id, relay, 2_000, done::accept));
    }
}
