package io.gramme.bench.scale;

import io.gramme.bench.scale.Timelines.Entry;
import io.gramme.testkit.load.Burst;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Compares the throughput of reading the latest 50 items of a random key in Gramme and in Cassandra. */
final class LatestScene {
    private static final int LIMIT = 50;
    private static final int WARM_UP_TURN_SECONDS = 5;

    private final Run run;
    private final Values values;
    private final int keys;
    private final int items;

    /** A compared cluster, with its column in the report. */
    private record Store(String name, Run.Build column, Timelines timelines, List<Long> pids) {}

    private LatestScene(Run run) {
        this.run = run;
        this.values = new Values(run.number("value-bytes"));
        this.keys = run.number("keys");
        this.items = run.number("items");
    }

    static void run(Run run) throws IOException, InterruptedException, ReflectiveOperationException {
        if (run.number("items") < LIMIT) {
            throw new IllegalArgumentException("--items must be at least " + LIMIT + ", not " + run.number("items"));
        }
        NodeUsage.requireDiskSpace(3L * (run.builds.size() + 1) * run.dataBytes() * run.number("items"));
        OtherStore cassandra = OtherStore.startCassandra();
        Timelines timelines = cassandra.connect(Timelines.class, "CassandraTimelines");
        List<Store> stores = new ArrayList<>();
        stores.add(new Store("Cassandra", run.builds.get(run.builds.size() - 1), timelines, cassandra.pids()));
        for (Run.Build build : run.builds) {
            MeasuredCluster cluster = run.cluster(build, 3).start();
            stores.add(new Store("Gramme", build, new GrammeTimelines(cluster), cluster.pids()));
        }
        new LatestScene(run).compare(stores);
    }

    /** @param stores Cassandra, then the distributions of Gramme */
    private void compare(List<Store> stores) throws IOException, InterruptedException {
        stores.forEach(this::fill);
        for (int left = run.number("warm"); left > 0; left -= WARM_UP_TURN_SECONDS) {
            for (Store store : stores) {
                long reads = read(store, Math.min(left, WARM_UP_TURN_SECONDS)).requests();
                System.err.println("warm-up of " + store.name + ": " + reads + " reads");
            }
        }
        for (int round = 0; round < run.number("rounds"); round++) {
            double cassandra = measure(stores.get(0));
            for (Store store : stores.subList(1, stores.size())) {
                run.report.add(store.column, "ratio to Cassandra", measure(store) / cassandra);
            }
        }
    }

    /** Writes in order of time, as an application would, so the items of one key are not adjacent in a log. */
    private void fill(Store store) {
        Burst.fill(
                Math.multiplyExact(keys, items),
                KeyRange.FILL_CONCURRENCY,
                number -> store.timelines.put(Values.key(number % keys), number / keys, values.of(number)));
    }

    private double measure(Store store) throws IOException, InterruptedException {
        List<Long> client = List.of(ProcessHandle.current().pid());
        CpuNanos clientBefore = CpuNanos.of(client);
        CpuNanos nodesBefore = CpuNanos.of(store.pids);
        Phase phase = read(store, run.number("seconds"));
        if (phase.failures() > 0) {
            throw new IllegalStateException("reads from " + store.name + " failed: " + phase.errors());
        }
        long reads = phase.requests();
        double perSecond = reads / Run.secondsSince(phase.startNanos());
        CpuNanos nodes = CpuNanos.of(store.pids).since(nodesBefore);
        report(store, "reads per second", perSecond);
        report(store, "p50, ms", phase.millis(50));
        report(store, "p99, ms", phase.millis(99));
        report(
                store,
                "CPU time of the client per read, us",
                CpuNanos.of(client).since(clientBefore).total() / 1e3 / reads);
        report(store, "CPU time of all nodes per read, us", nodes.total() / 1e3 / reads);
        report(store, "JIT share of the nodes' CPU time, %", nodes.compilerPercent());
        return perSecond;
    }

    private void report(Store store, String row, double value) {
        run.report.add(store.column, store.name + ", " + row, value);
    }

    private Phase read(Store store, int seconds) throws InterruptedException {
        Load.Workload reads = () -> {
            int key = ThreadLocalRandom.current().nextInt(keys);
            return store.timelines.latest(Values.key(key), LIMIT).thenAccept(entries -> verify(key, entries));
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
        long time = items;
        for (Entry entry : entries) {
            if (entry.time() != --time) {
                throw new IllegalStateException("a read did not return the latest items in order");
            }
            values.verify(time * keys + key, entry.value());
        }
    }
}
