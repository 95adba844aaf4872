package io.gramme.node.replication.feed;

import static io.gramme.node.replication.feed.FeedStart.Initial.COPY;
import static io.gramme.node.replication.feed.FeedStart.Initial.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.RequestInterceptor;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.FeedMessage.DurableRead;
import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.VersionCheckReply;
import io.gramme.node.cluster.transport.FeedMessage.VersionCheckRequest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.ChangeCause;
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

    private StrongFixture fixture;
    private FeedConsumer consumer;

    private void start(StrongFixture startedFixture) {
        fixture = startedFixture;
        fixture.stopRepair();
        consumer = new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET);
    }

    /** Returns the record of a write to another bucket, which tests store under their own keys. */
    private KeyRecord newRecord(String value) {
        Key key = Key.of("other", "k");
        RingChangeFixture.put(fixture.cluster, fixture.a.process(), key, value, 3);
        return ownersOf(key).get(0).storedRecord(key).record();
    }

    private List<StrongNode> ownersOf(Key key) {
        return fixture.nodes.stream()
                .filter(node -> node.ring().ownersOf(key).contains(node.index()))
                .toList();
    }

    private void store(StrongNode owner, List<Key> keys, KeyRecord record) {
        owner.process()
                .node
                .control()
                .execute(() -> keys.forEach(key -> owner.records().replace(ChangeCause.HANDOFF, key, record)));
        fixture.run(Duration.ofMillis(100));
    }

    private void storeAndKillBeforePoll(StrongNode owner, List<Key> keys, KeyRecord record) {
        fixture.interceptor.drop(NoticeRequest.class).to(owner);
        fixture.run(Duration.ofSeconds(3));
        store(owner, keys, record);
        owner.kill();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInitialCopyAccountsForVersionsThatOnlyOneOwnerStored(boolean ownerIsListed) {
        start(StrongFixture.withThreeNodes("replication.partitions", "16"));
        List<Key> keys =
                IntStream.range(0, 30).mapToObj(i -> Key.of("b", "k" + i)).toList();
        KeyRecord record = newRecord("1");
        store(fixture.a, keys, record);
        fixture.interceptor.drop(ScanNames.class).to(fixture.a).when(message -> !ownerIsListed);
        consumer.open(fixture.c.process(), COPY).awaitCaughtUp().close();

        storeAndKillBeforePoll(fixture.b, keys, record);
        consumer.reopen(fixture.c.process()).awaitCaughtUp();

        assertThat(consumer.valuesByKey).hasSize(keys.size());
    }

    @Test
    void theLogOfARestoredOwnerDoesNotCountUntilItIsRepaired() throws Exception {
        start(StrongFixture.withThreeNodes());
        KeyRecord record = newRecord("1");
        SimFiles backup = fixture.a.backUp();
        consumer.open(fixture.c.process(), NOW).awaitCaughtUp().close();
        store(fixture.a, List.of(KEY), record);
        storeAndKillBeforePoll(fixture.b, List.of(KEY), record);
        fixture.a.restore(backup);

        consumer.reopen(fixture.c.process());
        fixture.run(Duration.ofSeconds(30));

        assertThat(consumer.valuesByKey).isEmpty();
        assertThat(consumer.lastPage().caughtUp()).isFalse();
    }

    @Test
    void deliversTheMajoritysStateBeforeItPassesANoticeThatWasOverwritten() {
        start(StrongFixture.withFiveNodes());
        List<StrongNode> owners = ownersOf(KEY);
        StrongNode feedNode = fixture.nodes.stream()
                .filter(node -> !owners.contains(node))
                .findFirst()
                .orElseThrow();
        consumer.open(feedNode.process(), NOW).awaitCaughtUp().close();
        store(owners.get(1), List.of(KEY), newRecord("1"));
        store(owners.get(0), List.of(KEY), newRecord("2"));
        fixture.interceptor.drop(DurableRead.class).to(owners.get(0));
        fixture.interceptor.drop(NoticeRequest.class).to(owners.get(1));
        fixture.interceptor
                .drop(NoticeRequest.class)
                .when(message -> ((NoticeRequest) message.request).waitMillis() > 0);
        fixture.interceptor.replyWith(VersionCheckRequest.class, new VersionCheckReply(false));

        consumer.reopen(feedNode.process()).awaitCaughtUp();

        assertThat(consumer.events).containsExactly("k=1");
    }

    @Test
    void anInitialCopyRereadsTheLogOfANewOwner() {
        start(StrongFixture.withThreeNodes());
        StrongNode joining = fixture.startSpareNode();
        fixture.replace(fixture.a, fixture.c, joining);
        fixture.await("the new node has its store", () -> joining.process().node.records(0) != null);

        consumer.open(fixture.a.process(), COPY);

        assertThat(consumer.pages.get(0).cursor().positions()).containsEntry(joining.index(), FeedPosition.BEGINNING);
    }

    @Test
    void reportsTheLagOfTheSlowestLog() {
        start(StrongFixture.withThreeNodes());
        consumer.open(fixture.c.process(), NOW);
        fixture.run(Duration.ofSeconds(6));
        assertThat(consumer.lastPage().maxMemberLagMillis()).isBetween(0L, 3_000L);

        fixture.b.kill();
        fixture.run(Duration.ofSeconds(20));
        assertThat(consumer.lastPage().behindMillis()).isLessThan(3_000);
        assertThat(consumer.lastPage().maxMemberLagMillis()).isGreaterThan(15_000);

        consumer.close();
        consumer.reopen(fixture.a.process()).awaitCaughtUp();
        assertThat(consumer.lastPage().maxMemberLagMillis()).isEqualTo(FeedPage.UNKNOWN);
    }

    @Test
    void anInitialCopyIncludesAKeyWhoseDeleteReachedOnlyAnOwnerThatFailed() {
        start(StrongFixture.withThreeNodes("replication.partitions", "16"));
        KeyRecord record = newRecord("1");
        fixture.nodes.forEach(node -> store(node, List.of(KEY), record));
        store(fixture.a, List.of(KEY), new KeyRecord(record.context(), List.of(), record.mode(), List.of()));
        fixture.interceptor.drop(ReplicaWrite.class);
        RequestInterceptor.Rule delayRule =
                fixture.interceptor.hold(ScanNames.class, ReplicaRead.class).to(fixture.b);
        fixture.interceptor
                .drop(ScanNames.class, ReplicaRead.class)
                .to(fixture.a)
                .when(message ->
                        message.request.partition() == fixture.a.ring().partition(KEY) && hasRepliedToRead(fixture.a));

        consumer.open(fixture.c.process(), COPY);
        fixture.await("the listing has read the delete", () -> hasRepliedToRead(fixture.a));
        delayRule.remove();
        fixture.a.kill();

        assertThat(consumer.awaitCaughtUp().valuesByKey).containsEntry("k", "1");
    }

    private boolean hasRepliedToRead(StrongNode replica) {
        return fixture.interceptor.sent(ReplicaRead.class).stream()
                .anyMatch(message -> message.to.equals(replica.id()) && message.outcome != null);
    }
}
