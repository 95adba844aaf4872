package io.gramme.node.app;

import static io.gramme.node.app.DocumentScene.A;
import static io.gramme.node.app.DocumentScene.B;
import static io.gramme.node.app.ExpiryScene.KEY;
import static io.gramme.node.replication.feed.FeedStart.Fresh.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The events that a change feed delivers when values expire. */
class ExpiryEventsSimTest {
    private static final Duration MOMENT = Duration.ofSeconds(1);
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final Duration TWO_MINUTES = Duration.ofMinutes(2);

    private static FeedConsumer follow(PurgeScene scene) {
        return new FeedConsumer(scene.cluster, FeedConsumer.BUCKET).open(scene.nodes.get(0), NOW);
    }

    /** See scylladb/scylladb#8380, where expiry caused no events. */
    @Test
    void reportsEachExpiryOnceWithinTwoMinutesWhileAnOwnerIsDown() {
        PurgeScene scene = new ExpiryScene().scene;
        FeedConsumer consumer = follow(scene);
        scene.putExpiring(0, KEY, "small", SHORT_TTL);
        scene.putExpiring(0, KEY.item("emptied"), "x".repeat(10_000), SHORT_TTL);
        scene.run(MOMENT);
        consumer.events.clear();
        scene.kill(2);

        scene.run(TWO_MINUTES);
        assertThat(consumer.events).containsExactlyInAnyOrder("k EXPIRED", "k/emptied EXPIRED");
        scene.run(TWO_MINUTES);
        assertThat(consumer.events).hasSize(2);
    }

    @Test
    void aSiblingThatExpiresBesideALiveOneGivesAValueEvent() {
        PurgeScene scene = new ExpiryScene().scene;
        scene.putExpiring(0, KEY, "brief", SHORT_TTL);
        scene.putExpiring(1, KEY, "longer", Duration.ofMinutes(3));
        scene.run(MOMENT);
        FeedConsumer consumer = follow(scene);

        scene.run(TWO_MINUTES);
        assertThat(consumer.events).containsExactly("k=longer");
        scene.run(Duration.ofMinutes(3));
        assertThat(consumer.events).containsExactly("k=longer", "k EXPIRED");
    }

    @Test
    void aConsumerThatWasStoppedReceivesTheExpiryWhenItResumes() {
        PurgeScene scene = new ExpiryScene().scene;
        FeedConsumer consumer = follow(scene);
        scene.putExpiring(0, KEY, "v", SHORT_TTL);
        scene.run(MOMENT);
        consumer.close();

        scene.run(TWO_MINUTES);
        assertThat(consumer.reopen(scene.nodes.get(1)).awaitCaughtUp().events).containsExactly("k=v", "k EXPIRED");
    }

    @Test
    void withoutTheSettingThePurgeReportsTheExpiry() throws Exception {
        PurgeScene scene = PurgeScene.of(1, 3, FeatureLevel.SUPPORTED, "repair.purgeAfter", "3m");
        FeedConsumer consumer = follow(scene);
        scene.putExpiring(0, KEY, "v", SHORT_TTL);

        scene.run(TWO_MINUTES);
        assertThat(consumer.events).containsExactly("k=v");
        scene.run(Duration.ofMinutes(3));
        assertThat(consumer.events).hasSize(2);
        assertThat(consumer.copy).isEmpty();
    }

    /** The fields of a document have different TTLs if two clients created it concurrently. */
    @Test
    void aFieldThatExpiresInALiveDocumentGivesAValueEvent() {
        DocumentScene scene = new DocumentScene(3);
        byte[] bucket = DocumentScene.KEY.bucket();
        // With R=1, an isolated owner can create the document.
        BucketSettings settings =
                new BucketSettings(1, null, null, null, null, null, null, null, null).withExpiryEvents(true);
        Node node = scene.node(A).node;
        node.control().execute(() -> node.bucketEditor(0).replace(bucket, settings, edited -> {}));
        scene.run(MOMENT);
        FeedConsumer consumer =
                new FeedConsumer(scene.cluster, new FeedSelection(bucket, new byte[0], 1, 1)).open(scene.node(B), NOW);
        scene.isolate(A);
        scene.patch("{'merge':{'brief':1}}").ttl(Duration.ofMinutes(1)).w(1).at(A);
        scene.patch("{'merge':{'longer':2}}").ttl(Duration.ofMinutes(4)).at(B);
        scene.heal();
        scene.until("both fields are delivered", () -> consumer.copy.containsValue("{\"brief\":1,\"longer\":2}"));

        scene.run(Duration.ofMinutes(3));
        assertThat(consumer.copy.values()).containsExactly("{\"longer\":2}");
        scene.run(Duration.ofMinutes(3));
        assertThat(consumer.events).last().asString().endsWith(" EXPIRED");
    }
}
