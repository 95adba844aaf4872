package io.gramme.node.app;

import static io.gramme.node.replication.feed.FeedStart.Fresh.COPY;
import static io.gramme.node.replication.feed.FeedStart.Fresh.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The change feed on simulated nodes without faults. */
class FeedSimTest {
    private static final Duration MOMENT = Duration.ofMillis(500);

    private PurgeScene scene;

    private static Key key(String name) {
        return Key.of("b", name);
    }

    private FeedConsumer open(int at, FeedSelection selection, FeedStart start) {
        return new FeedConsumer(scene.cluster, selection).open(scene.nodes.get(at), start);
    }

    @Test
    void deliversEachLaterChangeOfTheBucketOnce() throws Exception {
        scene = PurgeScene.of(1, 3, FeatureLevel.SUPPORTED);
        scene.put(0, key("old"), "0");
        scene.run(MOMENT);
        FeedConsumer consumer = open(0, FeedConsumer.BUCKET, NOW);

        scene.put(1, key("k"), "1");
        scene.put(1, Key.of("other", "k"), "1");
        scene.run(MOMENT);
        scene.put(2, key("k"), "2");
        scene.run(MOMENT);
        scene.put(0, key("k").item("s"), "3");
        scene.run(MOMENT);
        scene.delete(0, key("k"));
        scene.run(MOMENT);

        assertThat(consumer.events).containsExactly("k=1", "k=1,2", "k/s=3", "k DELETED");
        consumer.close();
        assertThat(consumer.reopen(scene.nodes.get(1)).awaitCaughtUp().events).hasSize(4);
    }

    @Test
    void partsOfAnInitialCopyHoldEachSelectedKeyOnceAndEndWithSynced() throws Exception {
        scene = PurgeScene.of(2, 3, FeatureLevel.SUPPORTED);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            scene.put(0, i % 2 == 0 ? key("in" + i) : key("in" + i).item("s"), "v");
            scene.put(0, key("out" + i), "v");
            expected.add("in" + i + (i % 2 == 0 ? "" : "/s") + "=v");
        }
        scene.run(MOMENT);

        List<String> events = new ArrayList<>();
        for (int part = 1; part <= 3; part++) {
            FeedConsumer consumer =
                    open(part - 1, FeedConsumer.selection("in", part, 3), COPY).awaitCaughtUp();
            assertThat(consumer.events).isNotEmpty();
            assertThat(consumer.pages.get(0).cursor().isCopying()).isTrue();
            assertThat(consumer.pages).filteredOn(FeedPage::synced).hasSize(1);
            events.addAll(consumer.events);
        }
        assertThat(events).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void aFullSinkPausesTheFeedAndChangesCoalesce() throws Exception {
        scene = PurgeScene.of(3, 3, FeatureLevel.SUPPORTED);
        FeedConsumer consumer = open(0, FeedConsumer.BUCKET, NOW).awaitCaughtUp();
        consumer.full = true;
        scene.put(0, key("k"), "1");
        scene.delete(0, key("k"));
        scene.put(0, key("k"), "2");
        scene.run(Duration.ofSeconds(20));
        assertThat(consumer.events).isEmpty();

        consumer.resume();
        scene.run(MOMENT);
        assertThat(consumer.events).containsExactly("k=2");
    }

    /** A near cache may have read the value in between, and drops it only on an event. */
    @Test
    void deliversADeleteAgainIfItCoalescesWithAPutOfTheDeletedKey() throws Exception {
        scene = PurgeScene.of(7, 3, FeatureLevel.SUPPORTED);
        scene.put(0, key("k"), "1");
        scene.run(MOMENT);
        FeedConsumer consumer = open(0, FeedConsumer.BUCKET, NOW).awaitCaughtUp();
        scene.delete(0, key("k"));
        scene.run(MOMENT);

        consumer.full = true;
        scene.put(0, key("k"), "2");
        scene.delete(0, key("k"));
        scene.run(MOMENT);
        consumer.resume();
        scene.run(MOMENT);

        assertThat(consumer.events).containsExactly("k DELETED", "k DELETED");
    }

    @Test
    void aCursorDoesNotPassANoticeWhoseKeyHasNotBeenRead() throws Exception {
        scene = PurgeScene.of(7, 3, FeatureLevel.SUPPORTED);
        FeedConsumer consumer = open(0, FeedConsumer.BUCKET, NOW).awaitCaughtUp();
        consumer.full = true;
        scene.put(0, key("k"), "1");
        scene.run(MOMENT);

        // The sink has drained, but a heartbeat is sent before the feed is resumed.
        consumer.full = false;
        int pages = consumer.pages.size();
        scene.cluster.runUntil("a heartbeat", () -> consumer.pages.size() > pages);
        consumer.close();
        assertThat(consumer.events).isEmpty();

        assertThat(consumer.reopen(scene.nodes.get(1)).awaitCaughtUp().events).containsExactly("k=1");
    }

    @Test
    void refusesAFeedBeyondTheLimitUntilAnotherCloses() throws Exception {
        scene = PurgeScene.of(4, 3, FeatureLevel.SUPPORTED, "limits.feeds", "1");
        FeedConsumer first = open(0, FeedConsumer.BUCKET, NOW);

        assertThat(open(0, FeedConsumer.BUCKET, NOW).failure.reason()).isEqualTo(Reason.OVERLOADED);
        first.close();
        assertThat(open(0, FeedConsumer.BUCKET, NOW).failure).isNull();
    }

    /** See mongodb/mongo-kafka#58, where the token of a quiet collection expired. */
    @Test
    void theCursorOfAQuietBucketStaysValid() throws Exception {
        scene = PurgeScene.of(5, 3, FeatureLevel.SUPPORTED, "repair.ledgerKeep", "1m");
        FeedConsumer consumer = open(0, FeedConsumer.BUCKET, NOW);
        scene.run(Duration.ofMinutes(3));
        consumer.close();

        assertThat(consumer.last().behindMillis()).isLessThanOrEqualTo(2_600);
        consumer.reopen(scene.nodes.get(1)).awaitCaughtUp();
    }

    @Test
    void refusesACursorThatIsOlderThanTheLedger() throws Exception {
        scene = PurgeScene.of(6, 3, FeatureLevel.SUPPORTED, "repair.ledgerKeep", "1m");
        FeedConsumer consumer = open(0, FeedConsumer.BUCKET, NOW).awaitCaughtUp();
        consumer.close();
        int pages = consumer.pages.size();
        scene.run(Duration.ofSeconds(61));

        assertThat(consumer.reopen(scene.nodes.get(1)).failure.reason()).isEqualTo(Reason.CURSOR_TOO_OLD);
        assertThat(consumer.pages).hasSize(pages);
    }
}
