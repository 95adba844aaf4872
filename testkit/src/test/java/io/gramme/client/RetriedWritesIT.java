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

    private static Bucket<String, String> texts(GrammeClient client, String bucket) {
        return client.bucket(bucket, Codec.utf8(), Codec.utf8());
    }

    @Test
    void aRetryAfterALostResponseIsAppliedOnce(RealCluster cluster) {
        for (int round = 0; round < 4; round++) {
            AtomicBoolean losing = new AtomicBoolean();
            LossyWire wire = new LossyWire(request -> request.method().equals("PUT") && losing.getAndSet(false));
            try (GrammeClient client = cluster.clientBuilder().build(wire)) {
                // The most consecutive retries that a new client's retry budget allows.
                loseResponses(texts(client, "lost-answers"), "round" + round, losing);
                assertThat(wire.lost()).isEqualTo(8);
            }
        }
    }

    private static void loseResponses(Bucket<String, String> texts, String prefix, AtomicBoolean losing) {
        ReadOptions all = ReadOptions.defaults().withR(3);
        for (int i = 0; i < 4; i++) {
            String key = prefix + "-" + i;
            losing.set(true);
            WriteResult blind = texts.put(key, "v", Context.none());
            assertThat(texts.getAll(key, all).all()).as(key).hasSize(1);
            losing.set(true);
            texts.put(key, "w", blind.context());
            assertThat(texts.getAll(key, all).all())
                    .extracting(Sibling::value)
                    .as(key)
                    .containsExactly("w");
        }
    }

    @Test
    void aWriteRepeatedWithTheSameRequestIdIsAppliedOnce(RealCluster cluster) {
        Bucket<String, String> texts = texts(cluster.client(), "named-writes");
        for (String key : List.of("a", "b", "c", "d")) {
            WriteOptions first = WriteOptions.defaults().withW(3).withRequestId("create-" + key);
            texts.create(key, "1", first);
            texts.create(key, "1", first);
            Context read = texts.get(key).orElseThrow().context();
            WriteOptions second = first.withRequestId("put-" + key);
            texts.put(key, "2", read, second);
            texts.put(key, "2", read, second);
            assertThat(texts.getAll(key).all()).extracting(Sibling::value).containsExactly("2");
            WriteOptions last = first.withRequestId("delete-" + key);
            Context seen = texts.get(key).orElseThrow().context();
            texts.delete(key, seen, last);
            texts.delete(key, seen, last);
            assertThat(texts.get(key)).isEmpty();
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
            AsyncBucket<String, byte[]> values =
                    client.bucket("many", Codec.utf8(), Codec.bytes()).async();
            byte[] value = new byte[1024];
            AtomicInteger written = new AtomicInteger();
            List<String> failed = new ArrayList<>();
            // As many callers as the client accepts, far more than may be in flight.
            Semaphore callers = new Semaphore(MAX_PENDING);
            long heap = heap();
            long held = 0;
            for (int i = 0; i < PUTS; i++) {
                if (i > 0 && i % (PUTS / 4) == 0) {
                    held = Math.max(held, heap() - heap);
                }
                callers.acquire();
                CompletableFuture<WriteResult> put = values.put("k" + i, value, Context.none());
                put.whenComplete((result, failure) -> {
                    Throwable cause = failure == null ? null : Bucket.cause(failure);
                    if (cause == null) {
                        written.incrementAndGet();
                    } else {
                        synchronized (failed) {
                            failed.add(cause.toString());
                        }
                    }
                    callers.release();
                });
            }
            callers.acquire(MAX_PENDING);
            long left = heap() - heap;
            System.out.printf(
                    "%d puts: %d written, %d failed, at most %d at one node, at most %d bytes of values in flight; "
                            + "heap retained during the run %d KiB, afterwards %d KiB%n",
                    PUTS, written.get(), failed.size(), wire.peakPerNode(), wire.peakBytes(), held >> 10, left >> 10);
            // On a busy machine some puts may miss their quorum, but every put must complete.
            assertThat(written.get() + failed.size()).isEqualTo(PUTS);
            assertThat(failed).as("%s", failed).hasSizeLessThan(PUTS / 20);
            assertThat(wire.peakPerNode()).isLessThanOrEqualTo(MAX_PER_NODE);
            assertThat(wire.peakBytes()).isLessThanOrEqualTo(3L * MAX_PER_NODE * value.length);
            assertThat(held).as("heap bytes retained during the run").isLessThan(MAX_HEAP_BYTES);
            assertThat(left).as("heap bytes retained after the run").isLessThan(MAX_HEAP_BYTES);
        }
    }

    /** Returns the heap bytes in use after garbage collection. */
    private static long heap() throws InterruptedException {
        long min = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            System.gc();
            Thread.sleep(10);
            min = Math.min(
                    min,
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }
        return min;
    }
}
