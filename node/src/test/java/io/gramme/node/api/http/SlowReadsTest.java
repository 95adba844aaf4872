package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.PATH;
import static io.gramme.node.api.http.CollectionFixture.numbered;
import static io.gramme.node.api.http.CollectionFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimPageCache;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node whose disk reads are slow keeps its timeouts, and its event loop stays responsive. */
class SlowReadsTest {
    /** Larger than a page, so that each record needs its own disk read. */
    private static final String VALUE = "v".repeat(8_192);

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
