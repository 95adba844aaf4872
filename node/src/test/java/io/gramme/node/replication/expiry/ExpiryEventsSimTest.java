package io.gramme.node.replication.expiry;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.B;
import static io.gramme.node.app.ExpiryFixture.KEY;
import static io.gramme.node.replication.feed.FeedStart.Initial.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentFixture;
import io.gramme.node.app.ExpiryFixture;
import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.Node;
import io.gramme.node.app.PurgeFixture;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.feed.FeedSelection;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The events that a change feed delivers when values expire. */
class ExpiryEventsSimTest {
    private static final Duration ONE_SECOND = Duration.ofSeconds(1);
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final Duration TWO_MINUTES = Duration.ofMinutes(2);

    private static FeedConsumer openFeed(PurgeFixture fixture) {
        return new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET).open(fixture.nodes.get(0), NOW);
    }

    /** See scylladb/scylladb#8380, where expiry caused no events. */
    @Test
    void reportsEachExpiryOnceWithinTwoMinutesWhileAnOwnerIsDown() {
        PurgeFixture fixture = new ExpiryFixture().purgeFixture;
        FeedConsumer consumer = openFeed(fixture);
        fixture.putExpiring(0, KEY, "small", SHORT_TTL);
        fixture.putExpiring(0, KEY.item("emptied"), "x".repeat(10_000), SHORT_TTL);
        fixture.run(ONE_SECOND);
        consumer.events.clear();
        fixture.kill(2);

        fixture.run(TWO_MINUTES);
        assertThat(consumer.events).containsExactlyInAnyOrder("k EXPIRED", "k/emptied EXPIRED");
        fixture.run(TWO_MINUTES);
        assertThat(consumer.events).hasSize(2);
    }

    @Test
    void aSiblingThatExpiresWhileAnotherIsLiveCausesAValueEvent() {
        PurgeFixture fixture = new ExpiryFixture().purgeFixture;
        fixture.putExpiring(0, KEY, "brief", SHORT_TTL);
        fixture.putExpiring(1, KEY, "longer", Duration.ofMinutes(3));
        fixture.run(ONE_SECOND);
        FeedConsumer consumer = openFeed(fixture);

        fixture.run(TWO_MINUTES);
        assertThat(consumer.events).containsExactly("k=longer");
        fixture.run(Duration.ofMinutes(3));
        assertThat(consumer.events).containsExactly("k=longer", "k EXPIRED");
    }

    @Test
    void aConsumerThatWasStoppedReceivesTheExpiryWhenItResumes() {
        PurgeFixture fixture = new ExpiryFixture().purgeFixture;
        FeedConsumer consumer = openFeed(fixture);
        fixture.putExpiring(0, KEY, "v", SHORT_TTL);
        fixture.run(ONE_SECOND);
        consumer.close();

        fixture.run(TWO_MINUTES);
        assertThat(consumer.reopen(fixture.nodes.get(1)).awaitCaughtUp().events).containsExactly("k=v", "k EXPIRED");
    }

    @Test
    void withoutTheSettingThePurgeReportsTheExpiry() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(1, "repair.purgeAfter", "3m");
        FeedConsumer consumer = openFeed(fixture);
        fixture.putExpiring(0, KEY, "v", SHORT_TTL);

        fixture.run(TWO_MINUTES);
        assertThat(consumer.events).containsExactly("k=v");
        fixture.run(Duration.ofMinutes(3));
        assertThat(consumer.events).hasSize(2);
        assertThat(consumer.valuesByKey).isEmpty();
    }

    /** The fields of a document have different TTLs if two clients created it concurrently. */
    @Test
    void aFieldThatExpiresInALiveDocumentCausesAValueEvent() {
        DocumentFixture fixture = new DocumentFixture(3);
        byte[] bucket = DocumentFixture.KEY.bucket();
        // With R=1, an isolated owner can create the document.
        BucketSettings settings =
                new BucketSettings(1, null, null, null, null, null, null, null, null).withExpiryEvents(true);
        Node node = fixture.node(A).node;
        node.control().execute(() -> node.bucketEditor(0).replace(bucket, settings, Deadline.NONE, edited -> {}));
        fixture.run(ONE_SECOND);
        FeedConsumer consumer = new FeedConsumer(fixture.cluster, new FeedSelection(bucket, new byte[0], 1, 1))
                .open(fixture.node(B), NOW);
        fixture.isolate(A);
        fixture.patch("{'merge':{'brief':1}}").ttl(Duration.ofMinutes(1)).w(1).succeedsAt(A);
        fixture.patch("{'merge':{'longer':2}}").ttl(Duration.ofMinutes(4)).succeedsAt(B);
        fixture.heal();
        fixture.runUntil(
                "both fields are delivered", () -> consumer.valuesByKey.containsValue("{\"brief\":1,\"longer\":2}"));

        fixture.run(Duration.ofMinutes(3));
        assertThat(consumer.valuesByKey.values()).containsExactly("{\"longer\":2}");
        fixture.run(Duration.ofMinutes(3));
        assertThat(consumer.events).last().asString().endsWith(" EXPIRED");
    }
}
