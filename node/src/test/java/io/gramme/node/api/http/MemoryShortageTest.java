package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests on two nodes whose memory budget is short. */
@Tag("full")
class MemoryShortageTest {
    private static final int VALUE_BYTES = 1_000_000;
    private static final String LARGE = "v".repeat(VALUE_BYTES);

    private final SimHttpCluster cluster =
            SimHttpCluster.start(2, Map.of("replication.n", "2", "storage.segment", "64MiB"));
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));
    private final List<MemoryHold> occupied = new ArrayList<>();

    private MemoryHold fill(int node, MemoryPool pool, long freeBytes) {
        MemoryBudget memory = cluster.nodes().memory(node);
        MemoryHold hold = memory.hold(pool);
        hold.add(memory.limitBytes(pool) - freeBytes);
        occupied.add(hold);
        return hold;
    }

    private SimRequest put(int node, String target, Map<String, String> headers) {
        return cluster.data(node).begin("PUT", "/v1/kv/b/" + target, headers, new byte[VALUE_BYTES]);
    }

    private int statusOf(SimRequest request) {
        cluster.runUntil("the request has ended", request::isDone);
        return request.response().status();
    }

    @AfterEach
    void theBudgetReturnsToZero() {
        occupied.forEach(MemoryHold::release);
        cluster.run(Duration.ofSeconds(3));
        for (int node = 0; node < 2; node++) {
            assertThat(cluster.nodes().memory(node).totalBytes()).isZero();
        }
    }

    @Test
    void anUploadWaitsForMemoryWhileSmallRequestsPass() {
        MemoryHold others = fill(0, MemoryPool.UPLOADS, 0);
        SimRequest upload = put(0, "large", Map.of());
        cluster.run(Duration.ofMillis(500));
        client.expect(204, "PUT /v1/kv/b/small v");
        assertThat(upload.isDone()).isFalse();

        others.release();

        assertThat(statusOf(upload)).isEqualTo(204);
    }

    @Test
    void anUploadThatFindsNoMemoryIsRefusedBeforeItsTimeout() {
        fill(0, MemoryPool.UPLOADS, 0);
        SimRequest upload = put(0, "large", Map.of());
        cluster.run(Duration.ofMillis(1_100));

        assertThat(upload.response().status()).isEqualTo(503);
        assertThat(upload.response().header("Retry-After")).isEqualTo("1");
        assertThat(cluster.admin(0).get("/metrics").text()).contains("gramme_shed_total{reason=\"memory\"} 1");
    }

    @Test
    void aShortBatchOfManyOperationsNeedsMemoryForEachOfThem() {
        fill(0, MemoryPool.UPLOADS, 0);
        String get = "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"k\"}";

        client.expect(200, "POST /v1/batch {\"operations\":[" + (get + ",").repeat(9) + get + "]}");
        client.expect(503, "POST /v1/batch {\"operations\":[" + (get + ",").repeat(299) + get + "]}");
    }

    @Test
    void aChunkedBodyReservesInProportionToWhatHasArrived() {
        SimRequest batch =
                cluster.data(0).begin("POST", "/v1/batch", Map.of("Transfer-Encoding", "chunked"), new byte[8 << 20]);
        batch.hangAfter(1_500_000);
        cluster.run(Duration.ofMillis(10));

        assertThat(cluster.nodes().memory(0).usedBytes(MemoryPool.UPLOADS)).isBetween(1_500_000L, 3_000_000L);
        batch.close();
    }

    @Test
    void controlCharactersDoNotMultiplyTheSizeOfAResponse() {
        Map<String, String> text = Map.of("Content-Type", "text/plain");
        assertThat(statusOf(put(0, "zeros", text))).isEqualTo(204);

        assertThat(client.expect(200, "GET /v1/kv/b?values=true").body().length)
                .isBetween(VALUE_BYTES, 2 * VALUE_BYTES);
    }

    @Test
    void theWaitForMemoryCountsAgainstTheDeadline() {
        client.expect(204, "PUT /v1/kv/b/large v");
        MemoryHold others = fill(0, MemoryPool.UPLOADS, 0);
        cluster.nodes().addLatency(1, Duration.ofMillis(200));
        SimRequest upload = put(0, "large?timeout=600ms", Map.of("If-Match", "*"));
        cluster.run(Duration.ofMillis(290));
        others.release();

        assertThat(statusOf(upload)).isEqualTo(504);
        cluster.run(Duration.ofSeconds(2));
        assertThat(client.expect(200, "GET /v1/kv/b/large").text()).isEqualTo("v");
    }

    @Test
    void aHungUploadLosesItsMemoryOnlyWhenAnotherNeedsIt() {
        fill(0, MemoryPool.UPLOADS, VALUE_BYTES);
        SimRequest hung = put(0, "hung", Map.of());
        hung.hangAfter(100_000);
        cluster.run(Duration.ofSeconds(10));
        assertThat(hung.isDone()).isFalse();

        assertThat(statusOf(put(0, "large", Map.of()))).isEqualTo(204);
        assertThat(hung.response().status()).isEqualTo(503);
    }

    @Test
    void anUploadWhoseClientDisconnectsFreesItsMemory() {
        SimRequest hung = put(0, "hung", Map.of());
        hung.hangAfter(100_000);
        cluster.run(Duration.ofMillis(10));
        assertThat(cluster.nodes().memory(0).usedBytes(MemoryPool.UPLOADS)).isEqualTo(VALUE_BYTES);
        hung.close();
    }

    @Test
    void aClientThatDoesNotReadLosesItsResponseWhenAnotherNeedsTheMemory() {
        client.expect(204, "PUT /v1/kv/b/large " + LARGE);
        fill(0, MemoryPool.READS, VALUE_BYTES);
        SimRequest hung = cluster.data(0).begin("GET", "/v1/kv/b?values=true", Map.of(), new byte[0]);
        hung.stall();
        cluster.run(Duration.ofSeconds(10));
        assertThat(hung.isClosed()).isFalse();

        client.expectRejected(503, "overloaded", "GET /v1/kv/b/large");
        cluster.run(Duration.ofMillis(10));

        client.expect(200, "GET /v1/kv/b/large");
        assertThat(hung.isClosed()).isTrue();
    }

    @Test
    void aSmallWriteOfALargeRecordWaitsForTheRecordsMemory() {
        client.expect(204, "PUT /v1/kv/b/large " + LARGE);
        cluster.run(Duration.ofSeconds(1));
        MemoryHold others = fill(0, MemoryPool.RECORDS, 0);
        client.expectRejected(503, "overloaded", "PUT /v1/kv/b/large v");

        SimRequest write = cluster.data(0).begin("PUT", "/v1/kv/b/large", Map.of(), new byte[1]);
        cluster.run(Duration.ofMillis(300));
        others.release();

        assertThat(statusOf(write)).isEqualTo(204);
    }

    @Test
    void nodesThatForwardToEachOtherDoNotWaitForEachOther() {
        for (int node = 0; node < 2; node++) {
            fill(node, MemoryPool.UPLOADS, 1);
            fill(node, MemoryPool.RECORDS, 1);
        }

        List<SimRequest> writes = IntStream.range(0, 12)
                .mapToObj(i -> put(i % 2, "k" + i, Map.of("If-None-Match", "*")))
                .toList();

        assertThat(writes).extracting(this::statusOf).containsOnly(204);
    }

    @Test
    void aReplicaWithoutMemoryRefusesLargeRecordsButStoresSmallOnes() {
        fill(1, MemoryPool.PEER_INPUT, 0);

        assertThat(statusOf(put(0, "large", Map.of()))).isEqualTo(503);
        client.expect(204, "PUT /v1/kv/b/small v");
    }
}
