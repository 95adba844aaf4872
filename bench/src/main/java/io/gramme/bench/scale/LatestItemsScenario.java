package io.gramme.bench.scale;

import io.gramme.bench.scale.Timelines.Entry;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Compares the throughput of reading the latest 50 items of a random key in Gramme and in Cassandra. */
final class LatestItemsScenario {
    private static final int LIMIT = 50;
    private static final int WARM_UP_TRIAL_SECONDS = 5;

    private final BenchmarkRun run;
    private final ValueGenerator values;
    private final int keyCount;
    private final int itemsPerKey;

    /** A compared cluster, with its column in the report. */
    private record Store(String name, BenchmarkRun.Build column, Timelines timelines, List<Long> pids) {}

    private LatestItemsScenario(BenchmarkRun run) {
        this.run = run;
        this.values = new ValueGenerator(run.intOption("value-bytes"));
        this.keyCount = run.intOption("keys");
        this.itemsPerKey = run.intOption("items");
    }

    static void run(BenchmarkRun run) throws IOException, InterruptedException, ReflectiveOperationException {
        if (run.intOption("items") < LIMIT) {
            throw new IllegalArgumentException("--items must be at least " + LIMIT + ", not " + run.intOption("items"));
        }
        NodeUsage.requireDiskSpace(3L * (run.builds.size() + 1) * run.dataBytes() * run.intOption("items"));
        ExternalCluster cassandra = ExternalCluster.startCassandra("periodic", "1g");
        Timelines timelines = cassandra.connect(Timelines.class, "CassandraTimelines");
        List<Store> stores = new ArrayList<>();
        stores.add(new Store("Cassandra", run.builds.get(run.builds.size() - 1), timelines, cassandra.pids()));
        for (BenchmarkRun.Build build : run.builds) {
            MeasuredCluster cluster = run.cluster(build, 3).start();
            stores.add(new Store("Gramme", build, new GrammeTimelines(cluster), cluster.pids()));
        }
        new LatestItemsScenario(run).compare(stores);
    }

    /** @param stores Cassandra, then the distributions of Gramme */
    private void compare(List<Store> stores) throws IOException, InterruptedException {
        stores.forEach(this::fill);
        for (int remainingSeconds = run.intOption("warm");
                remainingSeconds > 0;
                remainingSeconds -= WARM_UP_TRIAL_SECONDS) {
            for (Store store : stores) {
                long reads = read(store, Math.min(remainingSeconds, WARM_UP_TRIAL_SECONDS))
                        .requestCount();
                System.err.println("warm-up of " + store.name + ": " + reads + " reads");
            }
        }
        for (int round = 0; round < run.intOption("rounds"); round++) {
            double cassandraRate = measure(stores.get(0));
            for (Store store : stores.subList(1, stores.size())) {
                run.report.add(store.column, "ratio to Cassandra", measure(store) / cassandraRate);
            }
        }
    }

    /** Writes in order of time, as an application would, so the items of one key are not adjacent in a log. */
    private void fill(Store store) {
        BulkRunner.fill(
                Math.multiplyExact(keyCount, itemsPerKey),
                KeyRange.FILL_CONCURRENCY,
                number -> store.timelines.put(
                        ValueGenerator.key(number % keyCount), number / keyCount, values.of(number)));
    }

    private double measure(Store store) throws IOException, InterruptedException {
        List<Long> clientPids = List.of(ProcessHandle.current().pid());
        CpuNanos clientCpuBefore = CpuNanos.of(clientPids);
        CpuNanos nodeCpuBefore = CpuNanos.of(store.pids);
        PhaseStats phase = read(store, run.intOption("seconds"));
        if (phase.failures() > 0) {
            throw new IllegalStateException("reads from " + store.name + " failed: " + phase.describeErrors());
        }
        long reads = phase.requestCount();
        double perSecond = reads / BenchmarkRun.secondsSince(phase.startNanos());
        CpuNanos nodeCpu = CpuNanos.of(store.pids).minus(nodeCpuBefore);
        report(store, "reads per second", perSecond);
        report(store, "p50, ms", phase.percentileMillis(50));
        report(store, "p99, ms", phase.percentileMillis(99));
        report(
                store,
                "CPU time of the client per read, us",
                CpuNanos.of(clientPids).minus(clientCpuBefore).total() / 1e3 / reads);
        report(store, "CPU time of all nodes per read, us", nodeCpu.total() / 1e3 / reads);
        report(store, "JIT share of the nodes' CPU time, %", nodeCpu.jitPercent());
        return perSecond;
    }

    private void report(Store store, String row, double value) {
        run.report.add(store.column, store.name + ", " + row, value);
    }

    private PhaseStats read(Store store, int seconds) throws InterruptedException {
        Load.Workload reads = () -> {
            int key = ThreadLocalRandom.current().nextInt(keyCount);
            return store.timelines.latest(ValueGenerator.key(key), LIMIT).thenAccept(entries -> verify(key, entries));
        };
        try (Load load = Load.closedLoop(KeyRange.CONCURRENCY, reads).start()) {
            TimeUnit.SECONDS.sleep(seconds);
            return load.phase();
        }
    }

    private void verify(int key, List<Entry> entries) {
        if (entries.size() != LIMIT) {
            throw new IllegalStateException("a read returned " + entries.size() + " items");
        }
        long time = itemsPerKey;
        for (Entry entry : entries) {
            if (entry.time() != --time) {
                throw new IllegalStateException("a read did not return the latest items in order");
            }
            values.verify(time * keyCount + key, entry.value());
        }
    }
}
