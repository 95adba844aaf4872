package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.AsyncBucket;
import io.gramme.client.AsyncStrongBucket;
import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.ChangeOptions;
import io.gramme.client.ChangePage;
import io.gramme.client.Changes;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.From;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** The scenes of the scenario {@code backup} that share one warm cluster and agent. Not thread-safe. */
final class BackupCluster {
    private static final String STRONG_BUCKET = "strong";
    private static final String MIXED = "mixed";
    private static final double COMMIT_SECONDS = 10;
    private static final int SAMPLE_MILLIS = 50;
    private static final int MAX_TAKEOVER_SECONDS = 600;

    /** The size and number of the batches that a restore has in flight. */
    private static final int BATCH_KEYS = 200;

    private static final int BATCHES = 8;

    private final BenchmarkRun run;
    private final MeasuredCluster cluster;
    private final BackupAgent agent;
    private final TargetTable targets;
    private final ComparedStore store;
    private final GrammeClient client;
    private final AsyncBucket<String, byte[]> bucket;
    private final ValueGenerator values;
    private final int keys;
    private final AtomicLong writes = new AtomicLong();
    private int newBuckets;

    /** Writes the keys. */
    BackupCluster(BenchmarkRun run, MeasuredCluster cluster, BackupAgent agent, TargetTable targets) {
        this.run = run;
        this.cluster = cluster;
        this.agent = agent;
        this.targets = targets;
        this.keys = run.intOption("keys");
        this.values = new ValueGenerator(run.intOption("value-bytes"));
        this.client = cluster.longTimeoutClient();
        this.bucket = client.bucket(MeasuredCluster.BUCKET, Codec.utf8(), Codec.bytes())
                .async();
        this.store = new ComparedStore(
                run,
                "Gramme",
                new OutcomeCounts(OutcomeCounts::isUnknownInGramme),
                () -> Stream.concat(cluster.pids().stream(), Stream.of(agent.pid()))
                        .toList());
        cluster.nodes.enableStrongKeys();
        AsyncStrongBucket<String, byte[]> strong =
                client.strongBucket(STRONG_BUCKET, Codec.utf8(), Codec.bytes()).async();
        int strongKeys = run.intOption("strong-keys");
        AtomicLong strongWrites = new AtomicLong();
        store.addWorkload("puts", () -> request(0));
        store.addWorkload("reads", () -> request(95));
        store.addWorkload(MIXED, () -> request(50));
        store.addWorkload("strong", () -> {
            long number = strongWrites.getAndIncrement();
            return strong.put(ValueGenerator.key(number % strongKeys), values.of(number));
        });
        BulkRunner.fill(keys, KeyRange.FILL_CONCURRENCY, this::put);
        BulkRunner.fill(strongKeys, KeyRange.CONCURRENCY, key -> strong.put(ValueGenerator.key(key), values.of(key)));
        writes.set(keys);
    }

    private CompletableFuture<?> put(long number) {
        return bucket.put(ValueGenerator.key(number % keys), values.of(number), Context.none());
    }

