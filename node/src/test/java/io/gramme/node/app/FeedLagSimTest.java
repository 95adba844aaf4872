package io.gramme.node.app;

import static io.gramme.node.replication.feed.FeedStart.Fresh.COPY;
import static io.gramme.node.replication.feed.FeedStart.Fresh.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.FeedMessage.DurableRead;
import io.gramme.node.cluster.transport.FeedMessage.Held;
import io.gramme.node.cluster.transport.FeedMessage.HeldRequest;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Place;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.Cause;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A feed must not claim to have passed a change that a majority has stored, although some logs do not report it. */
class FeedLagSimTest {
    private static final Key KEY = Key.of("b", "k");

    private StrongScene scene;
    private FeedConsumer consumer;

    private void start(StrongScene started) {
        scene = started;
        scene.stopRepair();
        consumer = new FeedConsumer(scene.cluster, FeedConsumer.BUCKET);
    }

    /** Returns the record of a write to another bucket, which tests store under their own keys. */
    private KeyRecord record(String value) {
        Key key = Key.of("other", "k");
        RingMoves.put(scene.cluster, scene.a.process(), key, value, 3);
        return ownersOf(key).get(0).stored(key).record();
    }

    private List<StrongNode> ownersOf(Key key) {
        return scene.nodes.stream()
                .filter(node -> node.ring().lookup(key).contains(node.index()))
                .toList();
    }

    private void store(StrongNode at, List<Key> keys, KeyRecord record) {
        at.process()
                .node
                .control()
                .execute(() -> keys.forEach(key -> at.records().replace(Cause.HANDOFF, key, record)));
        scene.run(Duration.ofMillis(100));
    }

    private void storeAndDieUnpolled(StrongNode at, List<Key> keys, KeyRecord record) {
        scene.wire.drop(NoticeRequest.class).to(at);
        scene.run(Duration.ofSeconds(3));
        store(at, keys, record);
        at.kill();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInitialCopyAccountsForVersionsThatOnlyOneOwnerHeld(boolean ownerIsListed) {
        start(StrongScene.three("replication.partitions", "16"));
        List<Key> keys =
                IntStream.range(0, 30).mapToObj(i -> Key.of("b", "k" + i)).toList();
        KeyRecord record = record("1");
        store(scene.a, keys, record);
        scene.wire.drop(ScanNames.class).to(scene.a).when(sent -> !ownerIsListed);
        consumer.open(scene.c.process(), COPY).awaitCaughtUp().close();

        storeAndDieUnpolled(scene.b, keys, record);
        consumer.reopen(scene.c.process()).awaitCaughtUp();

        assertThat(consumer.copy).hasSize(keys.size());
    }

    @Test
    void theLogOfARestoredOwnerDoesNotCountUntilItIsRepaired() throws Exception {
        start(StrongScene.three());
        KeyRecord record = record("1");
        SimFiles backup = scene.a.backUp();
        consumer.open(scene.c.process(), NOW).awaitCaughtUp().close();
        store(scene.a, List.of(KEY), record);
        storeAndDieUnpolled(scene.b, List.of(KEY), record);
        scene.a.restore(backup);

        consumer.reopen(scene.c.process());
        scene.run(Duration.ofSeconds(30));

        assertThat(consumer.copy).isEmpty();
        assertThat(consumer.last().caughtUp()).isFalse();
    }

    @Test
    void deliversTheMajoritysStateBeforeItPassesANoticeThatWasOverwritten() {
        start(StrongScene.five());
        List<StrongNode> owners = ownersOf(KEY);
        StrongNode serving = scene.nodes.stream()
                .filter(node -> !owners.contains(node))
                .findFirst()
                .orElseThrow();
        consumer.open(serving.process(), NOW).awaitCaughtUp().close();
        store(owners.get(1), List.of(KEY), record("1"));
        store(owners.get(0), List.of(KEY), record("2"));
        scene.wire.drop(DurableRead.class).to(owners.get(0));
        scene.wire.drop(NoticeRequest.class).to(owners.get(1));
        scene.wire.drop(NoticeRequest.class).when(sent -> ((NoticeRequest) sent.request).waitMillis() > 0);
        scene.wire.replyWith(HeldRequest.class, new Held(false));

        consumer.reopen(serving.process()).awaitCaughtUp();

        assertThat(consumer.events).containsExactly("k=1");
    }

    @Test
    void anInitialCopyRereadsTheLogOfANewOwner() {
        start(StrongScene.three());
        StrongNode joining = scene.spare();
        scene.replace(scene.a, scene.c, joining);
        scene.until("the new node has its store", () -> joining.process().node.records(0) != null);

        consumer.open(scene.a.process(), COPY);

        assertThat(consumer.pages.get(0).cursor().places()).containsEntry(joining.index(), Place.BEGINNING);
    }

    @Test
    void reportsTheLagOfTheSlowestLog() {
        start(StrongScene.three());
        consumer.open(scene.c.process(), NOW);
        scene.run(Duration.ofSeconds(6));
        assertThat(consumer.last().slowestBehindMillis()).isBetween(0L, 3_000L);

        scene.b.kill();
        scene.run(Duration.ofSeconds(20));
        assertThat(consumer.last().behindMillis()).isLessThan(3_000);
        assertThat(consumer.last().slowestBehindMillis()).isGreaterThan(15_000);

        consumer.close();
        consumer.reopen(scene.a.process()).awaitCaughtUp();
        assertThat(consumer.last().slowestBehindMillis()).isEqualTo(FeedPage.UNKNOWN);
    }

    @Test
    void anInitialCopyIncludesAKeyWhoseDeleteReachedOnlyAnOwnerThatFailed() {
        start(StrongScene.three("replication.partitions", "16"));
        KeyRecord record = record("1");
        scene.nodes.forEach(node -> store(node, List.of(KEY), record));
        store(scene.a, List.of(KEY), new KeyRecord(record.context(), List.of(), record.mode(), List.of()));
        scene.wire.drop(ReplicaWrite.class);
        Wiretap.Rule slow = scene.wire.hold(ScanNames.class, ReplicaRead.class).to(scene.b);
        scene.wire
                .drop(ScanNames.class, ReplicaRead.class)
                .to(scene.a)
                .when(sent -> sent.request.partition() == scene.a.ring().partition(KEY) && hasRead(scene.a));

        consumer.open(scene.c.process(), COPY);
        scene.until("the listing has read the delete", () -> hasRead(scene.a));
        slow.end();
        scene.a.kill();

        assertThat(consumer.awaitCaughtUp().copy).containsEntry("k", "1");
    }

    private boolean hasRead(StrongNode from) {
        return scene.wire.sent(ReplicaRead.class).stream()
                .anyMatch(sent -> sent.to.equals(from.id()) && sent.outcome != null);
    }
}
