package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.cluster.transport.FeedMessage;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.ring.Epoch;
import io.gramme.ring.plan.Edit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Feeds, clears, explanations and tokens with the regions eu (nodes 0 to 2) and us (nodes 3 to 5). */
@Tag("full")
class RegionSurfaceSimTest {
    private final RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", Duration.ofMillis(200));

    private void put(int node, String key, String value) {
        assertThat(fixture.http.data(node).send("PUT", "/v1/kv/b/" + key, value).status())
                .isEqualTo(204);
    }

    private FeedConsumer openFeed(int node, FeedStart start) {
        return new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET).open(fixture.process(node), start);
    }

    @Test
    void aFeedReadsOnlyItsRegionAndDeliversTheChangesOfAll() {
        put(0, "old", "1");
        fixture.run(Duration.ofSeconds(2));
        FeedConsumer consumer = openFeed(3, FeedStart.Initial.COPY).awaitCaughtUp();
        put(1, "remote", "2");
        fixture.runUntil("the change arrives", () -> consumer.valuesByKey.size() == 2);

        fixture.cut("us");
        put(4, "local", "3");
        put(1, "missed", "4");
        fixture.run(Duration.ofSeconds(30));
        assertThat(consumer.valuesByKey).containsOnlyKeys("old", "remote", "local");
        assertThat(consumer.lastPage().unresponsive()).isEmpty();
        assertThat(consumer.lastPage().behindMillis()).isLessThan(5_000);
        consumer.close();
        consumer.reopen(fixture.process(5)).awaitCaughtUp();

        fixture.heal();
        fixture.runUntil("the missed change arrives", () -> consumer.valuesByKey.containsKey("missed"));
        assertThat(fixture.crossRegion.count(FeedMessage.class)).isZero();
    }

    @Test
    void aNodeWithAnOlderRingDoesNotRefuseTheCursorOfAnotherRegionForGood() {
        FeedCursor issued =
                openFeed(0, FeedStart.Initial.NOW).awaitCaughtUp().lastPage().cursor();
        Epoch later = new Epoch(issued.epoch().term(), issued.epoch().number() + 1);

        FeedConsumer consumer = openFeed(
                3,
                new FeedCursor(later, issued.region(), issued.completeUntilMillis(), 0, issued.positions(), null, 0));

        assertThat(consumer.failure.reason()).isEqualTo(RequestFailure.Reason.STALE);
    }

    @Test
    void aCursorIsRefusedInAnotherRegion() {
        for (int issuer : List.of(0, 3)) {
            FeedConsumer consumer = openFeed(issuer, FeedStart.Initial.NOW);
            consumer.close();

            consumer.reopen(fixture.process(3 - issuer));

            assertThat(consumer.failure.reason()).isEqualTo(RequestFailure.Reason.CURSOR_TOO_OLD);
            assertThat(consumer.failure.cause()).isEqualTo(RequestFailure.Cause.OTHER_REGION);
            assertThat(consumer.failure.detail())
                    .contains("issued in region " + (issuer == 0 ? "eu" : "us"), "from=start");
        }
    }

    @Test
    void aFeedEndsWhenItsRegionStartsToLeave() {
        FeedConsumer consumer = openFeed(3, FeedStart.Initial.NOW);

        fixture.commit(0, new Edit.RemoveRegion(fixture.ring(3).region().id(), false));

        fixture.runUntil("the feed ends", () -> consumer.failure != null);
        assertThat(consumer.failure.reason()).isEqualTo(RequestFailure.Reason.REGION_NOT_SERVING);
    }

    @Test
    void listsCountsAndClearsWorkDuringACutAndTheDeletesFollow() {
        IntStream.range(0, 5).forEach(i -> put(0, "k" + i, "v"));
        fixture.http.await("the keys arrive", () -> countKeys(3), keys -> keys == 5);
        fixture.cut("us");

        assertThat(fixture.http.data(3).get("/v1/kv/b").json().path("keys")).hasSize(5);
        assertThat(fixture.http
                        .data(3)
                        .send("POST", "/v1/clear/b", "")
                        .json()
                        .path("deleted")
                        .asInt())
                .isEqualTo(5);
        assertThat(countKeys(0)).isEqualTo(5);
        fixture.run(Duration.ofSeconds(10));

        fixture.heal();
        fixture.http.await("the deletes arrive", () -> countKeys(0), keys -> keys == 0);
    }

    private int countKeys(int node) {
        return fixture.http.data(node).get("/v1/count/b").json().path("keys").asInt(-1);
    }

    @Test
    void anExplanationCoversAllRegionsAndDoesNotWaitForOneThatIsCutOff() {
        put(0, "k", "v");
        fixture.run(Duration.ofSeconds(2));
        assertThat(explain()).containsExactly("us held", "us held", "us held", "eu held", "eu held", "eu held");

        fixture.cut("us");
        fixture.run(Duration.ofSeconds(40));
        long startNanos = fixture.cluster.loop.nowNanos();

        assertThat(explain()).containsExactly("us held", "us held", "us held", "eu silent", "eu silent", "eu silent");
        assertThat(Duration.ofNanos(fixture.cluster.loop.nowNanos() - startNanos))
                .isLessThan(Duration.ofMillis(500));
    }

    private List<String> explain() {
        List<String> replicas = new ArrayList<>();
        for (JsonNode replica :
                fixture.http.admin(3).get("/v1/admin/explain/b/k").json().path("replicas")) {
            assertThat(replica.path("role").asText()).isEqualTo("owner");
            replicas.add(replica.path("region").asText() + " "
                    + replica.path("status").asText());
        }
        return replicas;
    }

    @Test
    void aRepairRequestsAPushFromTheOtherRegions() {
        assertThat(fixture.http
                        .admin(3)
                        .send("POST", "/v1/admin/repair?partition=5", "{}")
                        .status())
                .isEqualTo(202);
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.crossRegion.messagesOf(RoundMessage.MarkDue.class))
                .hasSize(3)
                .allMatch(recorded -> recorded.to().equals("eu") && ((Request) recorded.message()).partition() == 5);
    }

    @Test
    void theClusterDocumentNamesTheRegionOfEachMember() {
        assertThat(fixture.http
                        .admin(3)
                        .get("/v1/admin/cluster")
                        .json()
                        .path("members")
                        .findValuesAsText("region"))
                .containsExactlyInAnyOrder("eu", "eu", "eu", "us", "us", "us");
    }

    @Test
    void aTokenIsValidInAllRegionsAndItsRevocationArrivesAfterACut() {
        String root = createToken("", "root", "admin");
        String reader = createToken(root, "reader", "read");
        assertThat(status(fixture.http.data(3), "GET", "/v1/kv/b/k", reader)).isEqualTo(404);
        fixture.cut("us");
        fixture.run(Duration.ofSeconds(40));

        assertThat(status(fixture.http.admin(0), "DELETE", "/v1/admin/tokens/reader", root))
                .isBetween(200, 204);

        assertThat(status(fixture.http.data(1), "GET", "/v1/kv/b/k", reader)).isEqualTo(401);
        fixture.heal();
        fixture.http.await(
                "the token is revoked",
                () -> status(fixture.http.data(3), "GET", "/v1/kv/b/k", reader),
                status -> status == 401);
    }

    private String createToken(String callerToken, String name, String allow) {
        byte[] body = ("{\"name\":\"" + name + "\",\"allow\":\"" + allow + "\"}").getBytes(StandardCharsets.UTF_8);
        Map<String, String> headers =
                callerToken.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + callerToken);
        Response created = fixture.http.admin(0).request("POST", "/v1/admin/tokens", headers, body);
        assertThat(created.status()).as(created.text()).isEqualTo(201);
        return created.json().path("token").asText();
    }

    private static int status(SimHttpCluster.Port port, String method, String target, String token) {
        return port.request(method, target, Map.of("Authorization", "Bearer " + token), new byte[0])
                .status();
    }
}
