package io.gramme.node.replication.feed;

import static io.gramme.node.app.StrongCommands.add;
import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.replication.feed.FeedStart.Initial.COPY;
import static io.gramme.node.replication.feed.FeedStart.Initial.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.FeedMessage.DurableRead;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.ring.Key;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The feed of the whole cluster, and strong keys in feeds. */
@Tag("full")
class ClusterFeedSimTest {
    private StrongFixture fixture;
    private FeedConsumer consumer;
    private String name;
    private int completedAdds;

    private void start(StrongFixture startedFixture) {
        fixture = startedFixture;
        consumer = FeedConsumer.ofCluster(fixture.cluster);
        name = fixture.key.toString().substring("b/".length());
    }

    private long wallMillis() {
        return fixture.c.process().clock.wallMillis();
    }

    private void awaitComplete(long wallMillis) {
        fixture.await("the feed is complete", () -> consumer.lastPage().cursor().completeUntilMillis() > wallMillis);
    }

    private List<Change> changes() {
        return consumer.pages.stream().flatMap(page -> page.changes().stream()).toList();
    }

    private void store(StrongNode owner, List<Key> keys, KeyRecord record) {
        owner.process()
                .node
                .control()
                .execute(() -> keys.forEach(key -> owner.records().replace(ChangeCause.HANDOFF, key, record)));
        fixture.run(Duration.ofMillis(100));
    }

    /** Writes the key {@code x/x} and returns its record, which tests store under their own keys. */
    private KeyRecord newRecord() {
        RingChangeFixture.put(fixture.cluster, fixture.a.process(), Key.of("x", "x"), "1", 3);
        return fixture.a.storedRecord(Key.of("x", "x")).record();
    }

