package io.gramme.bench.scale;

import static io.gramme.bench.scale.IndexWorkloads.FINDS;
import static io.gramme.bench.scale.IndexWorkloads.STRIDE;
import static io.gramme.bench.scale.IndexWorkloads.WRITES;

import io.gramme.bench.scale.IndexedStore.Entry;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Measures secondary indexes against Cassandra's SAI, and against Gramme without them. One store runs at a time. */
final class IndexesScenario {
    /** In the order in which they run. */
    private static final List<String> SCENES =
            List.of("unindexed", "latency", "build", "finds", "writes", "overhead", "hand-made", "growth", "replay");

    static final String DEFAULTS = "scenes=" + String.join(",", SCENES)
            + " clients=64 keys=1000000 few=10000 replay-keys=80000 value-bytes=1000 warm=60 rounds=4 millis=3000"
            + " unindexed-rounds=10 builds=2 build-millis=10000 rate=";

    private static final String GETS = "gets";
    private static final String MIXED = "50 % reads";
    private static final String HAND_MADE = "hand-made finds of 100 rows";

    private final BenchmarkRun run;
    private final List<String> scenes;
    private final BenchmarkRun.Build build;
    private final TargetTable targets = new TargetTable();
    private final GrammeIndexedStore bucket;
    private final IndexWorkloads gramme;
    private IndexWorkloads running;

    /** Takes one figure from the store that is running. */
    private interface Figure {
        double of(IndexWorkloads side) throws IOException, InterruptedException;
    }

    private IndexesScenario(BenchmarkRun run, List<String> scenes) {
        this.run = run;
        this.scenes = scenes;
        this.build = run.builds.get(run.builds.size() - 1);
        this.bucket = startCluster(build, 3);
        this.gramme = workloads("Gramme", bucket, "keys");
        this.running = gramme;
    }

    static void run(BenchmarkRun run) throws Exception {
        List<String> scenes = run.names("scenes", SCENES);
        ComparedStore.checkLoadOptions(run);
        int multiple = STRIDE * IndexWorkloads.KEYS_PER_SHARED_TERM;
        for (String option : List.of("keys", "few", "replay-keys")) {
            if (run.intOption(option) % multiple != 0) {
                throw new IllegalArgumentException(
                        "--" + option + " must be a multiple of " + multiple + ", not " + run.intOption(option));
            }
        }
        if (scenes.contains("unindexed") && run.builds.size() == 1) {
            throw new IllegalArgumentException(
                    "the scene unindexed needs --beside DIR, a distribution without indexes; pass it, or name the"
                            + " other scenes: " + String.join(" ", SCENES.subList(1, SCENES.size())));
        }
        NodeUsage.requireDiskSpace(20 * run.dataBytes());
        new IndexesScenario(run, scenes).runScenes();
    }

    private void runScenes() throws Exception {
        if (!scenes.equals(List.of("replay"))) {
            gramme.fill();
        }
        addPlainWorkloads(gramme, bucket);
        if (scenes.contains("unindexed")) {
            compareUnindexed();
        }
        if (scenes.contains("latency")) {
            compareLatency();
        }
        if (Stream.of("build", "finds", "writes").anyMatch(scenes::contains)) {
            compareWithCassandra();
        }
        if (scenes.contains("overhead")) {
            compareOverhead();
        }
        if (scenes.contains("hand-made")) {
            compareWithCollections();
        }
        if (scenes.contains("growth")) {
            compareWithFewKeys();
        }
        bucket.cluster.close();
        if (scenes.contains("replay")) {
            compareReplay();
        }
        System.out.println(targets.table());
    }

    private GrammeIndexedStore startCluster(BenchmarkRun.Build distribution, int nodes) {
        return new GrammeIndexedStore(run.cluster(distribution, nodes).start(), "users");
    }

    private IndexWorkloads workloads(String name, GrammeIndexedStore store, String keysOption) {
        return new IndexWorkloads(run, name, store, store.cluster::pids, run.intOption(keysOption));
    }

    private void addPlainWorkloads(IndexWorkloads side, GrammeIndexedStore store) {
        Load.Workload gets = () -> {
            Entry entry = side.entry(side.randomKey(ThreadLocalRandom.current().nextInt(STRIDE)));
            return store.get(entry.key()).thenAccept(value -> {
                if (!Arrays.equals(value, entry.value())) {
                    throw side.turns.outcomes.recordWrong("the value of " + entry.key() + " is wrong");
                }
            });
        };
        Load.Workload puts = () -> store.put(side.entry(side.randomKey(IndexWorkloads.UNCHANGED)));
        side.turns.addWorkload(GETS, gets);
        side.turns.addWorkload(MIXED, () -> (ThreadLocalRandom.current().nextBoolean() ? gets : puts).next());
    }

