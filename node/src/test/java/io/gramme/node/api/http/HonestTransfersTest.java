package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow and large transfers complete on a node that is short of memory, and leave room for other buckets. */
@Tag("full")
class HonestTransfersTest {
    private static final int MEGABYTE = 1_000_000;
    private static final Map<String, String> CHUNKED = Map.of("Transfer-Encoding", "chunked");

    private final SimHttpCluster cluster =
            SimHttpCluster.start(1, Map.of("replication.n", "1", "storage.segment", "64MiB"));
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));
    private final MemoryBudget memory = cluster.nodes().memory(0);
    private final List<MemoryHold> occupied = new ArrayList<>();

    @AfterEach
    void theBudgetReturnsToZero() {
        occupied.forEach(MemoryHold::release);
        cluster.run(Duration.ofSeconds(3));
        assertThat(memory.totalBytes()).isZero();
    }

    private void leaveFree(MemoryPool pool, long bytes) {
        MemoryHold hold = memory.hold(pool);
        hold.add(memory.limitBytes(pool) - bytes);
        occupied.add(hold);
    }

    private SimRequest beginUpload(String method, String target, Map<String, String> headers, int bytes) {
        SimRequest upload = cluster.data(0).begin(method, target, headers, new byte[bytes]);
        upload.hangAfter(0);
        return upload;
    }

    /** Runs an action on the node's event loop, as the network does, and then lets time pass. */
    private void step(Runnable action, long millis) {
        cluster.node(0).control().execute(action);
        cluster.run(Duration.ofMillis(millis));
    }

    /** Each client sends 200 kB/s, and a second after a refusal it starts again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void moreSlowUploadsThanFitAllCompleteInTurn(boolean isChunked) {
        leaveFree(MemoryPool.UPLOADS, 7 * MEGABYTE);
        SimRequest[] uploads = new SimRequest[20];
        int[] startStep = IntStream.range(0, uploads.length).toArray();
        int stored = 0;

        for (int step = 0; step < 600 && stored < uploads.length; step++) {
            for (int i = 0; i < uploads.length; i++) {
                SimRequest upload = uploads[i];
                if (step == startStep[i]) {
                    uploads[i] = beginUpload("PUT", "/v1/kv/photos/" + i, isChunked ? CHUNKED : Map.of(), MEGABYTE);
                } else if (upload != null && upload.isDone()) {
                    boolean isStored = upload.response().status() == 204;
                    stored += isStored ? 1 : 0;
                    startStep[i] = isStored ? -1 : step + 10;
                    uploads[i] = null;
                    assertThat(upload.response().text()).doesNotContain("needed its memory");
                } else if (upload != null) {
                    step(() -> upload.sendMore(20_000), 0);
                }
            }
            cluster.run(Duration.ofMillis(100));
        }

        assertThat(stored).isEqualTo(uploads.length);
    }

    @Test
    void smallChunkedUploadsReserveLittle() {
        leaveFree(MemoryPool.UPLOADS, 25 * MEGABYTE);
        List<SimRequest> uploads = IntStream.range(0, 100)
                .mapToObj(i -> beginUpload("PUT", "/v1/kv/forms/" + i, CHUNKED, 29_000))
                .toList();

        for (int step = 0; step < 20; step++) {
            step(() -> uploads.forEach(upload -> upload.sendMore(1_450)), 100);
        }
        cluster.run(Duration.ofSeconds(1));

        assertThat(uploads).allMatch(upload -> upload.response().status() == 204 && upload.isDone());
    }

    @Test
    void oneCallersSlowBatchesLeaveRoomForAnotherBucket() {
        leaveFree(MemoryPool.UPLOADS, 26 * MEGABYTE);
        List<SimRequest> batches = IntStream.range(0, 3)
                .mapToObj(i -> beginUpload("POST", "/v1/batch?timeout=30s", Map.of(), 16 * MEGABYTE))
                .toList();
        List<SimRequest> puts = new ArrayList<>();

        for (int step = 0; step < 30; step++) {
            puts.add(cluster.data(0).begin("PUT", "/v1/kv/quiet/" + step, Map.of(), new byte[30_000 << step % 5]));
            step(() -> batches.get(0).sendMore(60_000), 100);
        }

        assertThat(puts).allMatch(put -> put.isDone() && put.response().status() == 204);
        assertThat(batches).noneMatch(SimRequest::isDone);
        step(() -> batches.forEach(SimRequest::close), 1);
    }

    @Test
    void aSlowDownloadCompletesAndCountsOnlyAgainstItsOwnBucket() {
        client.expect(204, "PUT /v1/kv/files/k " + "v".repeat(MEGABYTE));
        client.expect(204, "PUT /v1/kv/quiet/k " + "v".repeat(MEGABYTE / 10));
        cluster.run(Duration.ofSeconds(1));
        leaveFree(MemoryPool.READS, 2 * MEGABYTE);
        SimRequest download = cluster.data(0).begin("GET", "/v1/kv/files/k", Map.of(), new byte[0]);
        download.stall();
        cluster.run(Duration.ofSeconds(1));
        client.expectRejected(503, "overloaded", "GET /v1/kv/files/k");
        client.expect(200, "GET /v1/kv/quiet/k");

        leaveFree(MemoryPool.READS, 0);
        while (!download.isDone() && !download.isClosed()) {
            cluster.run(Duration.ofSeconds(3));
            // A refusal makes the node look for memory to take back.
            client.expectRejected(503, "overloaded", "GET /v1/kv/files/k");
            cluster.run(Duration.ofMillis(10));
            step(download::readPending, 1);
        }
        step(download::resumeReading, 1);

        assertThat(download.isClosed()).isFalse();
        assertThat(download.response().body()).hasSize(MEGABYTE);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /v1/kv/files/k, */*",
        "GET, /v1/kv/files/k, application/vnd.gramme.siblings+json",
        "GET, /v1/kv/files?values=true, application/json",
        "GET, /v1/kv/files?values=true, application/x-ndjson",
        "GET, /v1/changes/files?from=start&follow=false, application/x-ndjson",
        "GET, /v1/changes/files?from=start&follow=false, text/event-stream",
        "POST, /v1/batch, application/json",
        "POST, /v1/batch, application/x-ndjson"
    })
    void aSocketGetsTheNextPartOnlyWhenItHasTakenTheLast(String method, String target, String type) {
        client.expect(204, "PUT /v1/kv/files/k " + "v".repeat(MEGABYTE));
        String body = method.equals("GET") ? "" : "[{\"op\":\"get\",\"bucket\":\"files\",\"key\":\"k\"}]";
        SimRequest request = cluster.data(0).begin(method, target, Map.of("Accept", type), body.getBytes(UTF_8));
        request.stall();

        cluster.run(Duration.ofSeconds(2));
        assertThat(request.writeCount()).isOne();
        step(request::resumeReading, 1);
        cluster.runUntil("the response is complete", request::isDone);

        assertThat(request.response().status()).isEqualTo(200);
        assertThat(request.response().body()).hasSizeGreaterThanOrEqualTo(MEGABYTE);
        assertThat(request.largestWriteBytes()).isLessThanOrEqualTo(64 << 10);
    }
}
