package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RegionFixture;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A clear is complete only once its deletes have their quorum, whatever an earlier attempt left behind. */
@Tag("full")
class ClearRetryTest {
    private static final String BUCKET = "/v1/clear/chat?timeout=5s";
    private static final String COLLECTION = "/v1/clear/chat/room7?timeout=5s";
    private static final String ITEM = "/v1/items/chat/room7/a";

    private RegionFixture fixture;
    private SimHttpClient eu;
    private SimHttpClient us;

    private void startCluster(String layout, String writeRegions) {
        fixture = RegionFixture.bootstrap(layout, Duration.ofMillis(50));
        eu = new SimHttpClient(fixture.http.data(0));
        us = new SimHttpClient(fixture.http.data(fixture.nodesIn("us")[0]));
        eu.expect(201, DocumentClient.json("PUT /v1/buckets/chat {'writeRegions':'" + writeRegions + "'}"));
        eu.expect(204, "PUT " + ITEM + "?regions=each v");
        fixture.run(Duration.ofSeconds(1));
    }

    /** Runs a clear from the beginning, and returns its count, or -1 if a step fails. */
    private static int clear(SimHttpCluster cluster, String target) {
        int deleted = 0;
        String cursor = "";
        for (int steps = 0; steps < 100; steps++) {
            Response step = cluster.data(0).send("POST", target + cursor, "");
            if (step.status() != 200) {
                assertThat(step.status()).as(step.text()).isIn(503, 504);
                return -1;
            }
            deleted += step.json().path("deleted").asInt();
            if (step.json().path("complete").asBoolean()) {
                return deleted;
            }
            cursor = "&cursor=" + step.json().path("next").asText();
        }
        throw new AssertionError("the clear did not end");
    }

    @ParameterizedTest
    @ValueSource(strings = {BUCKET, COLLECTION})
    void aRerunFailsWhileARequiredRegionIsCutOff(String target) {
        startCluster("eu:3,us:3", "each");
        fixture.cut("us");
        assertThat(clear(fixture.http, target)).isNegative();
        assertThat(clear(fixture.http, target)).isNegative();
        assertThat(clear(fixture.http, target + "&regions=local")).isOne();
        fixture.run(Duration.ofSeconds(10));
        assertThat(clear(fixture.http, target)).isNegative();
        assertThat(eu.send("POST " + target).text()).contains("in region us");

        fixture.heal();
        fixture.run(Duration.ofSeconds(10));
        assertThat(clear(fixture.http, target)).as("the key was counted before").isZero();
        us.expect(404, "GET " + ITEM);
    }

    @Test
    void deletesKeysThatOnlyAnotherRegionHolds() {
        startCluster("eu:3,us:3", "each");
        CollectionFixture collection = new CollectionFixture(fixture.http);
        collection.store(List.of("missed", "new"), CollectionFixture.value(1, "old"), fixture.nodesIn("us"));
        collection.store(List.of("missed"), CollectionFixture.tombstone(2), fixture.nodesIn("eu"));

        assertThat(clear(fixture.http, COLLECTION)).isEqualTo(2);
        assertThat(collection.sortKeys(3, "")).isEmpty();
    }

    @Test
    void clearsEachRegionWhileOneIsFilling() {
        fixture = RegionFixture.bootstrap("eu:3", Duration.ofMillis(10));
        new SimHttpClient(fixture.http.data(0)).expect(204, "PUT " + ITEM + " v");
        int added = fixture.startNode("us");
        fixture.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(fixture.joiningNode(added)));
        fixture.runUntil(
                "the new node is a member", () -> fixture.ring(added).regions().isMultiRegion());
        fixture.run(Duration.ofMillis(500));

        assertThat(clear(fixture.http, BUCKET + "&regions=each")).isOne();
        assertThat(fixture.ring(added).region().isServing()).isFalse();
    }

    @Test
    void aMajorityClearNeedsTwoOfThreeRegions() {
        startCluster("eu:3,us:1,ap:1", "majority");
        fixture.cut("ap");
        assertThat(clear(fixture.http, BUCKET)).isOne();
        us.expect(404, "GET " + ITEM);
        fixture.cut("us");
        assertThat(clear(fixture.http, BUCKET)).isNegative();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT /v1/kv/chat/k?regions=%s v", "DELETE " + ITEM + "?force&regions=%s"})
    void aRepeatedWriteWaitsForTheRegionsAgain(String request) {
        startCluster("eu:3,us:3", "each");
        fixture.cut("us");
        eu.expect(204, request.formatted("local"), "Idempotency-Key", "once");
        assertThat(eu.send(request.formatted("each"), "Idempotency-Key", "once").status())
                .isIn(503, 504);
    }

    @ParameterizedTest
    @ValueSource(strings = {BUCKET, COLLECTION})
    void aRerunRepeatsADeleteThatMissedItsWriteQuorum(String target) {
        CollectionFixture collection = CollectionFixture.ofThree();
        collection.store(List.of("a"), CollectionFixture.value(1, "old"), 0, 1, 2);
        collection.store(List.of("a"), CollectionFixture.tombstone(2), 0);

        assertThat(clear(collection.cluster, target + "&r=1&w=3")).isZero();
        assertThat(collection.localRecord(1, "a").hasOnlyTombstones()).isTrue();
        assertThat(collection.localRecord(2, "a").hasOnlyTombstones()).isTrue();
        collection.cluster.nodes().stop(2);
        assertThat(clear(collection.cluster, target + "&r=1&w=3")).isNegative();
    }

    @Test
    void aRerunFailsWhileTheDeletesAreNotDurable() {
        CollectionFixture collection = CollectionFixture.ofThree();
        collection.store(List.of("a"), CollectionFixture.value(1, "old"), 0, 1, 2);
        IntStream.range(0, 3).forEach(node -> collection.cluster.nodes().slowDownFsyncs(node, Duration.ofSeconds(3)));

        assertThat(clear(collection.cluster, "/v1/clear/chat/room7?timeout=300ms"))
                .isNegative();
        // The owners count as unreachable for a second after their timeouts.
        collection.cluster.run(Duration.ofMillis(1_500));
        assertThat(clear(collection.cluster, "/v1/clear/chat/room7?timeout=300ms"))
                .isNegative();
    }

    @Test
    void deletesADocumentWhoseCounterKeepsChanging() {
        SimHttpCluster cluster = SimHttpCluster.start(3);
        DocumentClient documents = DocumentClient.of(cluster, 1).withMergeBucket();
        String post = "/v1/kv/posts/42";
        documents.patch(204, post, "{'merge':{'email':'x'},'inc':{'/views':1}}");
        cluster.nodes().addLatency(0, Duration.ofMillis(10));

        SimRequest clear = cluster.data(0).begin("POST", "/v1/clear/posts?timeout=30s", Map.of(), new byte[0]);
        while (!clear.isDone()) {
            documents.patch(204, post, DocumentClient.INCREMENT_VIEWS);
            cluster.run(Duration.ofMillis(5));
        }

        assertThat(clear.response().json().toString()).isEqualTo("{\"deleted\":1,\"complete\":true}");
        assertThat(cluster.data(2).get(post).text()).doesNotContain("email");
    }
}