    /** Pauses the running store and resumes this one, unless they are the same. */
    private IndexWorkloads switchTo(IndexWorkloads side) throws IOException, InterruptedException {
        if (!side.equals(running)) {
            running.pause();
            side.resume();
            running = side;
        }
        return side;
    }

    /** Kills a baseline's nodes, and returns to the main cluster. */
    private void shutDown(IndexWorkloads baseline, Runnable close) throws IOException, InterruptedException {
        switchTo(baseline);
        close.run();
        gramme.resume();
        running = gramme;
    }

    private void compare(String row, String target, String roundsOption, IndexWorkloads baseline, Figure figure)
            throws IOException, InterruptedException {
        targets.compare(
                row,
                target,
                run.intOption(roundsOption),
                () -> figure.of(switchTo(gramme)),
                () -> figure.of(switchTo(baseline)));
    }

    private void compareUnindexed() throws IOException, InterruptedException {
        // With an index on another bucket, the write path cannot skip the lookup of the bucket's indexes.
        GrammeIndexedStore otherBucket = new GrammeIndexedStore(bucket.cluster, "other");
        otherBucket.createIndex();
        otherBucket.disconnect();
        gramme.warmUp(List.of(MIXED));
        gramme.pause();
        GrammeIndexedStore store = startCluster(run.builds.get(0), 3);
        IndexWorkloads earlier = workloads("beside", store, "keys").fill();
        running = earlier;
        addPlainWorkloads(earlier, store);
        earlier.warmUp(List.of(MIXED));
        String row = "unindexed: op/s at 50 % reads, against the other distribution";
        compare(row, ">= 0.98", "unindexed-rounds", earlier, side -> side.rate(MIXED));
        shutDown(earlier, store.cluster::close);
    }

    private void compareLatency() throws IOException, InterruptedException {
        if (!scenes.contains("unindexed")) {
            gramme.warmUp(List.of(GETS));
        }
        int rate = 1 + (int) (gramme.rate(GETS) / 2);
        p99Millis(1 + rate / 4, true); // warms up the code of a build
        targets.compare(
                "latency: p99 of gets in ms at half load during a build, against without",
                "<= 1.5",
                run.intOption("builds"),
                () -> p99Millis(rate, true),
                () -> p99Millis(rate, false));
    }

    /** Runs a turn of {@code --build-millis}, which ends early if the build does. */
    private double p99Millis(int rate, boolean builds) throws InterruptedException {
        gramme.dropIndex();
        try (Load leadIn = Load.atRate(rate, gramme.turns.workload(GETS))) {
            // A node that was idle would begin the build at full speed.
            leadIn.start();
            TimeUnit.SECONDS.sleep(1);
        }
        long endNanos = BenchmarkRun.deadlineAfter(run.intOption("build-millis") / 1e3);
        Load load = Load.atRate(rate, gramme.turns.workload(GETS));
        try (load) {
            load.start();
            if (builds) {
                gramme.startBuild();
            }
            do {
                TimeUnit.MILLISECONDS.sleep(250);
            } while (System.nanoTime() - endNanos < 0 && !(builds && bucket.isIndexBuilt()));
        }
        gramme.turns.outcomes.requireNoWrongResult("Gramme");
        run.report.addToTotal(
                "other failures", "Gramme, gets at half load", load.phase().failures());
        System.err.println("errors at half load: " + load.phase().describeErrors());
        return load.phase().percentileMillis(99);
    }

    private void compareWithCassandra() throws IOException, InterruptedException, ReflectiveOperationException {
        gramme.pause();
        // The build of an index on a million rows exhausts a heap of 1 GiB.
        ExternalCluster nodes = ExternalCluster.startCassandra("batch", "3g");
        IndexedStore table = nodes.connect(IndexedStore.class, "CassandraIndexedStore");
        IndexWorkloads cassandra = new IndexWorkloads(run, "Cassandra", table, nodes::pids, run.intOption("keys"));
        running = cassandra.fill();
        if (scenes.contains("build")) {
            compare("build: seconds, against SAI", "<= 2", "builds", cassandra, side -> {
                side.dropIndex();
                return side.build();
            });
        }
        if (scenes.contains("finds")) {
            compareRates(FINDS, ">= 0.5", cassandra);
        }
        if (scenes.contains("writes")) {
            compareRates(WRITES, ">= 2", cassandra);
        }
        shutDown(cassandra, nodes::close);
    }

