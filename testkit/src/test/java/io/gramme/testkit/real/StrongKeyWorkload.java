package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.Codec;
import io.gramme.client.FencedException;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Lease;
import io.gramme.client.PreconditionFailedException;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongOptions;
import io.gramme.client.StrongValue;
import io.gramme.testkit.Await;
import io.gramme.testkit.ClassPath;
import io.gramme.testkit.load.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Runs competing creates, increments and fenced writes while the caller injects faults that leave a majority. Used by
 * one thread.
 *
 * <p>In each round, 16 threads on four clients add 1 to a counter and try to create the round's name, and one writes
 * with a stale fencing token. A call that fails is repeated with its request id until it has a definite result. The
 * next round waits for that, so the key still has the call's receipt.
 */
public final class StrongKeyWorkload implements AutoCloseable {
    static final String BUCKET = "strong-trials";
    static final String LOCK_NAME = "lock";
    static final String FENCED_KEY = "protected";

    private static final int THREADS = 16;
    private static final int CLIENTS = 4;
    private static final String COUNTER_KEY = "counter";
    private static final String SUCCESSOR_VALUE = "second holder";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<GrammeClient> clients = new ArrayList<>();
    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final Queue<Long> sums = new ConcurrentLinkedQueue<>();
    private final Map<String, Queue<String>> winners = new ConcurrentHashMap<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicInteger retries = new AtomicInteger();
    private Process holderProcess;
    private long staleToken;

    public StrongKeyWorkload(Supplier<GrammeClient.Builder> builder) {
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(builder.get().build());
        }
    }

    /**
     * Starts a process that holds a lock, pauses it until its lease has expired, and writes as the next holder. The
     * process stays paused until {@link #check}.
     *
     * @param environment the variables with which the process finds the cluster
     */
    public void startAndPauseHolder(Map<String, String> environment) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx64m",
                        "-cp",
                        ClassPath.text(),
                        StaleLockHolder.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().removeIf(name -> name.startsWith("GRAMME_"));
        builder.environment().putAll(environment);
        holderProcess = builder.start();
        String token = holderProcess.inputReader().readLine();
        assertThat(token).as("the token of the first holder").isNotNull();
        staleToken = Long.parseLong(token);
        Await.until("the first holder has not written", TIMEOUT, () -> read(FENCED_KEY) == null ? "no value" : "");
        signalHolder("-STOP");
        try (Lease lease = clients.get(0).locks(BUCKET).acquire(LOCK_NAME, Duration.ofSeconds(30), TIMEOUT)) {
            assertThat(lease.token()).isGreaterThan(staleToken);
            retryUntilDefinite(options -> bucket(0).put(FENCED_KEY, SUCCESSOR_VALUE, options.withFence(lease.token())));
        }
    }

    private void signalHolder(String signal) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", signal, Long.toString(holderProcess.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    /**
     * Runs rounds, and runs an action after the first, while the others are in flight. Returns when both have ended, so
     * the cluster must make progress under a fault that the action leaves behind.
     *
     * @param pause the time between rounds, which spreads them over a slow action
     */
    public void runRoundsDuring(int count, Duration pause, Runnable action) {
        runRound();
        CompletableFuture<Void> remainingRounds = Threads.start("rounds", () -> {
            for (int i = 1; i < count; i++) {
                runRound();
                Threads.sleep(pause.toMillis());
            }
        });
        action.run();
        remainingRounds.join();
    }

    private void runRound() {
        String name = "name-" + rounds.incrementAndGet();
        winners.put(name, new ConcurrentLinkedQueue<>());
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            int thread = i;
            running.add(CompletableFuture.runAsync(() -> incrementAndCreate(thread, name), executor));
        }
        assertThatThrownBy(() ->
                        retryUntilDefinite(options -> bucket(0).put(FENCED_KEY, name, options.withFence(staleToken))))
                .as("a write with a stale fencing token")
                .isInstanceOf(FencedException.class);
        running.forEach(CompletableFuture::join);
    }

    private void incrementAndCreate(int thread, String name) {
        sums.add(retryUntilDefinite(options -> bucket(thread).add(COUNTER_KEY, 1, options)));
        try {
            retryUntilDefinite(options -> bucket(thread).create(name, "thread " + thread, options));
            winners.get(name).add("thread " + thread);
        } catch (PreconditionFailedException e) {
            // Another thread won, which check() confirms.
        }
    }

    /** Repeats a call with one request id until it succeeds or is refused. */
    private <T> T retryUntilDefinite(Function<StrongOptions, T> call) {
        StrongOptions options =
                StrongOptions.defaults().withRequestId(UUID.randomUUID().toString());
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return call.apply(options);
            } catch (PreconditionFailedException | FencedException refusal) {
                throw refusal;
            } catch (GrammeException failure) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError("no definite result within " + TIMEOUT.toSeconds() + " s", failure);
                }
                retries.incrementAndGet();
                Threads.sleep(100);
            }
        }
    }

    private StrongBucket<String, String> bucket(int thread) {
        return clients.get(thread % CLIENTS).strongBucket(BUCKET, Codec.utf8(), Codec.utf8());
    }

    private String read(String key) {
        return retryUntilDefinite(unused -> bucket(0).get(key))
                .map(StrongValue::value)
                .orElse(null);
    }

    /** Resumes the first holder, asserts all results and returns a summary. */
    public String check(int expectedRounds) throws IOException, InterruptedException {
        long adds = (long) THREADS * expectedRounds;
        assertThat(read(COUNTER_KEY)).as("the counter").isEqualTo(Long.toString(adds));
        assertThat(sums.stream().sorted().toList())
                .as("the sums that the adds returned")
                .isEqualTo(LongStream.rangeClosed(1, adds).boxed().toList());
        assertThat(winners).hasSize(expectedRounds);
        winners.forEach((name, nameWinners) ->
                assertThat(nameWinners).as("the winners of %s", name).containsExactly(read(name)));
        signalHolder("-CONT");
        assertThat(holderProcess.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) && holderProcess.exitValue() == 0)
                .as("the resumed holder was fenced")
                .isTrue();
        assertThat(read(FENCED_KEY)).isEqualTo(SUCCESSOR_VALUE);
        return expectedRounds + " names have one winner each, the counter is " + adds
                + ", and every write with a stale token was refused; " + retries + " calls were repeated";
    }

    @Override
    public void close() {
        executor.shutdownNow();
        if (holderProcess != null) {
            holderProcess.destroyForcibly();
        }
        clients.forEach(GrammeClient::close);
    }
}
