package io.gramme.node.app;

import static io.gramme.node.replication.feed.FeedStart.Fresh.COPY;
import static io.gramme.node.replication.feed.FeedStart.Fresh.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedRequest;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The change feed through dead nodes, purges, compaction and ring changes. Several cases are known from other stores. */
class FeedFaultsSimTest {
    private static final Duration MOMENT = Duration.ofSeconds(1);
    private static final Key KEY = key("k");

    private PurgeScene scene;
    private FeedConsumer consumer;

    private static Key key(String name) {
        return Key.of("b", name);
    }

    private void start(int size, String... flags) throws Exception {
        scene = PurgeScene.of(1, size, FeatureLevel.SUPPORTED, flags);
        consumer = new FeedConsumer(scene.cluster, FeedConsumer.BUCKET);
    }

    private Process node(int node) {
        return scene.nodes.get(node);
    }

    private void putKeys(int count) {
        IntStream.range(0, count).forEach(i -> scene.put(0, key("k" + i), "v"));
        scene.run(MOMENT);
    }

    private void compactEverywhere() {
        for (Process each : scene.nodes) {
            each.node.control().execute(() -> each.node.engine().compact((segments, bytes) -> {}));
        }
        scene.run(Duration.ofSeconds(10));
    }

    /** Makes the rest of the active segments mostly dead, so that compaction deletes them. */
    private void addGarbage() {
        for (int i = 0; i < 10; i++) {
            scene.put(0, Key.of("other", "k"), "x".repeat(50_000));
            scene.delete(0, Key.of("other", "k"));
        }
    }

    /** See apache/couchdb#3788, where a feed rewound to its beginning. */
    @Test
    void resumesAtAnotherNodeWithoutAReplayWhileTheFirstIsDead() throws Exception {
        start(3);
        consumer.open(node(2), NOW);
        putKeys(20);
        scene.kill(2);
        scene.put(0, KEY, "1");
        consumer.events.clear();

        consumer.reopen(node(1)).awaitCaughtUp();
        scene.run(Duration.ofSeconds(10));
        assertThat(consumer.events).containsExactly("k=1");
        assertThat(consumer.last().silent()).containsExactly("n3");

        scene.restart(2);
        scene.run(Duration.ofSeconds(30));
        assertThat(consumer.events).containsExactly("k=1");
        assertThat(consumer.last().silent()).isEmpty();
    }

    @Test
    void anEventSurvivesAPowerFailureEvenIfWritesAreAcknowledgedBeforeTheirFsync() throws Exception {
        start(3, "storage.sync", "interval", "storage.syncInterval", "10s");
        scene.put(0, KEY, "1");
        consumer.open(node(0), COPY);
        scene.run(MOMENT);
        assertThat(consumer.events).containsExactly("k=1");

        for (int node = 0; node < 3; node++) {
            scene.kill(node);
        }
        for (int node = 0; node < 3; node++) {
            scene.nodes.set(node, scene.cluster.start(node(node).spec));
        }
        scene.run(Duration.ofSeconds(30));

        assertThat(scene.get(0, KEY)).containsExactly("1");
    }

    @Test
    void aMemberThatIsDownAtTheStartIsFollowedFromItsLastAnnouncedPosition() throws Exception {
        start(3);
        putKeys(20);
        scene.run(Duration.ofMinutes(1));
        scene.kill(2);
        consumer.open(node(0), NOW).awaitCaughtUp();

        scene.restart(2);
        scene.run(Duration.ofSeconds(30));
        assertThat(consumer.last().silent()).isEmpty();
        assertThat(consumer.events).isEmpty();
    }

    @Test
    void stallsWithoutAMajorityAndReportsHowFarBehindItIs() throws Exception {
        start(3);
        consumer.open(node(0), NOW).awaitCaughtUp();
        scene.cut(0);
        RingMoves.put(scene.cluster, node(0), KEY, "1", 1);
        scene.run(Duration.ofMinutes(1));
        assertThat(consumer.events).isEmpty();
        assertThat(consumer.last().behindMillis()).isGreaterThan(50_000);

        scene.cluster.net.heal();
        scene.run(Duration.ofSeconds(30));
        assertThat(consumer.events).containsExactly("k=1");
        assertThat(consumer.last().behindMillis()).isLessThan(5_000);
    }

