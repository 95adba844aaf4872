package io.gramme.node.api.http;

import static io.gramme.node.api.http.TenantFixture.forEachKind;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.TenantFixture.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One bucket floods the pools of a node. */
@Tag("full")
class BucketFloodTest {
    private static final byte[] EMPTY = {};
    private static final int FEEDS = 10;

    private final TenantFixture tenants = new TenantFixture(
            "eu:3", Map.of("limits.inflight", "32", "limits.feeds", "" + FEEDS, "repair.purgeAfter", "1m"));
    private final SimHttpCluster cluster = tenants.cluster;
    private final SimHttpClient client = tenants.client(0);

    private List<SimRequest> begin(int count, String target) {
        return IntStream.range(0, count)
                .mapToObj(number -> cluster.data(0).begin("GET", target, Map.of(), EMPTY))
                .toList();
    }

    private static void assertOverShare(List<SimRequest> flood) {
        assertThat(flood.stream()
                        .filter(SimRequest::isDone)
                        .map(SimRequest::response)
                        .filter(response -> response.status() != 200 && response.status() != 404))
                .isNotEmpty()
                .allSatisfy(response -> {
                    StatusTableTest.assertProblem(response, 503, "overloaded", "none");
                    assertThat(response.json().path("code").asText()).isEqualTo("bucket-share");
                });
    }

    @Test
    void anotherBucketsGetsAndListsAreAdmitted() {
        client.expect(204, "PUT /v1/kv/quiet/k v");
        cluster.nodes().addLatency(0, Duration.ofMillis(50));
        forEachKind(kind -> {
            List<SimRequest> gets = begin(40, kind.path(0));
            List<SimRequest> lists = begin(40, "/v1/kv/" + kind.bucket());
            List<SimRequest> quiet = List.of(
                    begin(1, "/v1/kv/quiet/k").get(0), begin(1, "/v1/kv/quiet").get(0));

            cluster.run(Duration.ofSeconds(3));

            assertOverShare(gets);
            assertOverShare(lists);
            assertThat(quiet).extracting(request -> request.response().status()).containsOnly(200);
        });
    }

    @Test
    void anotherBucketsWatchesAndFeedsAreAdmitted() {
        client.expect(204, "PUT /v1/kv/greedy/k v");
        client.expect(204, "PUT /v1/kv/quiet/k v");
        String greedyTag = client.expect(200, "GET /v1/kv/greedy/k").header("ETag");
        String quietTag = client.expect(200, "GET /v1/kv/quiet/k").header("ETag");
        List<SimRequest> feeds = begin(FEEDS, "/v1/changes/greedy");
        // A watch reads before it waits, so they must not start together.
        SimRequest last = client.watch("/v1/kv/greedy/k", greedyTag);
        for (int watches = 1; !last.isDone() || last.response().status() != 304; watches++) {
            assertThat(watches).isLessThan(2_000);
            last = client.watch("/v1/kv/greedy/k", greedyTag);
            cluster.run(Duration.ofMillis(3));
        }

        SimRequest watch = client.watch("/v1/kv/quiet/k", quietTag);
        SimFeed feed = new SimFeed(cluster, "/v1/changes/quiet");
        cluster.run(Duration.ofSeconds(1));

        assertOverShare(feeds);
        assertThat(watch.isDone()).isFalse();
        tenants.client(1).expect(204, "PUT /v1/kv/quiet/k changed");
        feed.awaitKey("k");
        cluster.runUntil("the watch ends", watch::isDone);
        assertThat(watch.response().status()).isEqualTo(300);
    }

    @Test
    void purgesAdvance() {
        tenants.writeKeys(0, Kind.PLAIN, 0, 20);
        IntStream.range(0, 20).forEach(key -> tenants.delete(0, Kind.PLAIN, key));
        cluster.run(Duration.ofSeconds(55));
        assertThat(tenants.usage(0, "plain").path("tombstones").asInt()).isEqualTo(20);

        for (int round = 0; tenants.inspector(0).countedSizes().containsKey("plain"); round++) {
            assertThat(round).as("rounds of the flood").isLessThan(100);
            List<SimRequest> flood = IntStream.range(0, 3 * 40)
                    .mapToObj(number -> cluster.data(number % 3).begin("GET", "/v1/kv/greedy/k", Map.of(), EMPTY))
                    .toList();
            cluster.run(Duration.ofMillis(250));
            assertOverShare(flood);
        }
    }

    @Test
    void oneRequestsTimeoutDoesNotMakeThePeersUnreachableForTheNext() {
        client.expect(204, "PUT /v1/kv/quiet/k v");
        cluster.nodes().addLatency(0, Duration.ofMillis(50));
        List<SimRequest> impatient = begin(1, "/v1/kv/quiet/k?timeout=5ms");
        cluster.run(Duration.ofMillis(70));

        // The request's timer and those of its replicas are all due, and the status depends on which ticks first.
        assertThat(impatient.get(0).response().text()).containsAnyOf("responded in time", "timed out");
        client.expect(200, "GET /v1/kv/quiet/k");
    }
}