    /** Reads a random key, or overwrites the keys in turn, which leaves the feed nothing to coalesce. */
    private CompletableFuture<?> request(int readPercent) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return random.nextInt(100) < readPercent
                ? bucket.get(ValueGenerator.key(random.nextInt(keys)))
                        .thenApply(found -> found.orElseThrow(() -> store.outcomes.recordWrong("a key is missing")))
                : put(writes.getAndIncrement());
    }

    void warmUp() throws IOException, InterruptedException {
        agent.beginCopy().awaitSeconds();
        store.warmUp(BackupScenario.WORKLOADS, BenchmarkRun.deadlineAfter(run.intOption("warm")));
        agent.awaitCaughtUp();
    }

    /** Runs all workloads on one side before it switches, because the agent must catch up after each switch. */
    void compareThroughput(List<String> workloads) throws IOException, InterruptedException {
        for (int round = 0; round < run.intOption("rounds") && !workloads.isEmpty(); round++) {
            double[][] rates = new double[2][workloads.size()];
            for (int side : List.of(round % 2, 1 - round % 2)) {
                if (side == 0) {
                    agent.switchOn();
                } else {
                    agent.switchOff();
                }
                for (int i = 0; i < workloads.size(); i++) {
                    String row = workloads.get(i) + (side == 0 ? ", with backups" : ", without");
                    rates[side][i] = store.measure(row, store.turn(workloads.get(i)), List.of());
                }
            }
            for (int i = 0; i < workloads.size(); i++) {
                targets.add(throughputRow(workloads.get(i)), rates[0][i], rates[1][i]);
            }
        }
        for (String workload : workloads) {
            targets.print(
                    throughputRow(workload),
                    workload.equals("puts") ? ">= 0.70" : workload.equals("reads") ? ">= 0.90" : ">= 0.60");
        }
    }

    private static String throughputRow(String workload) {
        return workload + ": successes/s with backups, against without";
    }

    void compareCopyRate() throws IOException, InterruptedException {
        agent.switchOff();
        readInitialCopy();
        int allKeys = keys + run.intOption("strong-keys");
        targets.compare(
                "copy: keys/s, against a consumer's initial copy",
                ">= 0.7",
                run.intOption("rounds"),
                () -> allKeys / agent.beginCopy().awaitSeconds(),
                () -> {
                    awaitIdleWithoutBackups();
                    return readInitialCopy();
                });
    }

    private void awaitIdleWithoutBackups() throws InterruptedException {
        agent.switchOff();
        store.awaitQuiet();
    }

    /** Returns the keys per second. */
    private double readInitialCopy() {
        long startNanos = System.nanoTime();
        long events = 0;
        try (Changes<String, byte[]> feed = client.bucket(MeasuredCluster.BUCKET, Codec.utf8(), Codec.bytes())
                .changes(From.start(), ChangeOptions.defaults().withFollow(false))) {
            for (ChangePage<String, byte[]> page : feed) {
                events += page.changes().size();
            }
        }
        if (events < keys) {
            throw new AssertionError("the initial copy has " + events + " of " + keys + " keys");
        }
        return keys / BenchmarkRun.secondsSince(startNanos);
    }

    void compareSize() throws IOException, InterruptedException {
        long storedBytes = BackupAgent.filesIn(agent.copyOnce()).stream()
                .filter(Files::isRegularFile)
                .mapToLong(file -> file.toFile().length())
                .sum();
        Path gzipped = agent.cli.directory().resolve("export.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(gzipped))) {
            for (String name : List.of(MeasuredCluster.BUCKET, STRONG_BUCKET)) {
                Files.copy(agent.cli.run("export", name).stdout(), out);
            }
        }
        targets.compare(
                "size: MB of one copy, against a gzipped export",
                "<= 1.2",
                1,
                () -> storedBytes / BenchmarkRun.MB,
                () -> Files.size(gzipped) / BenchmarkRun.MB);
    }

    /** Returns half of a workload's throughput without backups. */
    private int halfLoad(String workload) throws IOException, InterruptedException {
        awaitIdleWithoutBackups();
        return (int) Math.ceil(store.measure(workload + ", capacity", store.turn(workload), List.of()) / 2);
    }

    void compareLatency() throws IOException, InterruptedException {
        int rate = halfLoad(MIXED);
        targets.compare(
                "latency: p99 in ms at half load during a copy, against without",
                "<= 1.5",
                run.intOption("rounds"),
                () -> p99Millis(rate, agent.beginCopy()::hasEnded),
                () -> {
                    awaitIdleWithoutBackups();
                    return p99Millis(rate, () -> false);
                });
    }

    /** Runs a turn of {@code --millis}, or until a condition ends it early. */
    private double p99Millis(int rate, BooleanSupplier isOver) throws InterruptedException {
        Load load = Load.atRate(rate, () -> request(50));
        long endNanos = BenchmarkRun.deadlineAfter(run.intOption("millis") / 1e3);
        try (load) {
            load.start();
            do {
                TimeUnit.MILLISECONDS.sleep(SAMPLE_MILLIS);
            } while (System.nanoTime() - endNanos < 0 && !isOver.getAsBoolean());
        }
        PhaseStats phase = load.phase();
        run.report.addToTotal("other failures", "mixed, at half load", phase.failures());
        return phase.percentileMillis(99);
    }

    void sampleAge() throws IOException, InterruptedException {
        int rate = halfLoad("puts");
        agent.switchOn();
        sampleAge("at half load", Load.atRate(rate, () -> request(0)));
        sampleAge("at full speed", Load.closedLoop(run.intOption("clients"), () -> request(0)));
    }

    private void sampleAge(String name, Load load) throws InterruptedException {
        String row = "age: p99 in s " + name + ", against the commit interval";
        long endNanos = BenchmarkRun.deadlineAfter(run.intOption("age-seconds"));
        try (load) {
            load.start();
            targets.add(row, p99AgeUntil(status -> System.nanoTime() - endNanos > 0), COMMIT_SECONDS);
        }
        run.report.add("successes/s", "puts, while sampling the age " + name, successesPerSecond(load.phase()));
        targets.print(row, "<= 2");
    }

    private static double successesPerSecond(PhaseStats phase) {
        return (phase.requestCount() - phase.failures()) / BenchmarkRun.secondsSince(phase.startNanos());
    }

    void sampleTakeovers() throws IOException, InterruptedException {
        String row = "takeover: p99 of the age in s at half load, against the commit interval";
        int rate = halfLoad("puts");
        agent.switchOn();
        for (int i = 0; i < run.intOption("takeovers"); i++) {
            Runnable kill = agent.startSuccessor();
            long endNanos = BenchmarkRun.deadlineAfter(MAX_TAKEOVER_SECONDS);
            Load load = Load.atRate(rate, () -> request(0));
            try (load) {
                load.start();
                kill.run();
                long killMillis = agent.status().path("time").asLong();
                double age = p99AgeUntil(status -> System.nanoTime() - endNanos > 0
                        || (status.path("complete").asLong() > killMillis && ageSeconds(status) < COMMIT_SECONDS));
                targets.add(row, age, COMMIT_SECONDS);
            }
        }
        targets.print(row, "<= 6");
    }

    private double p99AgeUntil(Predicate<JsonNode> isOver) throws InterruptedException {
        List<Double> ages = new ArrayList<>();
        JsonNode status;
        do {
            TimeUnit.MILLISECONDS.sleep(SAMPLE_MILLIS);
            status = agent.status();
            ages.add(ageSeconds(status));
        } while (!isOver.test(status));
        ages.sort(null);
        return ages.get((int) Math.ceil(0.99 * ages.size()) - 1);
    }

    /** The age of the last committed completeness time. */
    private static double ageSeconds(JsonNode status) {
        return (status.path("time").asLong() - status.path("complete").asLong()) / 1e3;
    }

    void compareRestoreRate() throws IOException, InterruptedException {
        Path backup = agent.copyOnce();
        putInBatches(newBucket(), keys / 2);
        targets.compare(
                "restore: keys/s, against the SDK's batch puts",
                ">= 0.7",
                run.intOption("rounds"),
                () -> {
                    String target = newBucket();
                    long startNanos = System.nanoTime();
                    BackupAgent.restore(agent.cli, backup, target, keys);
                    return keys / BenchmarkRun.secondsSince(startNanos);
                },
                () -> putInBatches(newBucket(), keys));
    }

    private String newBucket() throws InterruptedException {
        String name = "new-" + ++newBuckets;
        cluster.createBucket(name, "lww");
        store.awaitQuiet();
        return name;
    }

    /** Returns the keys per second. */
    private double putInBatches(String name, int count) {
        Bucket<String, byte[]> target = client.bucket(name, Codec.utf8(), Codec.bytes());
        long startNanos = System.nanoTime();
        BulkRunner.fill((count + BATCH_KEYS - 1) / BATCH_KEYS, BATCHES, number -> {
            Batch batch = client.batch();
            List<CompletableFuture<?>> results = new ArrayList<>();
            for (int key = number * BATCH_KEYS; key < Math.min(count, (number + 1) * BATCH_KEYS); key++) {
                results.add(batch.put(target, ValueGenerator.key(key), values.of(key), Context.none()));
            }
            results.add(batch.send());
            return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
        });
        return count / BenchmarkRun.secondsSince(startNanos);
    }
}
