package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.api.http.SimHttp;
import io.gramme.node.cluster.transport.FeedMessage;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.ring.plan.Edit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Feeds, clears, explanations and tokens with the regions eu (nodes 0 to 2) and us (nodes 3 to 5). */
class RegionSurfaceSimTest {
    private final RegionScene scene = RegionScene.bootstrap("eu:3,us:3", Duration.ofMillis(200));

    private void put(int node, String key, String value) {
        assertThat(scene.http.data(node).send("PUT", "/v1/kv/b/" + key, value).status())
                .isEqualTo(204);
    }

    private FeedConsumer follow(int node, FeedStart start) {
        return new FeedConsumer(scene.cluster, FeedConsumer.BUCKET).open(scene.process(node), start);
    }

    @Test
    void aFeedReadsOnlyItsRegionAndDeliversTheChangesOfAll() {
        put(0, "old", "1");
        scene.run(Duration.ofSeconds(2));
        FeedConsumer consumer = follow(3, FeedStart.Fresh.COPY).awaitCaughtUp();
        put(1, "remote", "2");
        scene.runUntil("the change arrives", () -> consumer.copy.size() == 2);

        scene.cut("us");
        put(4, "local", "3");
        put(1, "missed", "4");
        scene.run(Duration.ofSeconds(30));
        assertThat(consumer.copy).containsOnlyKeys("old", "remote", "local");
        assertThat(consumer.last().silent()).isEmpty();
        assertThat(consumer.last().behindMillis()).isLessThan(5_000);
        consumer.close();
        consumer.reopen(scene.process(5)).awaitCaughtUp();

        scene.heal();
        scene.runUntil("the missed change arrives", () -> consumer.copy.containsKey("missed"));
        assertThat(scene.crossings.count(FeedMessage.class)).isZero();
    }

    @Test
    void aCursorIsRefusedInAnotherRegion() {
        for (int issuer : List.of(0, 3)) {
            FeedConsumer consumer = follow(issuer, FeedStart.Fresh.NOW);
            consumer.close();

            consumer.reopen(scene.process(3 - issuer));

            assertThat(consumer.failure.reason()).isEqualTo(RequestFailure.Reason.CURSOR_TOO_OLD);
            assertThat(consumer.failure.detail())
                    .contains("issued in region " + (issuer == 0 ? "eu" : "us"), "from=start");
        }
    }

    @Test
    void aFeedEndsWhenItsRegionStartsToLeave() {
        FeedConsumer consumer = follow(3, FeedStart.Fresh.NOW);

        scene.commit(0, new Edit.RemoveRegion(scene.ring(3).region().id(), false));

        scene.runUntil("the feed ends", () -> consumer.failure != null);
        assertThat(consumer.failure.reason()).isEqualTo(RequestFailure.Reason.REGION_NOT_SERVING);
    }

    @Test
    void listsCountsAndClearsWorkDuringACutAndTheDeletesFollow() {
        IntStream.range(0, 5).forEach(i -> put(0, "k" + i, "v"));
        scene.http.await("the keys arrive", () -> count(3), keys -> keys == 5);
        scene.cut("us");

        assertThat(scene.http.data(3).get("/v1/kv/b").json().path("keys")).hasSize(5);
        assertThat(scene.http
                        .data(3)
                        .send("POST", "/v1/clear/b", "")
                        .json()
                        .path("deleted")
                        .asInt())
                .isEqualTo(5);
        assertThat(count(0)).isEqualTo(5);
        scene.run(Duration.ofSeconds(10));

        scene.heal();
        scene.http.await("the deletes arrive", () -> count(0), keys -> keys == 0);
    }

    private int count(int node) {
        return scene.http.data(node).get("/v1/count/b").json().path("keys").asInt(-1);
    }

    @Test
    void anExplanationCoversAllRegionsAndDoesNotWaitForOneThatIsCutOff() {
        put(0, "k", "v");
        scene.run(Duration.ofSeconds(2));
        assertThat(explain()).containsExactly("us held", "us held", "us held", "eu held", "eu held", "eu held");

        scene.cut("us");
        scene.run(Duration.ofSeconds(40));
        long startNanos = scene.cluster.loop.nowNanos();

        assertThat(explain()).containsExactly("us held", "us held", "us held", "eu silent", "eu silent", "eu silent");
        assertThat(Duration.ofNanos(scene.cluster.loop.nowNanos() - startNanos)).isLessThan(Duration.ofMillis(500));
    }

    private List<String> explain() {
        List<String> replicas = new ArrayList<>();
        for (JsonNode replica :
                scene.http.admin(3).get("/v1/admin/explain/b/k").json().path("replicas")) {
            assertThat(replica.path("role").asText()).isEqualTo("owner");
            replicas.add(replica.path("region").asText() + " "
                    + replica.path("status").asText());
        }
        return replicas;
    }

    @Test
    void aRepairAsksTheOtherRegionsToPush() {
        assertThat(scene.http
                        .admin(3)
                        .send("POST", "/v1/admin/repair?partition=5", "{}")
                        .status())
                .isEqualTo(202);
        scene.run(Duration.ofSeconds(10));

        assertThat(scene.crossings.of(RoundMessage.MarkDue.class))
                .hasSize(3)
                .allMatch(crossing -> crossing.to().equals("eu") && ((Request) crossing.message()).partition() == 5);
    }

    @Test
    void theClusterDocumentNamesTheRegionOfEachMember() {
        assertThat(scene.http
                        .admin(3)
                        .get("/v1/admin/cluster")
                        .json()
                        .path("members")
                        .findValuesAsText("region"))
                .containsExactlyInAnyOrder("eu", "eu", "eu", "us", "us", "us");
    }

    @Test
    void aTokenIsValidInAllRegionsAndItsRevocationFollowsACut() {
        String root = createToken("", "root", "admin");
        String reader = createToken(root, "reader", "read");
        assertThat(status(scene.http.data(3), "GET", "/v1/kv/b/k", reader)).isEqualTo(404);
        scene.cut("us");
        scene.run(Duration.ofSeconds(40));

        assertThat(status(scene.http.admin(0), "DELETE", "/v1/admin/tokens/reader", root))
                .isBetween(200, 204);

        assertThat(status(scene.http.data(1), "GET", "/v1/kv/b/k", reader)).isEqualTo(401);
        scene.heal();
        scene.http.await(
                "the token is revoked",
                () -> status(scene.http.data(3), "GET", "/v1/kv/b/k", reader),
                status -> status == 401);
    }

    private String createToken(String by, String name, String allow) {
        byte[] body = ("{\"name\":\"" + name + "\",\"allow\":\"" + allow + "\"}").getBytes(StandardCharsets.UTF_8);
        Map<String, String> headers = by.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + by);
        Response created = scene.http.admin(0).request("POST", "/v1/admin/tokens", headers, body);
        assertThat(created.status()).as(created.text()).isEqualTo(201);
        return created.json().path("token").asText();
    }

    private static int status(SimHttp.Port port, String method, String target, String token) {
        return port.request(method, target, Map.of("Authorization", "Bearer " + token), new byte[0])
                .status();
    }
}
