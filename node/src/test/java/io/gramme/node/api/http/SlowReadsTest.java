package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.PATH;
import static io.gramme.node.api.http.CollectionFixture.numbered;
import static io.gramme.node.api.http.CollectionFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimPageCache;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose disk reads are slow keeps its timeouts, and its event loop stays responsive. */
@Tag("full")
class SlowReadsTest {
    /** Larger than a page, so that each record needs its own disk read. */
    private static final String VALUE = "v".repeat(8_192);

    private static final String LARGE_VALUE = "v".repeat(1 << 20);

    private final CollectionFixture collection = CollectionFixture.ofThree();
    private final SimHttpCluster cluster = collection.cluster;
    private final List<String> items = numbered("s", 40);

    private long elapsedMillis(Runnable request) {
        long startMillis = cluster.clock(1).monotonicMillis();
        request.run();
        return cluster.clock(1).monotonicMillis() - startMillis;
    }

    @Test
    void aRequestTimesOutWhileItsKeyIsStillBeingRead() {
        collection.store(items, value(1, VALUE), 0, 1, 2);
        cluster.nodes().slowDownReads(0, Duration.ofMillis(500));
        // The first slow read blocks the loop and turns prefetching on.
        cluster.data(0).get(PATH + "/" + items.get(0));

        long millis = elapsedMillis(() -> assertThat(cluster.data(0)
                        .get(PATH + "/" + items.get(20) + "?timeout=50ms")
                        .text())
                .contains("expired while the coordinator read the key from its disk"));

        assertThat(millis).isLessThan(100);
    }

    /** Stores the items, and makes all further disk reads of the first node hang. */
    private void stallReads(List<String> sortKeys) {
        collection.store(items, value(1, VALUE), 0, 1, 2);
        collection.store(sortKeys, value(1, "v"), 0, 1, 2);
        cluster.nodes().slowDownReads(0, Duration.ofMillis(30));
        cluster.data(0).get(PATH + "/" + items.get(0));
        cluster.nodes().slowDownReads(0, Duration.ofMinutes(10));
    }

    /** Sends requests to the first node for as long as they time out, and returns the last response. */
    private Response sendUntilRejected(String method, List<String> sortKeys, String body) {
        Response response = null;
        for (String sortKey : sortKeys) {
            response = cluster.data(0).send(method, PATH + "/" + sortKey + "?timeout=5ms", body);
            if (!response.problemType().equals("quorum-timeout")) {
                break;
            }
        }
        return response;
    }

    @Test
    void rejectsClientsInsteadOfBlockingWhenTooManyReadsAreWaiting() {
        List<String> sortKeys = numbered("t", 4_300);
        stallReads(sortKeys);

        Response response = sendUntilRejected("GET", sortKeys, "");

        assertThat(response.problemType()).isEqualTo("overloaded");
        assertThat(response.text()).contains("waiting for this node's disk");
        assertThat(cluster.data(0).send("PUT", PATH + "/new", "v").status())
                .as("a request that needs no disk read")
                .isEqualTo(204);
    }

    @Test
    void theValuesOfWritesThatTimedOutCountTowardsTheLimit() {
        stallReads(List.of("hot"));

        Response response = sendUntilRejected("PUT", Collections.nCopies(70, "hot"), LARGE_VALUE);

        assertThat(response.problemType()).isEqualTo("overloaded");
    }

    private String shedCount() {
        String series = "gramme_shed_total{reason=\"queue_delay\"} ";
        return cluster.admin(0)
                .get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(series))
                .findFirst()
                .orElseThrow()
                .substring(series.length());
    }

    @Test
    void rejectedRequestsOfPeersCountAsShed() {
        stallReads(List.of("hot"));
        sendUntilRejected("PUT", Collections.nCopies(70, "hot"), LARGE_VALUE);
        cluster.run(Duration.ofSeconds(5));
        assertThat(shedCount()).isEqualTo("1");

        cluster.data(1).send("PUT", PATH + "/hot?w=3", "v");

        assertThat(shedCount()).isEqualTo("2");
        assertThat(cluster.admin(0).get("/v1/admin/repairs").json().findValuesAsText("shedding"))
                .containsExactly("true");
    }

    @Test
    void aScanStopsAtItsFirstSlowReadAndPrefetchesTheRest() {
        collection.store(items, value(1, VALUE), 0, 1, 2);
        cluster.nodes().slowDownReads(0, Duration.ofMillis(30));
        SimPageCache cache = cluster.nodes().disk(0).pageCache();

        assertThat(collection.page(0, "r=1&timeout=1m").findValuesAsText("sort"))
                .isEqualTo(items);
        assertThat(cache.blockingMisses()).isEqualTo(1);
    }

    @Test
    void hintDeliveryDoesNotStarveClientRequests() {
        cluster.nodes().addLatency(2, Duration.ofHours(1));
        items.forEach(sort -> collection.put(0, PATH + "/" + sort, VALUE));
        cluster.run(Duration.ofSeconds(10));
        cluster.nodes().slowDownReads(0, Duration.ofMillis(30));
        SimPageCache cache = cluster.nodes().disk(0).pageCache();
        cluster.nodes().heal();

        long maxMillis = 0;
        for (int probes = 0; cache.prefetchedMisses() < 30; probes++) {
            assertThat(probes).as("probes before the hints were read").isLessThan(20_000);
            maxMillis = Math.max(maxMillis, elapsedMillis(() -> cluster.data(0).get("/v1/locate/chat/room7")));
            cluster.run(Duration.ofMillis(5));
        }

        assertThat(maxMillis).isLessThan(150);
        assertThat(cache.blockingMisses()).isLessThanOrEqualTo(1);
    }
}
