package io.gramme.bench.scale;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/** Sends each request of a Java client when it is due, however many are in flight. */
final class PacedLoad implements TailLoad {
    private static final int MAX_IN_FLIGHT = 1 << 20;
    private static final int SATURATING_REQUESTS = 64;

    private final Latencies latencies;
    private final Semaphore slots = new Semaphore(MAX_IN_FLIGHT);
    private final Thread thread;
    private volatile boolean isStopped;

    PacedLoad(TailClient client, Keys keys, int rate, Latencies latencies) {
        this.latencies = latencies;
        this.thread = new Thread(() -> pace(mixed(client, keys), rate), "paced-load");
        thread.setDaemon(true);
        thread.start();
    }

    private static byte[] value(Keys keys) {
        byte[] value = new byte[keys.valueBytes()];
        ThreadLocalRandom.current().nextBytes(value);
        return value;
    }

    private static LongFunction<CompletionStage<?>> mixed(TailClient client, Keys keys) {
        return number -> {
            String key = "k" + ThreadLocalRandom.current().nextInt(keys.count());
            return number % 2 == 0 ? client.put(key, value(keys)) : client.get(key);
        };
    }

    private void pace(LongFunction<CompletionStage<?>> request, int rate) {
        long startNanos = System.nanoTime();
        long startMicros = Latencies.nowMicros();
        for (long number = 0; !isStopped; number++) {
            long dueNanos = startNanos + number * 1_000_000_000 / rate;
            while (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            slots.acquireUninterruptibly();
            request.apply(number).whenComplete((result, failure) -> {
                long dueMicros = startMicros + (dueNanos - startNanos) / 1_000;
                latencies.onRequest(dueMicros, (System.nanoTime() - dueNanos) / 1_000, failure != null);
                slots.release();
            });
        }
    }

    @Override
    public Latencies stop() throws InterruptedException {
        isStopped = true;
        thread.join();
        slots.acquire(MAX_IN_FLIGHT);
        return latencies;
    }

    static void fill(TailClient client, Keys keys) throws InterruptedException {
        saturate(number -> client.put("k" + number, value(keys)), number -> number < keys.count());
    }

    /** Returns the successful requests per second at full speed. */
    static double capacity(TailClient client, Keys keys, int seconds) throws InterruptedException {
        long deadlineNanos = BenchmarkRun.deadlineAfter(seconds);
        return (double) saturate(mixed(client, keys), number -> System.nanoTime() - deadlineNanos < 0) / seconds;
    }

    private static long saturate(LongFunction<CompletionStage<?>> request, LongPredicate continues)
            throws InterruptedException {
        Semaphore free = new Semaphore(SATURATING_REQUESTS);
        AtomicLong successes = new AtomicLong();
        for (long number = 0; continues.test(number); number++) {
            free.acquire();
            request.apply(number).whenComplete((result, failure) -> {
                successes.addAndGet(failure == null ? 1 : 0);
                free.release();
            });
        }
        free.acquire(SATURATING_REQUESTS);
        return successes.get();
    }
}
