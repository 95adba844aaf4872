package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the SDK's write guarantees on real nodes. */
@WithGramme
class RetriedWritesIT {
    private static final int PUTS = Integer.getInteger("gramme.puts", 5_000);
    private static final int MAX_PENDING = 512;
    private static final int MAX_PER_NODE = 64;
    /** The heap limit: each pending request's value, copies and futures, plus a fixed overhead. */
    private static final long MAX_HEAP_BYTES = MAX_PENDING * 8L * 1024 + (4L << 20);

    private static Bucket<String, String> textBucket(GrammeClient client, String bucketName) {
        return client.bucket(bucketName, Codec.utf8(), Codec.utf8());
    }

    @Test
    void aRetryAfterALostResponseIsAppliedOnce(RealCluster cluster) {
        for (int round = 0; round < 4; round++) {
            AtomicBoolean dropNextResponse = new AtomicBoolean();
            LossyWire wire =
                    new LossyWire(request -> request.method().equals("PUT") && dropNextResponse.getAndSet(false));
            try (GrammeClient client = cluster.clientBuilder().build(wire)) {
                // The most consecutive retries that a new client's retry budget allows.
                writeWithLostResponses(textBucket(client, "lost-answers"), "round" + round, dropNextResponse);
                assertThat(wire.lostResponses()).isEqualTo(8);
            }
        }
    }

    private static void writeWithLostResponses(
            Bucket<String, String> bucket, String prefix, AtomicBoolean dropNextResponse) {
        ReadOptions readAllReplicas = ReadOptions.defaults().withR(3);
        for (int i = 0; i < 4; i++) {
            String key = prefix + "-" + i;
            dropNextResponse.set(true);
            WriteResult blindWrite = bucket.put(key, "v", Context.none());
            assertThat(bucket.getAll(key, readAllReplicas).all()).as(key).hasSize(1);
            dropNextResponse.set(true);
            bucket.put(key, "w", blindWrite.context());
            assertThat(bucket.getAll(key, readAllReplicas).all())
                    .extracting(Sibling::value)
                    .as(key)
                    .containsExactly("w");
        }
    }

    @Test
    void aWriteRepeatedWithTheSameRequestIdIsAppliedOnce(RealCluster cluster) {
        Bucket<String, String> bucket = textBucket(cluster.client(), "named-writes");
        for (String key : List.of("a", "b", "c", "d")) {
            WriteOptions createOptions = WriteOptions.defaults().withW(3).withRequestId("create-" + key);
            bucket.create(key, "1", createOptions);
            bucket.create(key, "1", createOptions);
            Context putContext = bucket.get(key).orElseThrow().context();
            WriteOptions putOptions = createOptions.withRequestId("put-" + key);
            bucket.put(key, "2", putContext, putOptions);
            bucket.put(key, "2", putContext, putOptions);
            assertThat(bucket.getAll(key).all()).extracting(Sibling::value).containsExactly("2");
            WriteOptions deleteOptions = createOptions.withRequestId("delete-" + key);
            Context deleteContext = bucket.get(key).orElseThrow().context();
            bucket.delete(key, deleteContext, deleteOptions);
            bucket.delete(key, deleteContext, deleteOptions);
            assertThat(bucket.get(key)).isEmpty();
        }
    }

    @Test
    void manyPutsStayWithinTheClientLimits(RealCluster cluster) throws InterruptedException {
        LossyWire wire = new LossyWire(request -> false);
        GrammeClient.Builder builder = cluster.clientBuilder()
                .maxPending(MAX_PENDING)
                .maxInFlightPerNode(MAX_PER_NODE)
                .attemptTimeout(Duration.ofSeconds(20))
                .requestTimeout(Duration.ofSeconds(60));
        try (GrammeClient client = builder.build(wire)) {
            AsyncBucket<String, byte[]> bucket =
                    client.bucket("many", Codec.utf8(), Codec.bytes()).async();
            byte[] value = new byte[1024];
            AtomicInteger written = new AtomicInteger();
            List<String> failures = new ArrayList<>();
            // As many callers as the client accepts, far more than may be in flight.
            Semaphore permits = new Semaphore(MAX_PENDING);
            long baselineBytes = usedHeapBytes();
            long peakRetainedBytes = 0;
            for (int i = 0; i < PUTS; i++) {
                if (i > 0 && i % (PUTS / 4) == 0) {
                    peakRetainedBytes = Math.max(peakRetainedBytes, usedHeapBytes() - baselineBytes);
                }
                permits.acquire();
                CompletableFuture<WriteResult> put = bucket.put("k" + i, value, Context.none());
                put.whenComplete((result, failure) -> {
                    Throwable cause = failure == null ? null : Bucket.cause(failure);
                    if (cause == null) {
                        written.incrementAndGet();
                    } else {
                        synchronized (failures) {
                            failures.add(cause.toString());
                        }
                    }
                    permits.release();
                });
            }
            permits.acquire(MAX_PENDING);
            long finalRetainedBytes = usedHeapBytes() - baselineBytes;
            System.out.printf(
                    "%d puts: %d written, %d failed, at most %d at one node, at most %d bytes of values in flight; "
                            + "heap retained during the run %d KiB, afterwards %d KiB%n",
                    PUTS,
                    written.get(),
                    failures.size(),
                    wire.peakPerNode(),
                    wire.peakBytes(),
                    peakRetainedBytes >> 10,
                    finalRetainedBytes >> 10);
            // On a busy machine some puts may miss their quorum, but every put must complete.
            assertThat(written.get() + failures.size()).isEqualTo(PUTS);
            assertThat(failures).as("%s", failures).hasSizeLessThan(PUTS / 20);
            assertThat(wire.peakPerNode()).isLessThanOrEqualTo(MAX_PER_NODE);
            assertThat(wire.peakBytes()).isLessThanOrEqualTo(3L * MAX_PER_NODE * value.length);
            assertThat(peakRetainedBytes)
                    .as("heap bytes retained during the run")
                    .isLessThan(MAX_HEAP_BYTES);
            assertThat(finalRetainedBytes)
                    .as("heap bytes retained after the run")
                    .isLessThan(MAX_HEAP_BYTES);
        }
    }

    /** Returns the heap bytes in use after garbage collection. */
    private static long usedHeapBytes() throws InterruptedException {
        long minBytes = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            System.gc();
            Thread.sleep(10);
            minBytes = Math.min(
                    minBytes,
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }
        return minBytes;
    }
}
