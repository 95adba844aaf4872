package io.gramme.bench.scale;

import io.gramme.bench.scale.IndexedStore.Entry;
import io.gramme.testkit.Await;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * One store's data set and verified workloads in the scenario {@code indexes}. The keys are numbered, and each of four
 * workloads has every fourth key, so that writes never change the result of a find. Not thread-safe.
 */
final class IndexWorkloads {
    static final List<String> FINDS = List.of("finds of 1 row", "finds of 100 rows");
    static final List<String> WRITES = List.of("writes, term unchanged", "writes, term changed");

    // The number of each workload's first key.
    static final int UNIQUE = 0;
    static final int SHARED = 1;
    static final int UNCHANGED = 2;
    static final int CHANGED = 3;
    static final int STRIDE = 4;
    static final int KEYS_PER_SHARED_TERM = 100;

    private static final int JSON_OVERHEAD_BYTES = 37;
    private static final int BATCH_KEYS = 100;
    private static final int BATCHES = 8;
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(30);

    final IndexedStore store;
    final ComparedStore turns;

    private final BenchmarkRun run;
    private final int keys;
    private final ValueGenerator padding;
    private boolean indexed;

    IndexWorkloads(BenchmarkRun run, String name, IndexedStore store, Supplier<List<Long>> pids, int keys) {
        this.run = run;
        this.store = store;
        this.keys = keys;
        this.padding = new ValueGenerator(Math.max(0, run.intOption("value-bytes") - JSON_OVERHEAD_BYTES) * 3 / 4);
        this.turns = new ComparedStore(run, name, new OutcomeCounts(OutcomeCounts::isUnknownInGramme), pids);
        AtomicLong unchanged = new AtomicLong(UNCHANGED);
        AtomicLong changed = new AtomicLong(keys + CHANGED);
        turns.addWorkload(WRITES.get(0), () -> store.put(entry(unchanged.getAndAdd(STRIDE) % keys)));
        turns.addWorkload(WRITES.get(1), () -> store.put(entry(changed.getAndAdd(STRIDE))));
        turns.addWorkload(FINDS.get(0), () -> find(randomKey(UNIQUE), store::find));
        addLargeFinds(FINDS.get(1), store::find);
    }

    /** Adds a workload that finds 100 rows. It has fewer requests in flight, which keeps them far below a turn. */
    void addLargeFinds(String name, Function<String, CompletableFuture<List<Map.Entry<String, byte[]>>>> finder) {
        turns.addWorkload(name, Math.max(1, run.intOption("clients") / 8), () -> find(randomKey(SHARED), finder));
    }

    int randomKey(int first) {
        return first + STRIDE * ThreadLocalRandom.current().nextInt(keys / STRIDE);
    }

    /** Returns a numbered write. The numbers from {@code keys} on overwrite the keys in turn, with new terms. */
    Entry entry(long number) {
        String term = ValueGenerator.key(isShared(number) ? number % sharedTermPeriod() : number);
        String json = "{\"term\":\"" + term + "\",\"text\":\""
                + Base64.getEncoder().encodeToString(padding.of(number)) + "\"}";
        return new Entry(ValueGenerator.key(number % keys), term, json.getBytes(StandardCharsets.UTF_8));
    }

    private boolean isShared(long number) {
        return number < keys && number % STRIDE == SHARED;
    }

    /** The distance between the numbers that share a term, whose values are therefore not adjacent on disk. */
    private int sharedTermPeriod() {
        return keys / KEYS_PER_SHARED_TERM;
    }

    /** Sends the writes from {@code first} to the end of one pass over the keys, in batches. */
    void fill(int first, int stride, Function<List<Entry>, CompletableFuture<?>> load) {
        BulkRunner.fill(
                keys / stride / BATCH_KEYS,
                BATCHES,
                batch -> load.apply(IntStream.range(0, BATCH_KEYS)
                        .mapToObj(i -> entry(first + (long) stride * (batch * BATCH_KEYS + i)))
                        .toList()));
    }

    IndexWorkloads fill() throws InterruptedException {
        fill(0, 1, store::load);
        store.settle();
        return this;
    }

    /** Finds the term of a write, and requires exactly the keys and values that have it. */
    CompletableFuture<?> find(int number, Function<String, CompletableFuture<List<Map.Entry<String, byte[]>>>> finder) {
        String term = entry(number).term();
        return finder.apply(term).thenAccept(rows -> {
            Map<String, Integer> missing = new HashMap<>(Map.of(ValueGenerator.key(number % keys), number));
            for (int i = number % sharedTermPeriod(); isShared(number) && i < keys; i += sharedTermPeriod()) {
                missing.put(ValueGenerator.key(i), i);
            }
            for (Map.Entry<String, byte[]> row : rows) {
                Integer expected = missing.remove(row.getKey());
                if (expected == null
                        || !Arrays.equals(row.getValue(), entry(expected).value())) {
                    throw turns.outcomes.recordWrong("the find of " + term + " has a wrong row " + row.getKey());
                }
            }
            if (!missing.isEmpty()) {
                throw turns.outcomes.recordWrong("the find of " + term + " lacks " + missing.keySet());
            }
        });
    }

    /** Drops the index if it exists, and waits for the store to become idle. */
    void dropIndex() throws InterruptedException {
        if (indexed) {
            store.dropIndex();
            indexed = false;
        }
        turns.awaitQuiet();
    }

    void startBuild() {
        store.createIndex();
        indexed = true;
    }

    /** Builds the index unless it is built, and returns the seconds that this took. */
    double build() {
        long startNanos = System.nanoTime();
        if (!indexed) {
            startBuild();
        }
        Await.until("the index was not built", BUILD_TIMEOUT, 100, () -> store.isIndexBuilt() ? "" : "building");
        return BenchmarkRun.secondsSince(startNanos);
    }

    void warmUp(List<String> workloads) throws InterruptedException {
        turns.warmUp(workloads, BenchmarkRun.deadlineAfter(run.intOption("warm")));
    }

    /** Measures one turn, and returns its successes per second. */
    double rate(String workload) throws IOException, InterruptedException {
        return turns.measure(turns.name + ", " + workload, turns.turn(workload), List.of());
    }

    /** Stops the store's processes (SIGSTOP), so that they use no CPU time during another store's turn. */
    void pause() throws IOException, InterruptedException {
        store.disconnect();
        signal("-STOP");
    }

    void resume() throws IOException, InterruptedException {
        signal("-CONT");
        store.reconnect();
        turns.awaitQuiet();
    }

    private void signal(String signal) throws IOException, InterruptedException {
        for (long pid : turns.pids()) {
            NodeUsage.run("sh", "-c", "kill " + signal + " " + pid);
        }
    }
}