    /** The SDK leaves a node that reports most members as silent. */
    @Test
    void reportsMembersAsSilentWhileTheirNoticesWaitForAMajority() throws Exception {
        start(3);
        consumer.open(node(0), NOW).awaitCaughtUp();
        scene.cluster.net.lag(node(0).spec.at.host(), Duration.ofMillis(100));
        scene.run(MOMENT);
        scene.put(1, KEY, "1");
        scene.run(Duration.ofMillis(150));

        scene.cut(0);
        scene.run(Duration.ofSeconds(30));

        assertThat(consumer.events).isEmpty();
        assertThat(consumer.last().silent()).containsExactlyInAnyOrder("n2", "n3");
    }

    @Test
    void deliversNoStateThatOnlyOneOwnerHasOnDisk() throws Exception {
        start(3);
        consumer.open(node(1), NOW).awaitCaughtUp();
        for (int slow = 1; slow < 3; slow++) {
            node(slow).spec.files.slowDown(new SlowAccess(scene.cluster.loop, DiskLatency.Access.FORCE, MOMENT));
        }
        RingMoves.put(scene.cluster, node(0), KEY, "1", 1);
        scene.run(Duration.ofMillis(500));
        assertThat(consumer.events).isEmpty();

        scene.run(Duration.ofSeconds(3));
        assertThat(consumer.events).containsExactly("k=1");
    }

    @Test
    void anInitialCopyIncludesAWriteThatIsFsyncedButNotYetIndexed() throws Exception {
        start(1);
        scene.run(MOMENT);
        node(0).spec
                .files
                .slowDown(new SlowAccess(scene.cluster.loop, DiskLatency.Access.FORCE, Duration.ofMillis(500)));
        Content value = Content.value(ValueBytes.of("1"), "text/plain", 0);
        WriteRequest write = new WriteRequest(
                KEY, Mutation.of(value, false), null, null, WriteRequest.Options.DEFAULT, 2_000, "write");
        node(0).node.control().execute(() -> node(0).node.coordinator(0).execute(write, result -> {}));
        scene.run(Duration.ofMillis(100));

        consumer.open(node(0), FeedStart.Fresh.COPY).awaitCaughtUp();
        scene.run(MOMENT);

        assertThat(consumer.events).containsExactly("k=1");
    }

