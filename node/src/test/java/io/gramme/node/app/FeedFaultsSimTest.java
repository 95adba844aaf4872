package io.gramme.node.app;

import static io.gramme.node.replication.feed.FeedStart.Initial.COPY;
import static io.gramme.node.replication.feed.FeedStart.Initial.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The change feed through dead nodes, purges, compaction and ring changes. Several cases are known from other stores.
 */
@Tag("full")
class FeedFaultsSimTest {
    private static final Duration ONE_SECOND = Duration.ofSeconds(1);
    private static final Key KEY = key("k");

    private PurgeFixture fixture;
    private FeedConsumer consumer;

    private static Key key(String name) {
        return Key.of("b", name);
    }

    private void start(int size, String... flags) throws Exception {
        fixture = PurgeFixture.of(1, size, FeatureLevel.SUPPORTED, flags);
        consumer = new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET);
    }

    private Process node(int node) {
        return fixture.nodes.get(node);
    }

    private void putKeys(int count) {
        IntStream.range(0, count).forEach(i -> fixture.put(0, key("k" + i), "v"));
        fixture.run(ONE_SECOND);
    }

    private void compactEverywhere() {
        for (Process process : fixture.nodes) {
            process.node.control().execute(() -> process.node.engine().compact((segments, bytes) -> {}));
        }
        fixture.run(Duration.ofSeconds(10));
    }

    /** Makes the rest of the active segments mostly dead, so that compaction deletes them. */
    private void addGarbage() {
        for (int i = 0; i < 10; i++) {
            fixture.put(0, Key.of("other", "k"), "x".repeat(50_000));
            fixture.delete(0, Key.of("other", "k"));
        }
    }

    /** See apache/couchdb#3788, where a feed rewound to its beginning. */
    @Test
    void resumesAtAnotherNodeWithoutAReplayWhileTheFirstIsDead() throws Exception {
        start(3);
        consumer.open(node(2), NOW);
        putKeys(20);
        fixture.kill(2);
        fixture.put(0, KEY, "1");
        consumer.events.clear();

        consumer.reopen(node(1)).awaitCaughtUp();
        fixture.run(Duration.ofSeconds(10));
        assertThat(consumer.events).containsExactly("k=1");
        assertThat(consumer.lastPage().unresponsive()).containsExactly("n3");

        fixture.restart(2);
        fixture.run(Duration.ofSeconds(30));
        assertThat(consumer.events).containsExactly("k=1");
        assertThat(consumer.lastPage().unresponsive()).isEmpty();
    }

    @Test
    void anEventSurvivesAPowerFailureEvenIfWritesAreAcknowledgedBeforeTheirFsync() throws Exception {
        start(3, "storage.sync", "interval", "storage.syncInterval", "10s");
        fixture.put(0, KEY, "1");
        consumer.open(node(0), COPY);
        fixture.run(ONE_SECOND);
        assertThat(consumer.events).containsExactly("k=1");

        for (int node = 0; node < 3; node++) {
            fixture.kill(node);
        }
        for (int node = 0; node < 3; node++) {
            fixture.nodes.set(node, fixture.cluster.start(node(node).spec));
        }
        fixture.run(Duration.ofSeconds(30));

        assertThat(fixture.get(0, KEY)).containsExactly("1");
    }

    @Test
    void aMemberThatIsDownAtTheStartIsFollowedFromItsLastAnnouncedPosition() throws Exception {
        start(3);
        putKeys(20);
        fixture.run(Duration.ofMinutes(1));
        fixture.kill(2);
        consumer.open(node(0), NOW).awaitCaughtUp();

        fixture.restart(2);
        fixture.run(Duration.ofSeconds(30));
        assertThat(consumer.lastPage().unresponsive()).isEmpty();
        assertThat(consumer.events).isEmpty();
    }

    @Test
    void stallsWithoutAMajorityAndReportsHowFarBehindItIs() throws Exception {
        start(3);
        consumer.open(node(0), NOW).awaitCaughtUp();
        fixture.isolate(0);
        RingChangeFixture.put(fixture.cluster, node(0), KEY, "1", 1);
        fixture.run(Duration.ofMinutes(1));
        assertThat(consumer.events).isEmpty();
        assertThat(consumer.lastPage().behindMillis()).isGreaterThan(50_000);

        fixture.cluster.net.heal();
        fixture.run(Duration.ofSeconds(30));
        assertThat(consumer.events).containsExactly("k=1");
        assertThat(consumer.lastPage().behindMillis()).isLessThan(5_000);
    }

    /** The SDK leaves a node that reports most members as silent. */
    @Test
    void reportsMembersAsSilentWhileTheirNoticesWaitForAMajority() throws Exception {
        start(3);
        consumer.open(node(0), NOW).awaitCaughtUp();
        fixture.cluster.net.addLatency(node(0).spec.address.host(), Duration.ofMillis(100));
        fixture.run(ONE_SECOND);
        fixture.put(1, KEY, "1");
        fixture.run(Duration.ofMillis(150));

        fixture.isolate(0);
        fixture.run(Duration.ofSeconds(30));

        assertThat(consumer.events).isEmpty();
        assertThat(consumer.lastPage().unresponsive()).containsExactlyInAnyOrder("n2", "n3");
    }

    @Test
    void deliversNoStateThatOnlyOneOwnerHasOnDisk() throws Exception {
        start(3);
        consumer.open(node(1), NOW).awaitCaughtUp();
        for (int slowNode = 1; slowNode < 3; slowNode++) {
            node(slowNode)
                    .spec
                    .files
                    .setLatency(new SlowDisk(fixture.cluster.loop, DiskLatency.Access.FORCE, ONE_SECOND));
        }
        RingChangeFixture.put(fixture.cluster, node(0), KEY, "1", 1);
        fixture.run(Duration.ofMillis(500));
        assertThat(consumer.events).isEmpty();

        fixture.run(Duration.ofSeconds(3));
        assertThat(consumer.events).containsExactly("k=1");
    }

    @Test
    void anInitialCopyIncludesAWriteThatIsFsyncedButNotYetIndexed() throws Exception {
        start(1);
        fixture.run(ONE_SECOND);
        node(0).spec
                .files
                .setLatency(new SlowDisk(fixture.cluster.loop, DiskLatency.Access.FORCE, Duration.ofMillis(500)));
        Content value = Content.value(ValueBytes.of("1"), "text/plain", 0);
        WriteRequest write = new WriteRequest(
                KEY,
                Mutation.of(value, false),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                "write",
                Deadline.after(2_000));
        node(0).node.control().execute(() -> node(0).node.coordinator(0).execute(write, result -> {}));
        fixture.run(Duration.ofMillis(100));

        consumer.open(node(0), FeedStart.Initial.COPY).awaitCaughtUp();
        fixture.run(ONE_SECOND);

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
        Process joining = fixture.cluster.start(specLike(node(0).spec, "n4", 7372));
        fixture.cluster.runUntil("n4 has the ring", () -> joining.ring() != null);
        RingChangeFixture.commit(fixture.cluster, node(0), RingChangeFixture.joinPlan(joining));
        RingChangeFixture.awaitBalanced(fixture.cluster, List.of(node(0), node(1), node(2), joining));

        consumer.reopen(node(1)).awaitCaughtUp();
        fixture.run(ONE_SECOND);
        assertThat(consumer.events)
                .hasSizeLessThan(40)
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 40)
                        .filter(i -> fixture.ring().ownersOf(key("k" + i)).contains(RingChangeFixture.index(joining)))
                        .mapToObj(i -> "k" + i + "=v")
                        .toList());
    }

    @Test
    void aNodeThatLeavesTheRingEndsItsFeeds() throws Exception {
        start(4, "replication.partitions", "16");
        consumer.open(node(3), NOW).awaitCaughtUp();
        Edit leave = new Edit.Leave(RingChangeFixture.index(node(3)));
        RingChangeFixture.commit(fixture.cluster, node(0), new PlanRequest(List.of(leave), false));
        fixture.cluster.runUntil("the feed has ended", () -> consumer.failure != null);
        assertThat(consumer.failure.reason()).isEqualTo(Reason.STARTING);

        fixture.put(0, KEY, "1");
        consumer.reopen(node(0)).awaitCaughtUp();
        assertThat(consumer.events).containsExactly("k=1");
    }

    private static Spec specLike(Spec other, String name, int port) {
        Spec spec = new Spec(name, port, RingChangeFixture.PORTS);
        return spec.with("replication.partitions", other.flags.get("replication.partitions"));
    }

    @Test
    void deliversAVersionThatBecomesVisibleOnlyByTheSwitchOfItsPartition() throws Exception {
        start(3, "replication.n", "1", "replication.r", "1", "replication.w", "1", "replication.partitions", "16");
        fixture.put(0, Key.of("other", "k"), "1");
        KeyRecord record = IntStream.range(0, 3)
                .mapToObj(position -> fixture.storedRecord(position, Key.of("other", "k")))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        int leaving = fixture.ring().ownersOf(KEY).owner(0);
        int staying = RingChangeFixture.index(node(0)) == leaving ? 1 : 0;
        consumer.open(node(staying), NOW).awaitCaughtUp();

        Ring moving = RingChangeFixture.commit(
                fixture.cluster, node(0), new PlanRequest(List.of(new Edit.Leave(leaving)), false));
        int target = nodeWithIndex(moving.target(moving.partition(KEY)).owner(0));
        fixture.deliver(nodeWithIndex(leaving), target, KEY, record, ReplicaMessage.WriteKind.TRANSFER);
        fixture.run(Duration.ofMillis(50));
        assertThat(consumer.valuesByKey).isEmpty();
        assertThat(fixture.get(staying, KEY)).isEmpty();

        fixture.run(Duration.ofMinutes(1));
        assertThat(fixture.get(staying, KEY)).containsExactly("1");
        assertThat(consumer.valuesByKey).containsEntry("k", "1");
    }

    private int nodeWithIndex(int index) {
        return IntStream.range(0, fixture.nodes.size())
                .filter(position -> RingChangeFixture.index(node(position)) == index)
                .findFirst()
                .orElseThrow();
    }

    /** See scylladb/scylladb#19383, where late writes fell outside the window that consumers read. */
    @Test
    void deliversAWriteThatArrivesLongAfterItsTimestamp() throws Exception {
        start(3);
        fixture.put(0, Key.of("other", "k"), "1");
        KeyRecord oldRecord = fixture.storedRecord(0, Key.of("other", "k"));
        fixture.nodes.forEach(
                process -> process.clock.stepWall(Duration.ofDays(1).toMillis()));
        fixture.run(Duration.ofMinutes(1));
        consumer.open(node(0), NOW).awaitCaughtUp();

        fixture.deliverLate(0, 1, KEY, oldRecord);
        fixture.run(ONE_SECOND);
        assertThat(consumer.events).containsExactly("k=1");
    }

    /** A stopped consumer holds back neither purges nor compaction, as one does with Cassandra's CDC. */
    @Test
    void reportsDeletesAndExpiriesThatWerePurgedAndCompactedMeanwhile() throws Exception {
        start(3);
        consumer.open(node(0), NOW);
        fixture.put(0, KEY, "1");
        fixture.putExpiring(0, key("expiring"), "1", Duration.ofSeconds(20));
        fixture.run(ONE_SECOND);
        consumer.close();
        assertThat(consumer.valuesByKey).hasSize(2);

        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        addGarbage();
        compactEverywhere();
        assertThat(fixture.isPurged(KEY)).isTrue();
        assertThat(fixture.nodes).noneMatch(process -> process.spec.files.exists(SegmentFile.path(1)));

        consumer.events.clear();
        consumer.reopen(node(1)).awaitCaughtUp();
        assertThat(consumer.events).containsExactlyInAnyOrder("k PURGED", "expiring PURGED");
    }

    @Test
    void aConnectedConsumerLearnsOfAnExpiryFromItsPurge() throws Exception {
        start(3);
        consumer.open(node(0), NOW);
        fixture.putExpiring(0, KEY, "1", Duration.ofSeconds(20));
        fixture.run(PurgeFixture.PURGE_CYCLE);

        assertThat(consumer.events).hasSize(2);
        assertThat(consumer.valuesByKey).isEmpty();
    }

    /** See Couchbase's MB-27800, where an interrupted snapshot had to start again after a purge. */
    @Test
    void anInterruptedCopyResumesAfterPurges() throws Exception {
        start(3, "replication.partitions", "16");
        putKeys(1_200);
        consumer.open(node(0), COPY).awaitCaughtUp().close();
        FeedPage halfway = consumer.pages.stream()
                .filter(page -> page.cursor().isCopying()
                        && page.cursor().copyPosition().hash() != 0)
                .findFirst()
                .orElseThrow();
        FeedConsumer resumed = new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET);
        consumer.pages.subList(0, consumer.pages.indexOf(halfway) + 1).forEach(resumed::onPage);
        String deletedKey = resumed.valuesByKey.keySet().iterator().next();
        fixture.delete(0, key(deletedKey));
        fixture.run(PurgeFixture.PURGE_CYCLE);
        resumed.events.clear();

        resumed.reopen(node(1)).awaitCaughtUp();
        assertThat(resumed.valuesByKey).hasSize(1_199).doesNotContainKey(deletedKey);
        assertThat(resumed.events).hasSize(201);
        assertThat(resumed.pages).filteredOn(FeedPage::endsInitialCopy).hasSize(1);
    }

    /** DynamoDB Streams also fails a reader whose records were trimmed, instead of skipping them. */
    @Test
    void endsTheFeedOfAConsumerThatStaysFullForTooLong() throws Exception {
        start(3, "repair.ledgerKeep", "1m");
        consumer.open(node(0), NOW).awaitCaughtUp();
        consumer.full = true;
        fixture.put(0, KEY, "1");
        fixture.run(Duration.ofMinutes(2));
        consumer.resume();
        fixture.run(Duration.ofSeconds(10));

        assertThat(consumer.failure.reason()).isEqualTo(Reason.CURSOR_TOO_OLD);
    }

    @Test
    void rejectsACursorOnceAClockJumpHasDroppedNewerLedgerEntries() throws Exception {
        start(3, "repair.ledgerKeep", "1h");
        consumer.open(node(0), NOW).awaitCaughtUp().close();
        fixture.run(ONE_SECOND);
        fixture.put(0, KEY, "1");
        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        fixture.nodes.forEach(
                member -> member.clock.stepWall(Duration.ofHours(2).toMillis()));
        fixture.run(Duration.ofMinutes(10));
        assertThat(fixture.isInLedger(0, KEY)).isFalse();
        fixture.nodes.forEach(
                process -> process.clock.stepWall(-Duration.ofHours(2).toMillis()));
        fixture.run(Duration.ofMinutes(1));

        consumer.reopen(node(0));
        fixture.run(ONE_SECOND);
        assertThat(consumer.failure.detail()).contains("clock has jumped");
    }

    @Test
    void aCursorFromAFastClockDoesNotMakeABusyNodeSeemCaughtUp() throws Exception {
        start(3);
        consumer.open(node(0), NOW).awaitCaughtUp().close();
        fixture.put(1, KEY, "1");
        fixture.run(ONE_SECOND);
        FeedCursor lastCursor = consumer.lastPage().cursor();
        FeedCursor aheadCursor = new FeedCursor(
                lastCursor.epoch(),
                lastCursor.region(),
                lastCursor.completeUntilMillis() + 5_000,
                lastCursor.purgeHorizonMillis(),
                lastCursor.positions(),
                null,
                0);
        FeedRequest request = new FeedRequest(FeedConsumer.WHOLE_BUCKET, aheadCursor, 5_000, "");
        consumer.pages.clear();

        node(1).node.control().execute(() -> {
            node(1).node.feeds(0).open(request, consumer);
            node(1).pause();
        });
        fixture.run(Duration.ofMillis(10));
        node(1).resume();
        fixture.run(ONE_SECOND);

        assertThat(consumer.pages.get(0).caughtUp()).isFalse();
        assertThat(consumer.lastPage().caughtUp()).isTrue();
        assertThat(consumer.events).containsExactly("k=1");
    }

    @Test
    void rejectsACursorFromBeforeARecovery() throws Exception {
        start(3);
        consumer.open(node(0), NOW).awaitCaughtUp().close();
        fixture.kill(1);
        fixture.kill(2);
        fixture.run(Duration.ofSeconds(30));
        node(0).node
                .control()
                .execute(() ->
                        node(0).node.rebalancer().plans().recover(List.of("n2", "n3"), Deadline.NONE, result -> {}));
        fixture.run(Duration.ofSeconds(10));

        assertThat(consumer.reopen(node(0)).failure.detail()).contains("restored or recovered");
    }
}