    private static List<Key> keys(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Key.of("" + (char) ('b' + i % 3), "p" + i))
                .toList();
    }

    @Test
    void doesNotPassAStrongWriteThatAnUnpolledOwnerCompletedAfterTheRead() {
        start(StrongFixture.withThreeNodes());
        fixture.stopRepair();
        consumer.open(fixture.c.process(), NOW);
        fixture.a.apply(put("old"));
        fixture.interceptor.drop(NoticeRequest.class).to(fixture.b);
        fixture.run(Duration.ofSeconds(3));
        fixture.interceptor.clearLog();
        Rule lateVote = fixture.interceptor.hold(Accept.class).to(fixture.b);
        Rule noVote = fixture.interceptor.drop(Accept.class).to(fixture.c);
        Rule noCheck = fixture.interceptor.drop(VoteCheck.class).to(fixture.a);

        StrongNode.Call write = fixture.a.begin(put("new"));
        fixture.await(
                "the feed has read the old value",
                () -> fixture.interceptor.sent(VoteCheck.class).stream()
                        .anyMatch(check -> check.to.equals(fixture.b.id()) && check.outcome != null));
        lateVote.remove();
        write.await(Applied.class);
        long acknowledgedMillis = wallMillis();
        fixture.b.kill();
        noVote.remove();
        noCheck.remove();
        awaitComplete(acknowledgedMillis);

        assertThat(consumer.events).containsExactly(name + "=old", name + "=new");
    }

    @Test
    void discardsAMinoritysVoteThatWouldStallTheFeedAndNeverDeliversIt() {
        start(StrongFixture.withThreeNodes());
        fixture.stopRepair();
        consumer.open(fixture.c.process(), NOW);
        fixture.a.apply(put("chosen"));
        fixture.interceptor.drop(NoticeRequest.class).to(fixture.b);
        fixture.run(Duration.ofSeconds(3));
        fixture.interceptor.drop(StrongMessage.class).involving(fixture.a);

        fixture.a.proposeToMinority(put("unchosen"));
        awaitComplete(wallMillis());

        assertThat(fixture.a.storedValue()).isEqualTo("unchosen");
        assertThat(consumer.events).containsExactly(name + "=chosen");
        assertThat(fixture.c.get()).isEqualTo("chosen");
    }

    @Test
    void aBusyKeyKeepsMostOfItsThroughputAndIsNotRewritten() {
        start(StrongFixture.withThreeNodes());
        int without = addsInOneSecond();
        consumer.open(fixture.b.process(), NOW).awaitCaughtUp();
        fixture.interceptor.clearLog();

        int with = addsInOneSecond();

        assertThat(with).isGreaterThan(without * 6 / 10);
        assertThat(fixture.interceptor.sent(Accept.class)).hasSize(2 * with);
        assertThat(consumer.valuesByKey).containsEntry(name, Integer.toString(without + with));
    }

    private int addsInOneSecond() {
        completedAdds = 0;
        addUntil(fixture.cluster.loop.nowNanos() + 1_000_000_000);
        fixture.run(Duration.ofSeconds(2));
        return completedAdds;
    }

    private void addUntil(long endNanos) {
        fixture.a.begin(add(1)).then(result -> {
            completedAdds++;
            if (fixture.cluster.loop.nowNanos() < endNanos) {
                addUntil(endNanos);
            }
        });
    }

    @Test
    void reportsTheTokenOfALockThatWasRenewedAndReleasedBeforeTheRead() {
        start(StrongFixture.withThreeNodes());
        consumer.open(fixture.c.process(), NOW).close();
        long token = fixture.a.apply(StrongCommand.acquire("me", 60_000)).sumOrToken();
        for (int i = 0; i < 12; i++) {
            fixture.run(Duration.ofSeconds(10));
            fixture.a.apply(StrongCommand.renew(token, 60_000));
        }
        fixture.a.apply(StrongCommand.release(token));
        fixture.a.apply(fixture.otherKey(), add(Long.MAX_VALUE));
        fixture.a.apply(Key.of("b", "small").strong(), add(1_000));

        consumer.reopen(fixture.c.process()).awaitCaughtUp();

        assertThat(changes())
                .hasSize(3)
                .allSatisfy(change ->
                        assertThat(change.lockToken()).isEqualTo(change.key().equals(fixture.key) ? token : 0));
    }

    @Test
    void aBucketsConsumerLosesAValueThatALockHasReplacedAndGetsNoRenewals() {
        start(StrongFixture.withThreeNodes());
        consumer = new FeedConsumer(fixture.cluster, new FeedSelection(new byte[] {'b'}, new byte[0], 1, 1, true));
        fixture.a.apply(put("1"));
        consumer.open(fixture.c.process(), COPY).awaitCaughtUp().close();
        fixture.a.apply(StrongCommand.DELETE);
        long token = fixture.a.apply(StrongCommand.acquire("me", 60_000)).sumOrToken();

        consumer.reopen(fixture.c.process()).awaitCaughtUp();
        fixture.a.apply(StrongCommand.renew(token, 60_000));
        awaitComplete(wallMillis());

        assertThat(consumer.events).containsExactly(name + "=1", name + " DELETED");
    }

    @Test
    void reportsAStrongKeyThatWasPurgedWhileTheConsumerWasAwayAndDoesNotRecreateIt() {
        start(StrongFixture.withThreeNodes("repair.purgeAfter", "1m"));
        fixture.a.apply(put("1"));
        consumer.open(fixture.c.process(), COPY).awaitCaughtUp().close();
        fixture.a.apply(StrongCommand.DELETE);
        fixture.awaitPurged(fixture.a, fixture.b, fixture.c);

        consumer.reopen(fixture.b.process()).awaitCaughtUp();
        fixture.run(Duration.ofSeconds(3));

        assertThat(consumer.events).containsExactly(name + "=1", name + " PURGED");
        assertThat(fixture.nodes).allMatch(node -> node.storedRecord() == null);
    }

    /** Otherwise the feed would pass the delete's notices, and deliver it only with those of the purge. */
    @Test
    void theReadOfAPurgedKeyCoversItsDelete() {
        start(StrongFixture.withThreeNodes("repair.purgeAfter", "1m"));
        assertThat(readForFeed()).isEqualTo(LastReadSummary.ABSENT);
        fixture.a.apply(put("1"));
        fixture.a.apply(StrongCommand.DELETE);
        Notice delete = new Notice(fixture.key, 1, fixture.a.record().context(), 1);

        fixture.awaitPurged(fixture.a, fixture.b, fixture.c);

        assertThat(readForFeed().covers(delete)).isTrue();
    }

    private LastReadSummary readForFeed() {
        StrongResult.State state = fixture.c.begin(StrongCommand.FEED_GET).await(StrongResult.State.class);
        return StrongRead.of(fixture.key, state, true).state();
    }

    @Test
    void waitsForStrongKeysThatNeedRecoveryAndThenRefusesItsCursor() throws Exception {
        start(StrongFixture.withThreeNodes());
        fixture.a.apply(put("1"));
        fixture.a.losePromises();
        fixture.b.losePromises();
        fixture.run(Duration.ofSeconds(10));

        consumer.open(fixture.c.process(), COPY);
        fixture.run(Duration.ofSeconds(30));
        assertThat(consumer.events).isEmpty();
        assertThat(consumer.lastPage().cursor().isCopying()).isTrue();

        fixture.recover(fixture.c);
        fixture.await("the feed ends", () -> consumer.failure != null);
        assertThat(consumer.failure.reason()).isEqualTo(RequestFailure.Reason.CURSOR_TOO_OLD);
        assertThat(consumer.open(fixture.c.process(), COPY).awaitCaughtUp().events)
                .containsExactly(name + "=1");
    }

    @Test
    void theCompleteTimeDoesNotFollowAJumpOfTheClockWhileTheFeedWaits() {
        start(StrongFixture.withThreeNodes());
        consumer.open(fixture.c.process(), NOW).awaitCaughtUp();
        Rule noReads = fixture.interceptor.drop(DurableRead.class);
        newRecord();
        long writtenMillis = wallMillis();

        fixture.stepClocks(Duration.ofHours(1));
        // The agreed clock follows only after the nodes have compared their clocks again.
        fixture.run(Duration.ofMinutes(2));

        assertThat(consumer.lastPage().cursor().completeUntilMillis()).isLessThan(writtenMillis);
        noReads.remove();
        awaitComplete(wallMillis());
        assertThat(consumer.events).containsExactly("x=1");
    }

    @Test
    void theCopyAccountsForVersionsThatOnlyOneOwnerStored() {
        start(StrongFixture.withThreeNodes("replication.partitions", "16"));
        fixture.stopRepair();
        KeyRecord record = newRecord();
        store(fixture.a, keys(30), record);
        consumer.open(fixture.c.process(), COPY).awaitCaughtUp().close();

        fixture.interceptor.drop(NoticeRequest.class).to(fixture.b);
        fixture.run(Duration.ofSeconds(3));
        store(fixture.b, keys(30), record);
        fixture.b.kill();

        assertThat(consumer.reopen(fixture.c.process()).awaitCaughtUp().valuesByKey)
                .hasSize(31);
    }

    @Test
    void theCopyDoesNotTrustTheAgreementOfAMinority() {
        start(StrongFixture.withFiveNodes());
        fixture.stopRepair();
        StrongNode feedNode = fixture.nodes.stream()
                .filter(node -> !List.of(fixture.a, fixture.b, fixture.c).contains(node))
                .findFirst()
                .orElseThrow();
        Key key = Key.of("b", name);
        Key template = Key.of(fixture.otherKey().bucket(), fixture.otherKey().name());
        RingChangeFixture.put(fixture.cluster, fixture.a.process(), template, "1", 3);
        KeyRecord record = fixture.a.storedRecord(template).record();
        store(fixture.a, List.of(key), record);
        fixture.interceptor.drop(ScanNames.class).to(fixture.b, fixture.c);
        Rule noReads = fixture.interceptor.drop(DurableRead.class).to(fixture.a);
        consumer.open(feedNode.process(), COPY);
        fixture.run(Duration.ofSeconds(90));

        fixture.interceptor.drop(NoticeRequest.class).to(fixture.b);
        fixture.run(Duration.ofSeconds(3));
        store(fixture.b, List.of(key), record);
        fixture.b.kill();
        noReads.remove();
        awaitComplete(wallMillis());

        assertThat(consumer.awaitCaughtUp().valuesByKey).containsKey(name);
    }

    @Test
    void theCopyRunsWithinTheBackgroundBudgetAndReportsProgressInsideAPartition() {
        start(StrongFixture.withThreeNodes("replication.partitions", "16"));
        KeyRecord record = newRecord();
        List<Key> keys = keys(60_000).stream()
                .filter(key -> fixture.a.ring().partition(key) == 0)
                .toList();
        fixture.nodes.forEach(node -> store(node, keys, record));
        RingChangeFixture.throttle(fixture.c.process(), 8 << 10);

        consumer.open(fixture.c.process(), COPY);
        fixture.run(Duration.ofSeconds(5));
        assertThat(consumer.valuesByKey.size()).isBetween(1, keys.size() / 2);
        consumer.close();
        consumer.reopen(fixture.b.process()).awaitCaughtUp();

        assertThat(consumer.valuesByKey).hasSize(keys.size() + 1);
        List<Double> copied =
                consumer.pages.stream().map(FeedPage::copied).distinct().toList();
        assertThat(copied).isSorted().startsWith(0.0).endsWith(1.0);
        assertThat(copied).filteredOn(fraction -> fraction < 1.0 / 16).hasSizeGreaterThan(1);
    }

    @Test
    void theCopySurvivesADeadNodeLateHintsAMoveAndAChangeOfReplicas() {
        start(StrongFixture.withFiveNodes());
        Map<String, String> expected = new TreeMap<>();
        write(0, 60, expected);
        Rule delayedCopy = fixture.interceptor.hold(ScanNames.class);
        consumer.open(fixture.b.process(), COPY).full = true;
        delayedCopy.remove();

        copySome();
        fixture.a.kill();
        write(40, 80, expected);
        copySome();
        fixture.a.start();
        StrongNode joining = fixture.startSpareNode();
        fixture.replace(fixture.b, fixture.c, joining);
        copySome();
        fixture.awaitMoved(fixture.b, fixture.a, joining);
        fixture.commit(fixture.b, PlanRequest.of(new Edit.SetReplicas(0, 5)));
        write(70, 100, expected);
        copySome();
        assertThat(consumer.lastPage().cursor().isCopying()).isTrue();
        consumer.close();
        consumer.full = false;
        consumer.reopen(joining.process()).awaitCaughtUp();
        fixture.run(Duration.ofSeconds(10));

        assertThat(consumer.valuesByKey).isEqualTo(expected);
    }

    /** Writes plain keys with even numbers and strong keys with odd ones. */
    private void write(int from, int to, Map<String, String> expected) {
        for (int i = from; i < to; i++) {
            Key key = Key.of("b", i % 2 == 0 ? "p" + from + "-" + i : "s" + i);
            if (i % 2 == 0) {
                RingChangeFixture.put(fixture.cluster, fixture.b.process(), key, "v" + from, 3);
            } else {
                fixture.b.apply(key.strong(), put("v" + from));
            }
            expected.put(key.toString().substring("b/".length()), "v" + from);
        }
    }

    private void copySome() {
        int before = consumer.events.size();
        consumer.resume();
        fixture.await("more keys are delivered", () -> consumer.events.size() > before);
        consumer.full = true;
    }
}
