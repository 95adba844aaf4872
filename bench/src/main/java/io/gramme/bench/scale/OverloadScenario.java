package io.gramme.bench.scale;

import io.gramme.client.Codec;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.measure.NodeUsage;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Offers three nodes a multiple of their peak rate of puts, and counts those that succeed. It uses several clients,
 * because a single one limits its requests in flight before the nodes have to. They do not retry, which would raise the
 * offered rate.
 */
final class OverloadScenario {
    static final String DEFAULTS = "sizes=1000,1000000 factor=4 clients=8 warm=30 rounds=3 seconds=5";
    private static final int MAX_KEYS = 50_000;
    private static final int MAX_DATA_BYTES = 200_000_000;
    private static final int LARGE_VALUE_BYTES = 100_000;
    private static final int MAX_FIRST_PUT_SECONDS = 10;
    /** Below the limit of the load itself, which would otherwise lower the offered rate. */
    private static final int MAX_PENDING = 16_000;

    private final BenchmarkRun run;
    private final MeasuredCluster cluster;
    private final int valueBytes;
    private final List<Load.Workload> clients;
    private final LongAdder sent = new LongAdder();
    private final LongAdder succeeded = new LongAdder();

    /** Puts and the nodes' CPU seconds, per second. */
    private record Rates(double sent, double succeeded, double nodeCpu) {}

    private OverloadScenario(BenchmarkRun run, MeasuredCluster cluster, int valueBytes) {
        this.run = run;
        this.cluster = cluster;
        this.valueBytes = valueBytes;
        int keys = Math.min(MAX_KEYS, MAX_DATA_BYTES / valueBytes);
        this.clients = Stream.generate(() -> cluster.client(cluster.nodes
                        .clientBuilder()
                        .maxAttempts(1)
                        .maxPending(MAX_PENDING / run.intOption("clients"))))
                .limit(run.intOption("clients"))
                .map(client -> client.bucket(MeasuredCluster.BUCKET, Codec.utf8(), Codec.bytes()))
                .map(bucket -> new KeyRange(bucket.async(), valueBytes + "-", keys, valueBytes).uniformWorkload(0))
                .toList();
    }

    static void run(BenchmarkRun run) throws InterruptedException {
        if (!run.options.text("sizes").matches("[1-9]\\d{0,6}(,[1-9]\\d{0,6})*")) {
            throw new IllegalArgumentException(
                    "--sizes needs numbers of bytes, such as 1000,1000000, not '" + run.options.text("sizes") + "'");
        }
        NodeUsage.requireDiskSpace(20L * MAX_DATA_BYTES);
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 3).start()) {
                for (String size : run.options.list("sizes")) {
                    OverloadScenario scenario = new OverloadScenario(run, cluster, Integer.parseInt(size));
                    int concurrency = scenario.warmUpAndFindBestConcurrency();
                    for (int round = 0; round < run.intOption("rounds"); round++) {
                        scenario.playRound(concurrency);
                    }
                }
            }
        }
    }

    private int warmUpAndFindBestConcurrency() throws InterruptedException {
        List<Integer> candidates = valueBytes < LARGE_VALUE_BYTES ? List.of(64, 256, 1024) : List.of(4, 16, 64);
        int best = candidates.get(0);
        double bestRate = 0;
        measure(Load.closedLoop(best, workload()), run.intOption("warm") / 2.0);
        for (int concurrency : candidates) {
            double rate = measure(Load.closedLoop(concurrency, workload()), run.intOption("warm") / 6.0).succeeded;
            if (rate > bestRate) {
                best = concurrency;
                bestRate = rate;
            }
        }
        // The code that refuses requests needs compiling too.
        measure(overload(bestRate), run.intOption("warm") / 3.0);
        report("puts in flight at the peak", best);
        return best;
    }

    private void playRound(int concurrency) throws InterruptedException {
        Rates best = measure(Load.closedLoop(concurrency, workload()), run.intOption("seconds") / 2.0);
        double peak = best.succeeded;
        report("peak, puts/s", peak);
        long shedBefore = shedRequests();
        Load overload = overload(peak);
        Rates rates = measure(overload, run.intOption("seconds"));
        report("offered / peak", rates.sent / peak);
        report("successful / peak", rates.succeeded / peak);
        // The clients share the machine, and their failing requests take a part of it.
        report("the same, per CPU second of the nodes", rates.succeeded / rates.nodeCpu / (peak / best.nodeCpu));
        report("cores that the nodes used at the peak", best.nodeCpu);
        report("cores that the nodes used under overload", rates.nodeCpu);
        report("errors", overload.phase().describeErrors());
        report("requests that the nodes shed", shedRequests() - shedBefore);
        // Work that is left over would lower the next peak.
        TimeUnit.MILLISECONDS.sleep(250L * run.intOption("seconds"));
    }

    private Load overload(double peak) {
        if (peak == 0) {
            throw new AssertionError("no put of " + valueBytes + " bytes succeeded, even without overload");
        }
        return Load.atRate((int) Math.ceil(run.intOption("factor") * peak), workload());
    }

    private void report(String row, Object value) {
        run.report.add(cluster.build, valueBytes + " bytes: " + row, value);
    }

    private Load.Workload workload() {
        return () -> {
            sent.increment();
            return clients.get(ThreadLocalRandom.current().nextInt(clients.size()))
                    .next()
                    .thenRun(succeeded::increment);
        };
    }

    /** Measures after a lead-in of a quarter of the time, during which the queues fill. */
    private Rates measure(Load load, double seconds) throws InterruptedException {
        try (load) {
            load.start();
            TimeUnit.MILLISECONDS.sleep((long) (250 * seconds));
            long startNanos = System.nanoTime();
            long cpuNanosBefore = cluster.cpuNanos();
            sent.reset();
            succeeded.reset();
            TimeUnit.MILLISECONDS.sleep((long) (1_000 * seconds));
            // On a cold or busy machine, one large put can outlast a brief measurement.
            while (succeeded.sum() == 0 && BenchmarkRun.secondsSince(startNanos) < MAX_FIRST_PUT_SECONDS) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            double elapsedSeconds = BenchmarkRun.secondsSince(startNanos);
            return new Rates(
                    sent.sum() / elapsedSeconds,
                    succeeded.sum() / elapsedSeconds,
                    (cluster.cpuNanos() - cpuNanosBefore) / 1e9 / elapsedSeconds);
        }
    }

    private long shedRequests() {
        return cluster.nodes.nodes().stream()
                .mapToLong(node -> cluster.metric(node, "gramme_shed_total"))
                .sum();
    }
}