    /** See apache/couchdb#3885, where moving a shard rewound the feed. */
    @Test
    void aJoinRepeatsOnlyTheKeysOfMovedPartitions() throws Exception {
        start(3, "replication.partitions", "16");
        consumer.open(node(0), NOW);
        putKeys(40);
        consumer.close();
        consumer.events.clear();
        Process joining = scene.cluster.start(specLike(node(0).spec, "n4", 7372));
        scene.cluster.runUntil("n4 has the ring", () -> joining.ring() != null);
        RingMoves.commit(scene.cluster, node(0), RingMoves.join(joining));
        RingMoves.untilBalanced(scene.cluster, List.of(node(0), node(1), node(2), joining));

        consumer.reopen(node(1)).awaitCaughtUp();
        scene.run(MOMENT);
        assertThat(consumer.events)
                .hasSizeLessThan(40)
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 40)
                        .filter(i -> scene.ring().lookup(key("k" + i)).contains(RingMoves.index(joining)))
                        .mapToObj(i -> "k" + i + "=v")
                        .toList());
    }

    @Test
    void aNodeThatLeavesTheRingEndsItsFeeds() throws Exception {
        start(4, "replication.partitions", "16");
        consumer.open(node(3), NOW).awaitCaughtUp();
        Edit leave = new Edit.Leave(RingMoves.index(node(3)));
        RingMoves.commit(scene.cluster, node(0), new PlanRequest(List.of(leave), false));
        scene.cluster.runUntil("the feed has ended", () -> consumer.failure != null);
        assertThat(consumer.failure.reason()).isEqualTo(Reason.STARTING);

        scene.put(0, KEY, "1");
        consumer.reopen(node(0)).awaitCaughtUp();
        assertThat(consumer.events).containsExactly("k=1");
    }

    private static Spec specLike(Spec other, String name, int port) {
        Spec spec = new Spec(name, port, RingMoves.PORTS);
        spec.maxLevel = other.maxLevel;
        return spec.with("replication.partitions", other.flags.get("replication.partitions"));
    }

    @Test
    void deliversAVersionThatBecomesVisibleOnlyByTheSwitchOfItsPartition() throws Exception {
        start(3, "replication.n", "1", "replication.r", "1", "replication.w", "1", "replication.partitions", "16");
        scene.put(0, Key.of("other", "k"), "1");
        KeyRecord record = IntStream.range(0, 3)
                .mapToObj(at -> scene.storedRecord(at, Key.of("other", "k")))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        int leaving = scene.ring().lookup(KEY).owner(0);
        int staying = RingMoves.index(node(0)) == leaving ? 1 : 0;
        consumer.open(node(staying), NOW).awaitCaughtUp();

        Ring moving =
                RingMoves.commit(scene.cluster, node(0), new PlanRequest(List.of(new Edit.Leave(leaving)), false));
        int target = nodeWithIndex(moving.target(moving.partition(KEY)).owner(0));
        scene.deliver(nodeWithIndex(leaving), target, KEY, record, ReplicaMessage.WriteKind.TRANSFER);
        scene.run(Duration.ofMillis(50));
        assertThat(consumer.copy).isEmpty();
        assertThat(scene.get(staying, KEY)).isEmpty();

        scene.run(Duration.ofMinutes(1));
        assertThat(scene.get(staying, KEY)).containsExactly("1");
        assertThat(consumer.copy).containsEntry("k", "1");
    }

    private int nodeWithIndex(int index) {
        return IntStream.range(0, scene.nodes.size())
                .filter(at -> RingMoves.index(node(at)) == index)
                .findFirst()
                .orElseThrow();
    }

    /** See scylladb/scylladb#19383, where late writes fell outside the window that consumers read. */
    @Test
    void deliversAWriteThatArrivesLongAfterItsTimestamp() throws Exception {
        start(3);
        scene.put(0, Key.of("other", "k"), "1");
        KeyRecord old = scene.storedRecord(0, Key.of("other", "k"));
        scene.nodes.forEach(each -> each.clock.stepWall(Duration.ofDays(1).toMillis()));
        scene.run(Duration.ofMinutes(1));
        consumer.open(node(0), NOW).awaitCaughtUp();

        scene.deliverLate(0, 1, KEY, old);
        scene.run(MOMENT);
        assertThat(consumer.events).containsExactly("k=1");
    }

    /** A stopped consumer holds back neither purges nor compaction, as one does with Cassandra's CDC. */
    @Test
    void reportsDeletesAndExpiriesThatWerePurgedAndCompactedMeanwhile() throws Exception {
        start(3);
        consumer.open(node(0), NOW);
        scene.put(0, KEY, "1");
        scene.putExpiring(0, key("expiring"), "1", Duration.ofSeconds(20));
        scene.run(MOMENT);
        consumer.close();
        assertThat(consumer.copy).hasSize(2);

        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);
        addGarbage();
        compactEverywhere();
        assertThat(scene.isPurged(KEY)).isTrue();
        assertThat(scene.nodes).noneMatch(each -> each.spec.files.exists(SegmentFile.path(1)));

        consumer.events.clear();
        consumer.reopen(node(1)).awaitCaughtUp();
        assertThat(consumer.events).containsExactlyInAnyOrder("k PURGED", "expiring PURGED");
    }

    @Test
    void aConnectedConsumerLearnsOfAnExpiryFromItsPurge() throws Exception {
        start(3);
        consumer.open(node(0), NOW);
        scene.putExpiring(0, KEY, "1", Duration.ofSeconds(20));
        scene.run(PurgeScene.LONG);

        assertThat(consumer.events).hasSize(2);
        assertThat(consumer.copy).isEmpty();
    }

    /** See Couchbase's MB-27800, where an interrupted snapshot had to start again after a purge. */
    @Test
    void anInterruptedCopyResumesAfterPurges() throws Exception {
        start(3, "replication.partitions", "16");
        putKeys(1_200);
        consumer.open(node(0), COPY).awaitCaughtUp().close();
        FeedPage halfway = consumer.pages.stream()
                .filter(page ->
                        page.cursor().isCopying() && page.cursor().copy().hash() != 0)
                .findFirst()
                .orElseThrow();
        FeedConsumer resumed = new FeedConsumer(scene.cluster, FeedConsumer.BUCKET);
        consumer.pages.subList(0, consumer.pages.indexOf(halfway) + 1).forEach(resumed::onPage);
        String deleted = resumed.copy.keySet().iterator().next();
        scene.delete(0, key(deleted));
        scene.run(PurgeScene.LONG);
        resumed.events.clear();

        resumed.reopen(node(1)).awaitCaughtUp();
        assertThat(resumed.copy).hasSize(1_199).doesNotContainKey(deleted);
        assertThat(resumed.events).hasSize(201);
        assertThat(resumed.pages).filteredOn(FeedPage::synced).hasSize(1);
    }

    /** DynamoDB Streams also fails a reader whose records were trimmed, instead of skipping them. */
    @Test
    void aConnectedConsumerThatStaysFullForTooLongIsEnded() throws Exception {
        start(3, "repair.ledgerKeep", "1m");
        consumer.open(node(0), NOW).awaitCaughtUp();
        consumer.full = true;
        scene.put(0, KEY, "1");
        scene.run(Duration.ofMinutes(2));
        consumer.resume();
        scene.run(Duration.ofSeconds(10));

        assertThat(consumer.failure.reason()).isEqualTo(Reason.CURSOR_TOO_OLD);
    }

    @Test
    void refusesACursorOnceAClockJumpHasDroppedNewerLedgerEntries() throws Exception {
        start(3, "repair.ledgerKeep", "1h");
        consumer.open(node(0), NOW).awaitCaughtUp().close();
        scene.run(MOMENT);
        scene.put(0, KEY, "1");
        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);
        scene.nodes.forEach(each -> each.clock.stepWall(Duration.ofHours(2).toMillis()));
        scene.run(Duration.ofMinutes(10));
        assertThat(scene.isListed(0, KEY)).isFalse();
        scene.nodes.forEach(each -> each.clock.stepWall(-Duration.ofHours(2).toMillis()));
        scene.run(Duration.ofMinutes(1));

        consumer.reopen(node(0));
        scene.run(MOMENT);
        assertThat(consumer.failure.detail()).contains("clock has jumped");
    }

    @Test
    void aCursorFromAFastClockDoesNotMakeABusyNodeSeemCaughtUp() throws Exception {
        start(3);
        consumer.open(node(0), NOW).awaitCaughtUp().close();
        scene.put(1, KEY, "1");
        scene.run(MOMENT);
        FeedCursor last = consumer.last().cursor();
        FeedCursor ahead = new FeedCursor(
                last.epoch(), last.region(), last.completeMillis() + 5_000, last.horizonMillis(), last.places(), null);
        FeedRequest request = new FeedRequest(FeedConsumer.BUCKET, ahead, 5_000);
        consumer.pages.clear();

        node(1).node.control().execute(() -> {
            node(1).node.feeds(0).open(request, consumer);
            node(1).pause();
        });
        scene.run(Duration.ofMillis(10));
        node(1).resume();
        scene.run(MOMENT);

        assertThat(consumer.pages.get(0).caughtUp()).isFalse();
        assertThat(consumer.last().caughtUp()).isTrue();
        assertThat(consumer.events).containsExactly("k=1");
    }

    @Test
    void refusesACursorFromBeforeARecovery() throws Exception {
        start(3);
        consumer.open(node(0), NOW).awaitCaughtUp().close();
        scene.kill(1);
        scene.kill(2);
        scene.run(Duration.ofSeconds(30));
        node(0).node.control().execute(() -> node(0).node.moves().plans().recover(List.of("n2", "n3"), result -> {}));
        scene.run(Duration.ofSeconds(10));

        assertThat(consumer.reopen(node(0)).failure.detail()).contains("restored or recovered");
    }
}
