package io.gramme.node.replication.coordinator;

import static io.gramme.node.cluster.buckets.RegionQuorum.EACH;
import static io.gramme.node.cluster.buckets.RegionQuorum.LOCAL;
import static io.gramme.node.replication.coordinator.TestRegions.KEY;
import static io.gramme.node.replication.coordinator.TestRegions.localValues;
import static io.gramme.node.replication.coordinator.TestRegions.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RelayMessage.RelayAck;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.RequestedQuorum;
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
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TrustedRecords;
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
    private final TestRegions regions = TestRegions.twoRegions();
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
        TestRegions threeRegions = TestRegions.threeRegions();
        WriteResult.Written written = (WriteResult.Written) threeRegions.put(threeRegions.owner("sa", 1), "a", null);
        threeRegions.cluster.runFor(10_000);

        assertThat(written.achievedQuorum().regions()).isEqualTo(new AchievedRegions(List.of("sa"), 3));
        assertThat(threeRegions.delivered(Relay.class)).hasSize(2);
        assertThat(threeRegions.relayOutcomes).containsExactlyInAnyOrder("eu answered", "us answered");
        KeyRecord record = threeRegions.owner("sa", 1).localRecord(KEY);
        assertThat(threeRegions.cluster.nodes)
                .allSatisfy(node -> assertThat(node.localRecord(KEY)).isEqualTo(record));
        assertThat(threeRegions.cluster.nodes)
                .allSatisfy(node -> assertThat(node.shard.inFlight()).isZero());
    }

    @Test
    void aRetryIsRelayedAgainWithoutANewDot() {
        WriteRequest request = write("a", LOCAL);
        Supplier<WriteRequest> attempt =
                () -> TestCluster.request(KEY, "a", null, new RequestId(1, 2), request.options());
        regions.setFault("us", Fault.UNREACHABLE);
        Dot dot = ((WriteResult.Written) coordinator.put(attempt.get())).dot();
        regions.heal("us");

        coordinator.put(attempt.get());
        cluster.runFor(100);

        assertThat(gateway.localRecord(KEY).siblings()).extracting(Sibling::dot).containsExactly(dot);
    }

    @Test
    void aWriteThatAFallbackCoordinatesIsRelayed() {
        regions.owners("eu").forEach(cluster::kill);
        WriteRequest.Options writeQuorumOne = new WriteRequest.Options(1, null, Preconditions.NONE, false);

        assertThat(regions.fallback("eu").put(write("a", LOCAL).withOptions(writeQuorumOne)))
                .isInstanceOf(WriteResult.Written.class);
        cluster.runFor(100);

        assertThat(localValues(gateway)).containsExactly("a");
    }

    @Test
    void aWriteIsRelayedToARegionThatWasAddedDuringItsQuorumRead() {
        Ring singleRegionRing = TestCluster.initialRing(4, 3, 16);
        cluster.publish(ringChangedIn("eu"));
        IntStream.range(0, 4).mapToObj(cluster::node).forEach(node -> node.publish(singleRegionRing));
        cluster.network.setTap((message, bytes) -> coordinator.publish(cluster.ring()));
        Preconditions ifAbsent = new Preconditions(List.of(), true, false);

        WriteResult result =
                coordinator.put(write("a", LOCAL).withOptions(new WriteRequest.Options(1, null, ifAbsent, false)));
        cluster.runFor(100);

        assertThat(result).isInstanceOf(WriteResult.Written.class);
        assertThat(localValues(gateway)).containsExactly("a");
    }

    /** Starts to move the key's partition in us from its last owner to the fallback, and returns that node. */
    private TestNode startMove() {
        TestNode newOwner = regions.fallback("us");
        ReplicaSet current = regions.region("us").current(cluster.ring().partition(KEY));
        Map<Integer, Ownership.ReplicaSets> move = Map.of(
                cluster.ring().partition(KEY),
                new Ownership.ReplicaSets(current, ReplicaSet.of(current.owner(0), current.owner(1), newOwner.index)));
        cluster.publish(regions.nextRing(
                "us", (before, epoch) -> before.withOwnership(before.ownership().with(move, epoch))));
        return newOwner;
    }

    @Test
    void theGatewayOfAMovingPartitionWritesToBothReplicaSets() {
        TestNode newOwner = startMove();

        assertThat(regions.put(coordinator, "a", EACH)).isInstanceOf(WriteResult.Written.class);
        cluster.runFor(100);

        assertThat(localValues(newOwner)).containsExactly("a");
        assertThat(regions.owners("us"))
                .allSatisfy(owner -> assertThat(localValues(owner)).containsExactly("a"));
    }

    @Test
    void aRelayThatMissesTheTargetReplicaSetIsAcknowledgedOnlyIfTheOwnersRecordTheMiss() {
        cluster.kill(startMove());
        cluster.kill(regions.owner("us", 1));

        assertThat(regions.put(coordinator, "a", EACH)).isInstanceOf(WriteResult.Written.class);
        assertThat(cluster.nodes)
                .filteredOn(node -> !node.targetMisses.isEmpty())
                .containsExactlyInAnyOrder(gateway, regions.owner("us", 2));

        cluster.nodes.forEach(node -> node.sealed = true);
        assertThat(regions.put(coordinator, "b", EACH)).isInstanceOf(RequestFailure.class);
        assertThat(regions.relayOutcomes).containsExactly("us answered", "us FAILED");
    }

    @Test
    void theGatewayUsesTheFallbacksOfItsOwnRegion() {
        cluster.kill(regions.owner("us", 1));

        assertThat(regions.put(coordinator, "a", EACH)).isInstanceOf(WriteResult.Written.class);
        cluster.runFor(100);

        assertThat(cluster.nodes)
                .filteredOn(node -> node.hints.lookup(KEY) instanceof HintStore.Hint)
                .containsExactly(regions.fallback("us"));
    }

    @Test
    void aRelayIsAcknowledgedOnlyWhenWReplicasHaveSyncedIt() {
        cluster.kill(regions.fallback("us"));
        regions.owner("us", 1).logWriter.pause();
        regions.owner("us", 2).logWriter.pause();
        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(200);
        assertThat(regions.relayOutcomes).isEmpty();

        regions.owner("us", 2).logWriter.resume();
        cluster.runFor(20);

        assertThat(regions.relayOutcomes).containsExactly("us answered");
    }

    @Test
    void aHintAloneDoesNotAcknowledgeARelay() {
        cluster.bucketSettings = new BucketSettings(null, 1, null, null, null, null, null, null, null);
        regions.owners("us").forEach(owner -> owner.logWriter.pause());

        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(6_000);

        assertThat(regions.fallback("us").hints.lookup(KEY)).isInstanceOf(HintStore.Hint.class);
        assertThat(regions.relayOutcomes).containsExactly("us FAILED");
    }

    @Test
    void theNextOwnerIsTriedWhenTheGatewayRefuses() {
        gateway.publish(null);

        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(100);

        assertThat(regions.relayOutcomes).containsExactly("us answered");
    }

    @Test
    void laterRelaysAvoidAnUnresponsiveGateway() {
        cluster.setFault(gateway, Fault.REQUEST_LOST);
        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(2_000);
        assertThat(regions.relayOutcomes).containsExactly("us answered");

        regions.put(coordinator, "b", LOCAL);
        cluster.runFor(20);

        assertThat(regions.relayOutcomes).containsExactly("us answered", "us answered");
        assertThat(relaysAttempted()).isEqualTo(3);
    }

    @Test
    void nothingIsSentToARegionThatIsKnownToBeDown() {
        regions.setFault("us", Fault.REQUEST_LOST);
        regions.owners("us").forEach(owner -> coordinator.setLiveness(owner, false));

        assertThat(regions.put(coordinator, "a", LOCAL)).isInstanceOf(WriteResult.Written.class);

        assertThat(regions.relayOutcomes).containsExactly("us UNREACHABLE");
        assertThat(relaysAttempted()).isZero();
        assertThat(cluster.nodes)
                .allSatisfy(node -> assertThat(node.hints.lookup(KEY)).isInstanceOf(HintStore.Missing.class));
    }

    /** scylladb#13383 and #4854: the backlog towards another data centre refused or slowed local writes. */
    @Test
    void relaysOverAStalledLinkAreBoundedAndFailNoLocalWrite() {
        regions.setFault("us", Fault.REQUEST_LOST);
        List<WriteResult> results = new ArrayList<>();
        String value = "x".repeat(32 << 10);
        for (Key key : keysOfThePartition(400)) {
            coordinator.coordinator.execute(
                    TestCluster.request(key, value, null, null, WriteRequest.Options.DEFAULT), results::add);
        }
        cluster.runFor(20);

        assertThat(results).hasSize(400).allMatch(WriteResult.Written.class::isInstance);
        assertThat(regions.pendingRelays).as("relays of 32 KiB in 8 MiB").isBetween(240, 256);
        assertThat(regions.relayOutcomes).hasSize(400 - regions.pendingRelays).containsOnly("us DROPPED");

        cluster.runFor(6_000);
        assertThat(regions.pendingRelays).isZero();
        regions.heal("us");
        regions.put(coordinator, value, LOCAL);
        cluster.runFor(100);
        assertThat(regions.relayOutcomes).containsExactly("us answered");
    }

    /** riak_repl#681: large objects blocked the queue to the other cluster. */
    @Test
    void largeRecordsThatAreStuckDelayNoOther() {
        List<Key> keys = keysOfThePartition(12);
        regions.setFault("us", Fault.REQUEST_LOST);
        keys.forEach(key -> coordinator.put(key, "x".repeat(1 << 20), null));
        assertThat(regions.relayOutcomes).hasSize(4).containsOnly("us DROPPED");
        regions.setFault("us", Fault.NONE);

        regions.put(coordinator, "small", LOCAL);
        cluster.runFor(10);

        assertThat(regions.relayOutcomes).endsWith("us answered");
        assertThat(regions.pendingRelays).isEqualTo(8);
    }

    @Test
    void aRecordThatARegionCannotStoreDelaysNoOther() {
        regions.putOnlyIn("us", "a");
        regions.owners("us")
                .forEach(owner -> owner.storage.failReads(KeySpace.LIVE, KEY, new Storage.Unreadable("damaged")));

        regions.put(coordinator, "refused", LOCAL);
        coordinator.put(keysOfThePartition(1).get(0), "next", null);
        cluster.runFor(50);

        assertThat(regions.relayOutcomes).containsExactlyInAnyOrder("us FAILED", "us answered");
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
        LedgerEntry purged = LedgerEntry.ofPurged(old);
        for (TestNode owner : regions.owners("us")) {
            owner.useStore(TrustedRecords.of(
                    owner.merkleStorage, owner.records.identity(), TestCluster.TREE_KEY, key -> LedgerRead.of(purged)));
        }
        cluster.kill(regions.owner("us", 1));

        assertThat(relay(old, cluster.ring().epoch())).isEqualTo(new RelayAck(true));
        cluster.runFor(1_000);

        assertThat(regions.owners("us"))
                .allSatisfy(owner -> assertThat(owner.localRecord(KEY)).isNull());
        assertThat(regions.fallback("us").hints.lookup(KEY)).isInstanceOf(HintStore.Missing.class);
    }

    @Test
    void aRelayIsRefusedIfTheReplicaSetsOfEitherRegionHaveChangedSince() {
        regions.putOnlyIn("eu", "old");
        for (String changedRegion : List.of("us", "eu")) {
            Epoch before = cluster.ring().epoch();
            cluster.publish(ringChangedIn(changedRegion));

            assertThat(relay(coordinator.localRecord(KEY), before))
                    .as(changedRegion)
                    .isInstanceOf(Failure.Refused.class);
        }
        assertThat(gateway.localRecord(KEY)).isNull();
    }

    @Test
    void aRelayFromANonMemberIsRefused() {
        regions.putOnlyIn("eu", "old");
        Transport nonMember = cluster.network.join(new NodeId(0, 99));

        assertThat(relay(nonMember, coordinator.localRecord(KEY), cluster.ring().epoch()))
                .isInstanceOf(Failure.Refused.class);
        assertThat(gateway.localRecord(KEY)).isNull();
    }

    @Test
    void aRefusedRelayIsSentAgainUnderTheNewerRing() {
        Ring next = ringChangedIn("us");
        regions.owners("us").forEach(owner -> owner.publish(next));
        regions.put(coordinator, "a", LOCAL);
        cluster.runFor(100);
        assertThat(coordinator.requestedEpochs()).contains(next.epoch());
        assertThat(regions.relayOutcomes).isEmpty();

        cluster.publish(next);
        cluster.runFor(100);

        assertThat(regions.relayOutcomes).containsExactly("us answered");
        assertThat(relaysAttempted()).isEqualTo(2);
    }

    private Ring ringChangedIn(String region) {
        return regions.nextRing(
                region,
                (before, epoch) -> before.withOwnership(before.ownership().allChangedAt(epoch)));
    }

    private io.gramme.node.cluster.transport.PeerOutcome relay(KeyRecord record, Epoch ringEpoch) {
        return relay(coordinator.transport, record, ringEpoch);
    }

    private io.gramme.node.cluster.transport.PeerOutcome relay(Transport from, KeyRecord record, Epoch ringEpoch) {
        Relay relay = new Relay(
                cluster.ring().partition(KEY),
                ReplicaSetVersion.exactly(ringEpoch),
                RequestedQuorum.DEFAULT,
                KEY,
                RecordCodec.encode(record));
        return cluster.await(done -> from.request(gateway.id, relay, 2_000, done::accept));
    }
}
