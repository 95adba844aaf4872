package io.gramme.node.api.http;

import static io.gramme.node.api.http.SimHttpClient.retryAttempt;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RegionFixture;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.WatchMessage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A change wakes the watches of its key on every node. No poll is due at the times at which these tests look. */
@Tag("full")
class WakeUpRouteTest {
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(2_700);
    private static final Duration PROMPTLY = Duration.ofMillis(30);
    private static final String KEY = "/v1/kv/b/k";
    private static final String STRONG_KEY = "/v1/strong/b/k";

    private final List<Message> sent = new ArrayList<>();
    private SimHttpCluster cluster;

    private SimHttpClient client(int node) {
        return new SimHttpClient(cluster.data(node));
    }

    private SimRequest watch(int node, String target) {
        return client(node).watch(target, client(node).send("GET " + target).header("ETag"));
    }

    private void recordMessages() {
        cluster.nodes().intercept((node, message) -> {
            sent.add(message);
            return message;
        });
    }

    private void assertWakes(List<SimRequest> watches, Runnable change, int status) {
        cluster.run(BETWEEN_POLLS);
        assertThat(watches).noneMatch(SimRequest::isDone);
        change.run();
        cluster.run(PROMPTLY);
        assertThat(watches.stream()
                        .map(watch -> watch.isDone() ? watch.response().status() : 0)
                        .distinct())
                .containsExactly(status);
    }

    private void assertWakesAllNodes(String target, Runnable change, int status) {
        assertWakes(IntStream.range(0, 5).mapToObj(node -> watch(node, target)).toList(), change, status);
    }

    @Test
    void wakesWatchesOfEveryKindOfKeyOnOwnersAndOtherNodes() {
        cluster = SimHttpCluster.start(5, Map.of("node.shards", "2")).withStrongKeys();
        DocumentClient documents = new DocumentClient(client(0)).withMergeBucket();
        for (String target : List.of(KEY, "/v1/kv/b/k2", "/v1/kv/b/k3", "/v1/items/b/k/s", STRONG_KEY)) {
            assertWakesAllNodes(target, () -> client(0).expect(204, "PUT " + target + " v"), 200);
        }
        assertWakesAllNodes(KEY, () -> client(1).expect(204, "DELETE " + KEY + "?force"), 404);
        assertWakesAllNodes(STRONG_KEY, () -> client(1).expect(204, "PUT " + STRONG_KEY + " w"), 200);
        assertWakesAllNodes("/v1/kv/posts/1", () -> documents.patch(204, "/v1/kv/posts/1", "{'inc':{'/n':1}}"), 200);
        assertWakesAllNodes("/v1/locks/b/l", () -> client(2).expect(201, "POST /v1/locks/b/l"), 200);
        assertWakesAllNodes("/v1/locks/b/l", () -> client(2).expect(204, "DELETE /v1/strong/b/l"), 404);
    }

    @Test
    void wakesAWatchWhenTheValueExpires() {
        cluster = SimHttpCluster.start(3);
        client(0).expect(204, "PUT " + KEY + "?ttl=3s v");
        assertWakes(List.of(watch(1, KEY)), () -> cluster.run(Duration.ofMillis(300)), 404);
    }

    @Test
    void anIdleWatchReadsOnlyEveryFiveSeconds() {
        cluster = SimHttpCluster.start(3);
        watch(0, KEY);
        recordMessages();
        cluster.run(Duration.ofSeconds(12));
        assertThat(sent).filteredOn(ReplicaRead.class::isInstance).hasSize(3 * 2);
    }

    @Test
    void theSlowPollCoversLostWakeUps() {
        cluster = SimHttpCluster.start(3, Map.of("replication.n", "1"));
        cluster.nodes()
                .intercept((node, message) -> message instanceof WatchMessage.Wake wake
                        ? new WatchMessage.Wake(wake.partition(), Key.of("b", "other"), 0)
                        : message);
        List<SimRequest> watches =
                IntStream.range(0, 3).mapToObj(node -> watch(node, KEY)).toList();
        cluster.run(PROMPTLY);
        client(0).expect(204, "PUT " + KEY + " v");
        cluster.run(BETWEEN_POLLS);
        assertThat(watches)
                .filteredOn(SimRequest::isDone)
                .as("only the owner's watch")
                .hasSize(1);
        cluster.run(BETWEEN_POLLS);
        assertThat(watches).allMatch(SimRequest::isDone);
    }

    @Test
    void wakesManyWatchesWithoutOverloadingTheShard() {
        cluster = SimHttpCluster.start(3);
        String absent = client(0).send("GET " + KEY).header("ETag");
        List<SimRequest> watches = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            watches.add(client(0).watch(KEY, absent));
            cluster.run(Duration.ofMillis(1));
        }
        Runnable put = () -> {
            client(1).expect(204, "PUT " + KEY + " v");
            cluster.run(Duration.ofMillis(100));
        };
        assertWakes(watches, put, 200);
    }

    @Test
    void neitherReceiptsNorOtherKeysWakeAWatch() {
        cluster = SimHttpCluster.start(3).withStrongKeys();
        Response lease = client(0).expect(201, "POST /v1/locks/b/l");
        SimRequest watch = watch(1, "/v1/locks/b/l");
        cluster.run(PROMPTLY);
        recordMessages();

        assertThat(client(2)
                        .send("POST /v1/locks/b/l", retryAttempt("refused", lease))
                        .status())
                .isEqualTo(409);
        client(2).expect(204, "PUT /v1/kv/b/l v");
        cluster.run(PROMPTLY);

        assertThat(sent).anyMatch(StrongMessage.Accept.class::isInstance).noneMatch(WatchMessage.class::isInstance);
        assertThat(watch.isDone()).isFalse();
    }

    @Test
    void aWatchEndsWhenADrainBeginsToRejectClients() {
        cluster = SimHttpCluster.start(3);
        SimRequest watch = watch(0, KEY);
        cluster.run(PROMPTLY);
        cluster.admin(0).send("POST", "/v1/admin/drain", "");
        cluster.run(Duration.ofMillis(3_100));
        StatusTableTest.assertProblem(watch.response(), 503, "draining", "none");
    }

    @Test
    void wakesWatchesInAnotherRegion() {
        cluster = RegionFixture.bootstrap("eu:3,us:3", Duration.ofMillis(200))
                .http
                .withStrongKeys();
        for (String target : List.of(KEY, STRONG_KEY)) {
            Runnable put = () -> {
                client(0).expect(204, "PUT " + target + " v");
                cluster.run(Duration.ofMillis(350));
            };
            assertWakes(List.of(watch(4, target)), put, 200);
        }
    }

    @Test
    void pollsBelowTheFeatureLevel() {
        cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(4), 3, Map.of())
                .withStrongKeys();
        recordMessages();
        Response lease = client(0).expect(201, "POST /v1/locks/b/l");
        Map<String, String> inQueue = Map.of("If-None-Match", lease.header("ETag"), "Prefer", "wait=30, queue");
        SimRequest waiter = cluster.data(1).begin("GET", "/v1/locks/b/l", inQueue, new byte[0]);
        Runnable release = () -> {
            client(0).expect(204, "DELETE /v1/strong/b/l");
            cluster.run(Duration.ofSeconds(1));
        };
        assertWakes(List.of(waiter), release, 404);
        assertThat(waiter.response().header("Preference-Applied")).isEqualTo("wait=30");
        assertThat(sent).noneMatch(WatchMessage.class::isInstance);
    }
}
