package io.gramme.kafka;

import static io.gramme.kafka.FakeWorker.deleted;
import static io.gramme.kafka.FakeWorker.page;
import static io.gramme.kafka.FakeWorker.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.From;
import io.gramme.kafka.Feeds.CursorTooOld;
import io.gramme.kafka.Feeds.Page;
import io.gramme.kafka.Feeds.Rejected;
import io.gramme.kafka.Feeds.Unavailable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GrammeSourceTaskTest {
    private final FakeWorker worker = new FakeWorker();

    /** Describes each record as {@code key@cursor}, or {@code heartbeat@cursor}. */
    private static List<String> describe(List<SourceRecord> records) {
        return records.stream()
                .map(record -> (record.topic().equals("shop.orders-heartbeats") ? "heartbeat" : record.key()) + "@"
                        + record.sourceOffset().get("cursor"))
                .toList();
    }

    @Test
    void startsWithAnInitialCopyUnlessConfiguredOtherwise() {
        worker.start(1);
        assertThat(worker.feed(1).from).isEqualTo(From.start());

        worker.settings.put("gramme.from", "NOW");
        worker.start(1);
        assertThat(worker.feed(1).from).isEqualTo(From.now());
    }

    @Test
    void writesNoChangeUntilTheFirstCursorIsCommitted() {
        worker.start(1);
        worker.feed(1).results.addAll(List.of(page("c0"), page("c1", value("a", "1"))));

        List<SourceRecord> beforeCommit = worker.pollFor(Duration.ofSeconds(40));
        assertThat(describe(beforeCommit)).containsExactly("heartbeat@c0", "heartbeat@c0");
        assertThat(worker.openedFeeds).singleElement().matches(feed -> feed.closed);

        worker.commit(beforeCommit.get(0));
        worker.pollFor(Duration.ofSeconds(1));
        assertThat(worker.feed(1).from).isEqualTo(From.cursor("c0"));
        assertThat(describe(worker.deliver(page("c1", value("a", "1"))))).containsExactly("a@c1");
    }

    @Test
    void onlyTheLastRecordOfAPageCarriesItsCursor() {
        worker.startWithOffsets(1);

        assertThat(describe(worker.deliver(page("c1", value("a", "1"), deleted("b", "deleted"), value("c", "1")))))
                .containsExactly("a@first-1", "b@first-1", "c@c1");
        assertThat(worker.deliver(page("c2"))).isEmpty();
        assertThat(describe(worker.deliver(page("c3", value("d", "1"), value("e", "1")))))
                .containsExactly("d@c2", "e@c3");
    }

    @Test
    void repeatsAPageThatWasOnlyPartlyCommitted() {
        worker.startWithOffsets(1);
        worker.deliver(page("c1", value("a", "1"))).forEach(worker::commit);
        worker.commit(
                worker.deliver(page("c2", value("b", "1"), value("c", "1"))).get(0));

        worker.start(1);

        assertThat(worker.feed(1).from).isEqualTo(From.cursor("c1"));
    }

    @Test
    void keepsTheOffsetOfAQuietBucketRecentWithOneHeartbeatPerInterval() {
        worker.startWithOffsets(1);
        List<SourceRecord> records = new ArrayList<>();
        for (int seconds = 5; seconds <= 65; seconds += 5) {
            worker.sleep(Duration.ofSeconds(5));
            records.addAll(worker.deliver(page("at" + seconds)));
        }

        assertThat(describe(records)).containsExactly("heartbeat@at30", "heartbeat@at60");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aPageOfAnyPartEndsTheWaitOfItsTask(int part) {
        worker.settings.put("gramme.parts", "4");
        worker.startWithOffsets(1);
        Duration before = worker.elapsed();

        worker.feed(part).laterResults.add(page("c1", value("a", "1")));

        assertThat(describe(worker.poll())).containsExactly("a@c1");
        assertThat(worker.elapsed()).as("the virtual time").isEqualTo(before);
    }

    @Test
    void sendsAHeartbeatAfterTheChangesOfItsPage() {
        worker.startWithOffsets(1);
        worker.sleep(Duration.ofSeconds(30));

        assertThat(describe(worker.deliver(page("c1", value("a", "1"), value("b", "1")))))
                .containsExactly("a@first-1", "b@c1", "heartbeat@c1");
    }

    @Test
    void sendsAHeartbeatAsSoonAsTheInitialCopyEnds() {
        worker.startWithOffsets(1);
        worker.deliver(new Page(List.of(value("a", "1")), "c1", true, Duration.ZERO));

        assertThat(describe(worker.deliver(page("c2")))).containsExactly("heartbeat@c2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 9})
    void resumesEveryPartOnceWhenTheNumberOfTasksChanges(int maxTasks) {
        worker.settings.put("gramme.parts", "5");
        worker.startWithOffsets(3);
        worker.openedFeeds.clear();

        worker.start(maxTasks);

        assertThat(worker.openClients).isEqualTo(Math.min(5, maxTasks));
        assertThat(worker.openedFeeds).hasSize(5);
        for (int part = 1; part <= 5; part++) {
            assertThat(worker.feed(part).from).isEqualTo(From.cursor("first-" + part));
            worker.feed(part).results.add(page("next-" + part, value("k" + part, "1")));
        }
        assertThat(worker.poll())
                .filteredOn(record -> record.topic().equals("shop.orders"))
                .hasSize(5)
                .allMatch(record ->
                        record.key().equals("k" + record.sourcePartition().get("part")));
    }

    @ParameterizedTest
    @CsvSource({
        "gramme.parts, 1, 2",
        "gramme.parts, 4, 2",
        "gramme.bucket, carts, orders",
        "gramme.prefix, eu-, ''",
        "gramme.topic, other, shop.orders"
    })
    void refusesOffsetsThatWereCommittedUnderOtherSettings(String name, String changed, String original) {
        worker.settings.put("gramme.parts", "2");
        worker.startWithOffsets(2);
        // Even a task whose own part has no offset must notice.
        worker.committedOffsets.remove(Map.of("part", "1"));
        worker.settings.put(name, changed);

        assertThatThrownBy(() -> worker.start(4))
                .isInstanceOf(ConnectException.class)
                .hasMessageContaining(name + " is '" + changed + "', but the connector's offsets are for '" + original)
                .hasMessageContaining("reset its offsets");
        assertThat(worker.openClients).isZero();
    }

    @Test
    void storesOffsetsInTheDocumentedFormat() {
        worker.startWithOffsets(1);

        assertThat(worker.committedOffsets)
                .isEqualTo(Map.of(
                        Map.of("part", "1"),
                        Map.of(
                                "cursor",
                                "first-1",
                                "gramme.bucket",
                                "orders",
                                "gramme.prefix",
                                "",
                                "gramme.parts",
                                "1",
                                "gramme.topic",
                                "shop.orders")));
    }

    @Test
    void rejectsAnEditedOffsetThatLacksFields() {
        worker.committedOffsets.put(Map.of("part", "1"), Map.of("cursor", "c1"));

        assertThatThrownBy(() -> worker.start(1)).hasMessageContaining("needs the fields cursor, gramme.bucket");
    }

    @Test
    void failsWithARemedyWhenTheCursorIsTooOld() {
        worker.startWithOffsets(1);

        assertThatThrownBy(() -> worker.deliver(new CursorTooOld("25h behind")))
                .isInstanceOf(ConnectException.class)
                .hasMessageContainingAll("25h behind", "reset its offsets", "gramme.on.cursor.too.old=copy");
    }

    @Test
    void copiesAgainOnRequestOnceTheNewCursorHasReplacedTheOldOne() {
        worker.settings.putAll(Map.of("gramme.on.cursor.too.old", "copy", "gramme.from", "now"));
        worker.startWithOffsets(1);

        worker.deliver(new CursorTooOld("25h behind"));
        assertThat(worker.feed(1).from).isEqualTo(From.start());
        SourceRecord heartbeat = worker.deliver(page("fresh")).get(0);
        worker.pollFor(Duration.ofSeconds(2));
        assertThat(worker.openedFeeds).allMatch(feed -> feed.closed);

        worker.commit(heartbeat);
        worker.pollFor(Duration.ofSeconds(1));
        assertThat(worker.feed(1).from).isEqualTo(From.cursor("fresh"));
    }

    @Test
    void aNewConnectorFailsIfTheClusterIsUnreachable() {
        worker.start(1);

        assertThatThrownBy(() -> worker.deliver(new Unavailable("connection refused")))
                .hasMessageContainingAll("Part 1/1 of the bucket orders", "connection refused", "restart the task");
    }

    @Test
    void aConnectorWithAnOffsetWaitsForAnUnreachableCluster() {
        worker.startWithOffsets(1);
        worker.start(1);
        FakeWorker.ScriptedFeed failed = worker.feed(1);

        worker.deliver(new Unavailable("connection refused"));

        assertThat(failed.closed).isTrue();
        assertThat(worker.feed(1).closed).isFalse();
        assertThat(worker.feed(1).from).isEqualTo(From.cursor("first-1"));
    }

    @Test
    void failsWhenTheClusterRejectsTheFeed() {
        worker.startWithOffsets(1);

        assertThatThrownBy(() -> worker.deliver(new Rejected("the token was revoked")))
                .isInstanceOf(ConnectException.class)
                .hasMessageContaining("the token was revoked");
    }

    @Test
    void stoppingClosesAllFeedsAndClients() {
        worker.settings.put("gramme.parts", "3");
        worker.startWithOffsets(2);

        worker.stop();

        assertThat(worker.openedFeeds).hasSize(6).allMatch(feed -> feed.closed);
        assertThat(worker.openClients).isZero();
    }
}
