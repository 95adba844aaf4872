package io.gramme.node.replication.feed;

import static io.gramme.node.replication.feed.FeedStart.Initial.COPY;
import static io.gramme.node.replication.feed.FeedStart.Initial.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.PurgeFixture;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The change feed on simulated nodes without faults. */
class FeedSimTest {
    private static final Duration HALF_SECOND = Duration.ofMillis(500);

    private PurgeFixture fixture;

    private static Key key(String name) {
        return Key.of("b", name);
    }

    private FeedConsumer open(int node, FeedSelection selection, FeedStart start) {
        return new FeedConsumer(fixture.cluster, selection).open(fixture.nodes.get(node), start);
    }

    @Test
    void deliversEachLaterChangeOfTheBucketOnce() throws Exception {
        fixture = PurgeFixture.threeNodes(1);
        fixture.put(0, key("old"), "0");
        fixture.run(HALF_SECOND);
        FeedConsumer consumer = open(0, FeedConsumer.WHOLE_BUCKET, NOW);

        fixture.put(1, key("k"), "1");
        fixture.put(1, Key.of("other", "k"), "1");
        fixture.run(HALF_SECOND);
        fixture.put(2, key("k"), "2");
        fixture.run(HALF_SECOND);
        fixture.put(0, key("k").item("s"), "3");
        fixture.run(HALF_SECOND);
        fixture.delete(0, key("k"));
        fixture.run(HALF_SECOND);

        assertThat(consumer.events).containsExactly("k=1", "k=1,2", "k/s=3", "k DELETED");
        consumer.close();
        assertThat(consumer.reopen(fixture.nodes.get(1)).awaitCaughtUp().events).hasSize(4);
    }

    @Test
    void partsOfAnInitialCopyContainEachSelectedKeyOnceAndEndWithSynced() throws Exception {
        fixture = PurgeFixture.threeNodes(2);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            fixture.put(0, i % 2 == 0 ? key("in" + i) : key("in" + i).item("s"), "v");
            fixture.put(0, key("out" + i), "v");
            expected.add("in" + i + (i % 2 == 0 ? "" : "/s") + "=v");
        }
        fixture.run(HALF_SECOND);

        List<String> events = new ArrayList<>();
        for (int part = 1; part <= 3; part++) {
            FeedConsumer consumer =
                    open(part - 1, FeedConsumer.selection("in", part, 3), COPY).awaitCaughtUp();
            assertThat(consumer.events).isNotEmpty();
            assertThat(consumer.pages.get(0).cursor().isCopying()).isTrue();
            assertThat(consumer.pages).filteredOn(FeedPage::endsInitialCopy).hasSize(1);
            events.addAll(consumer.events);
        }
        assertThat(events).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void aFullSinkPausesTheFeedAndChangesCoalesce() throws Exception {
        fixture = PurgeFixture.threeNodes(3);
        FeedConsumer consumer = open(0, FeedConsumer.WHOLE_BUCKET, NOW).awaitCaughtUp();
        consumer.full = true;
        fixture.put(0, key("k"), "1");
        fixture.delete(0, key("k"));
        fixture.put(0, key("k"), "2");
        fixture.run(Duration.ofSeconds(20));
        assertThat(consumer.events).isEmpty();

        consumer.resume();
        fixture.run(HALF_SECOND);
        assertThat(consumer.events).containsExactly("k=2");
    }

    /** A near cache may have read the value in between, and drops it only on an event. */
    @Test
    void deliversADeleteAgainIfItCoalescesWithAPutOfTheDeletedKey() throws Exception {
        fixture = PurgeFixture.threeNodes(7);
        fixture.put(0, key("k"), "1");
        fixture.run(HALF_SECOND);
        FeedConsumer consumer = open(0, FeedConsumer.WHOLE_BUCKET, NOW).awaitCaughtUp();
        fixture.delete(0, key("k"));
        fixture.run(HALF_SECOND);

        consumer.full = true;
        fixture.put(0, key("k"), "2");
        fixture.delete(0, key("k"));
        fixture.run(HALF_SECOND);
        consumer.resume();
        fixture.run(HALF_SECOND);

        assertThat(consumer.events).containsExactly("k DELETED", "k DELETED");
    }

    @Test
    void aCursorDoesNotPassANoticeWhoseKeyHasNotBeenRead() throws Exception {
        fixture = PurgeFixture.threeNodes(7);
        FeedConsumer consumer = open(0, FeedConsumer.WHOLE_BUCKET, NOW).awaitCaughtUp();
        consumer.full = true;
        fixture.put(0, key("k"), "1");
        fixture.run(HALF_SECOND);

        // The sink has drained, but a heartbeat is sent before the feed is resumed.
        consumer.full = false;
        int pagesBefore = consumer.pages.size();
        fixture.cluster.runUntil("a heartbeat", () -> consumer.pages.size() > pagesBefore);
        consumer.close();
        assertThat(consumer.events).isEmpty();

        assertThat(consumer.reopen(fixture.nodes.get(1)).awaitCaughtUp().events).containsExactly("k=1");
    }

    @Test
    void rejectsAFeedBeyondTheLimitUntilAnotherCloses() throws Exception {
        fixture = PurgeFixture.threeNodes(4, "limits.feeds", "1");
        FeedConsumer first = open(0, FeedConsumer.WHOLE_BUCKET, NOW);

        assertThat(open(0, FeedConsumer.WHOLE_BUCKET, NOW).failure.reason()).isEqualTo(Reason.OVERLOADED);
        first.close();
        assertThat(open(0, FeedConsumer.WHOLE_BUCKET, NOW).failure).isNull();
    }

    /** See mongodb/mongo-kafka#58, where the token of a quiet collection expired. */
    @Test
    void theCursorOfAQuietBucketStaysValid() throws Exception {
        fixture = PurgeFixture.threeNodes(5, "repair.ledgerKeep", "1m");
        FeedConsumer consumer = open(0, FeedConsumer.WHOLE_BUCKET, NOW);
        fixture.run(Duration.ofMinutes(3));
        consumer.close();

        assertThat(consumer.lastPage().behindMillis()).isLessThanOrEqualTo(2_600);
        consumer.reopen(fixture.nodes.get(1)).awaitCaughtUp();
    }

    @Test
    void rejectsACursorThatIsOlderThanTheLedger() throws Exception {
        fixture = PurgeFixture.threeNodes(6, "repair.ledgerKeep", "1m");
        FeedConsumer consumer = open(0, FeedConsumer.WHOLE_BUCKET, NOW).awaitCaughtUp();
        consumer.close();
        int pagesBefore = consumer.pages.size();
        fixture.run(Duration.ofSeconds(61));

        assertThat(consumer.reopen(fixture.nodes.get(1)).failure.reason()).isEqualTo(Reason.CURSOR_TOO_OLD);
        assertThat(consumer.failure.cause()).isEqualTo(RequestFailure.Cause.CHANGES_LOST);
        assertThat(consumer.pages).hasSize(pagesBefore);
    }
}