    private void compareRates(List<String> workloads, String target, IndexWorkloads cassandra)
            throws IOException, InterruptedException {
        for (IndexWorkloads side : List.of(gramme, cassandra)) {
            switchTo(side).build();
            side.warmUp(workloads);
        }
        for (String workload : workloads) {
            compare(workload + ": per second, against SAI", target, "rounds", cassandra, side -> side.rate(workload));
        }
    }

    /** The baseline is a bucket without an index on the same cluster, which has only the keys that it overwrites. */
    private void compareOverhead() throws IOException, InterruptedException {
        gramme.build();
        GrammeIndexedStore store = new GrammeIndexedStore(bucket.cluster, "plain");
        IndexWorkloads plain = workloads("Gramme without an index", store, "keys");
        plain.fill(IndexWorkloads.CHANGED, STRIDE, store::load);
        if (!scenes.contains("writes")) {
            gramme.warmUp(WRITES);
        }
        plain.turns.warmUp(WRITES.subList(1, 2), System.nanoTime());
        for (String workload : WRITES) {
            targets.compare(
                    workload + ": per second, against no index",
                    workload.equals(WRITES.get(0)) ? ">= 0.85" : ">= 0.7",
                    run.intOption("rounds"),
                    () -> gramme.rate(workload),
                    () -> plain.rate(WRITES.get(1)));
        }
        store.disconnect();
    }

    private void compareWithCollections() throws IOException, InterruptedException {
        gramme.build();
        gramme.fill(IndexWorkloads.SHARED, STRIDE, bucket::loadCollections);
        gramme.addLargeFinds(HAND_MADE, bucket::findInCollection);
        gramme.warmUp(scenes.contains("finds") ? List.of(HAND_MADE) : List.of(HAND_MADE, FINDS.get(1)));
        targets.compare(
                "hand-made: finds of 100 rows per second, against a collection and a batch",
                ">= 0.8",
                run.intOption("rounds"),
                () -> gramme.rate(FINDS.get(1)),
                () -> gramme.rate(HAND_MADE));
    }

    /** The few keys have their own cluster, because all buckets of a node share its sorted runs. */
    private void compareWithFewKeys() throws IOException, InterruptedException {
        gramme.build();
        if (!scenes.contains("finds")) {
            gramme.warmUp(FINDS);
        }
        gramme.pause();
        GrammeIndexedStore store = startCluster(build, 3);
        IndexWorkloads few = workloads("few keys", store, "few").fill();
        running = few;
        few.build();
        few.warmUp(FINDS);
        String row = "growth: p50 in ms of a find of 1 row, against among few keys";
        compare(row, "<= 2", "rounds", few, side -> side.turns.sequentialMedianMillis(FINDS.get(0)));
        shutDown(few, store.cluster::close);
    }

    private void compareReplay() throws IOException, InterruptedException {
        String row = "replay: seconds that the log adds to a start after a crash, against no index";
        targets.compare(row, "<= 2", run.intOption("rounds"), crashedNode(true), crashedNode(false));
    }

    /** Writes every key twice to a single node and kills it. Recovery flushes nothing, so each start replays all. */
    private TargetTable.Measurement crashedNode(boolean indexed) throws InterruptedException {
        GrammeIndexedStore store = startCluster(build, 1);
        IndexWorkloads node = workloads(indexed ? "with an index" : "without an index", store, "replay-keys");
        if (indexed) {
            node.build();
        }
        double emptySeconds = Math.min(restartSeconds(store), restartSeconds(store));
        int keys = run.intOption("replay-keys");
        node.fill().fill(keys, 1, store::load);
        store.cluster.nodes.killAll();
        return () -> {
            double seconds = restartSeconds(store);
            run.report.add("start after a crash, s", node.turns.name, seconds);
            if (indexed) {
                node.find(2 * keys - 1, store::find).join();
            }
            store.cluster.nodes.killAll();
            return seconds - emptySeconds;
        };
    }

    private static double restartSeconds(GrammeIndexedStore store) {
        store.disconnect();
        store.cluster.nodes.killAll();
        long startNanos = System.nanoTime();
        store.cluster.nodes.startAll();
        store.reconnect();
        return BenchmarkRun.secondsSince(startNanos);
    }
}
