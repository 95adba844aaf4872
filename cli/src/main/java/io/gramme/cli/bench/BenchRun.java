package io.gramme.cli.bench;

import io.gramme.cli.output.ProgressBar;
import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.client.GrammeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Executes a benchmark schedule through the SDK. The calling thread paces the operations; responses are recorded on the
 * client's event loops. At most {@code maxInFlight} operations are in flight. Further operations wait, and the wait
 * counts towards their latency.
 */
final class BenchRun {
    private static final long DRAIN_TIMEOUT_SECONDS = 30;

    private final AsyncBucket<String, byte[]> bucket;
    private final BenchSchedule schedule;
    private final byte[] value;
    private final int maxInFlight;
    private final Semaphore permits;
    final BenchMeter reads = new BenchMeter();
    final BenchMeter writes = new BenchMeter();

    BenchRun(AsyncBucket<String, byte[]> bucket, BenchSchedule schedule, byte[] value, int maxInFlight) {
        this.bucket = bucket;
        this.schedule = schedule;
        this.value = value;
        this.maxInFlight = maxInFlight;
        this.permits = new Semaphore(maxInFlight);
    }

    /** @param elapsedSeconds up to the last response */
    record Result(double elapsedSeconds, BenchTrend trend) {}

    /** Writes every key once, as fast as {@code maxInFlight} allows. */
    void load(int keys, ProgressBar bar) throws InterruptedException {
        for (int k = 0; k < keys; k++) {
            permits.acquire();
            put(k).whenComplete((result, failure) -> permits.release());
            bar.show(k, keys);
        }
        drain();
    }

    /** Runs the schedule. */
    Result run(double seconds, ProgressBar bar) throws InterruptedException {
        long startNanos = System.nanoTime();
        BenchTimeline timeline = new BenchTimeline(startNanos);
        long durationNanos = (long) (seconds * 1e9);
        for (long i = 0; schedule.dueNanos(i) < durationNanos; i++) {
            long dueNanos = startNanos + schedule.dueNanos(i);
            for (long waitNanos = dueNanos - System.nanoTime();
                    waitNanos > 0;
                    waitNanos = dueNanos - System.nanoTime()) {
                LockSupport.parkNanos(waitNanos);
            }
            permits.acquire();
            if (schedule.isRead(i)) {
                record(bucket.getAll(keyName(schedule.key(i))), reads, timeline, dueNanos);
            } else {
                record(put(schedule.key(i)), writes, timeline, dueNanos);
            }
            bar.show((System.nanoTime() - startNanos) / 1_000_000_000L, (long) seconds);
        }
        drain();
        double elapsedSeconds = (System.nanoTime() - startNanos) / 1e9;
        // The last response may arrive just before the scheduled end.
        int completeSeconds = (int) Math.max(seconds, elapsedSeconds);
        return new Result(elapsedSeconds, BenchTrend.of(seconds, timeline.firstSeconds(completeSeconds)));
    }

    private void drain() throws InterruptedException {
        if (permits.tryAcquire(maxInFlight, DRAIN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            permits.release(maxInFlight);
        }
    }

    private CompletableFuture<?> put(int key) {
        return bucket.put(keyName(key), value, Context.none());
    }

    private static String keyName(int key) {
        return "key-" + key;
    }

    private void record(CompletableFuture<?> response, BenchMeter meter, BenchTimeline timeline, long dueNanos) {
        response.whenComplete((result, failure) -> {
            if (failure == null) {
                long endNanos = System.nanoTime();
                meter.onSuccess(dueNanos, endNanos);
                timeline.onSuccess(dueNanos, endNanos);
            } else {
                meter.onFailure(failureKind(failure));
            }
            permits.release();
        });
    }

    private static String failureKind(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof GrammeException grammeException
                ? grammeException.failure().type()
                : cause.getClass().getSimpleName();
    }
}
