package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.client.WriteOptions;
import io.gramme.client.WriteResult;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Numbered keys with values of one size, and the requests that scenarios send for them. Thread-safe. */
final class KeyRange {
    /** The number of requests in flight at full speed, as in {@code bench/ycsb}. */
    static final int CONCURRENCY = 64;

    static final int FILL_CONCURRENCY = 240;

    private static final int FILL_BYTES_IN_FLIGHT = 4_000_000;

    private final AsyncBucket<String, byte[]> bucket;
    private final String prefix;
    private final int count;
    private final byte[] value;
    private final LongAdder succeeded = new LongAdder();
    private final LongAdder failed = new LongAdder();

    /** The requests that ended in a period. */
    record Throughput(long succeeded, long failed, double seconds) {
        double perSecond() {
            return succeeded / seconds;
        }
    }

    KeyRange(AsyncBucket<String, byte[]> bucket, String prefix, int count, int valueBytes) {
        this.bucket = bucket;
        this.prefix = prefix;
        this.count = count;
        this.value = new byte[valueBytes];
        new Random(1).nextBytes(value);
    }

    /** Writes every key once. Throws if a write keeps failing. */
    void fill(WriteOptions options) {
        int concurrency = Math.max(1, Math.min(FILL_CONCURRENCY, FILL_BYTES_IN_FLIGHT / value.length));
        BulkRunner.fill(count, concurrency, key -> put(key, options));
    }

    private CompletableFuture<WriteResult> put(int key, WriteOptions options) {
        return bucket.put(prefix + key, value, Context.none(), options);
    }

    /** Returns requests for uniformly chosen keys. */
    Load.Workload uniformWorkload(int readPercent) {
        return requests(readPercent, 1);
    }

    /** Returns requests of which half go to an eighth of the keys. */
    Load.Workload skewedWorkload(int readPercent) {
        return requests(readPercent, 3);
    }

    private Load.Workload requests(int readPercent, int exponent) {
        return () -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            int key = (int) (count * Math.pow(random.nextDouble(), exponent));
            CompletableFuture<?> request = random.nextInt(100) < readPercent
                    ? bucket.get(prefix + key)
                            .thenApply(found -> found.orElseThrow(() -> new IllegalStateException("key not found")))
                    : put(key, WriteOptions.defaults());
            return request.whenComplete((result, failure) -> (failure == null ? succeeded : failed).increment());
        };
    }

    /** Reads about a thousand evenly spaced keys, and returns the percentage that have their value. */
    double percentPresent() {
        int sampled = 0;
        int present = 0;
        for (int key = 0; key < count; key += Math.max(1, count / 1_000)) {
            sampled++;
            present += bucket.get(prefix + key)
                            .join()
                            .filter(found -> Arrays.equals(found.value(), value))
                            .isPresent()
                    ? 1
                    : 0;
        }
        return 100.0 * present / sampled;
    }

    /** Counts this range's requests for a period, while a load is running. */
    Throughput measureThroughput(long millis) throws InterruptedException {
        long startNanos = System.nanoTime();
        long succeededBefore = succeeded.sum();
        long failedBefore = failed.sum();
        Thread.sleep(millis);
        return new Throughput(
                succeeded.sum() - succeededBefore, failed.sum() - failedBefore, BenchmarkRun.secondsSince(startNanos));
    }

    /** Runs one of this range's workloads at full speed. */
    Throughput saturate(Load.Workload workload, int seconds) throws InterruptedException {
        Load load = Load.closedLoop(CONCURRENCY, workload).start();
        try (load) {
            return measureThroughput(seconds * 1_000L);
        }
    }

    /** Runs a workload at a fixed rate, and returns its latencies and errors. */
    static PhaseStats runAtRate(Load.Workload workload, int rate, int seconds) throws InterruptedException {
        try (Load load = Load.atRate(rate, workload).start()) {
            TimeUnit.SECONDS.sleep(seconds);
            return load.phase();
        }
    }
}
