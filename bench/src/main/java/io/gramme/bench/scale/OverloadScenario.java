package io.gramme.bench.scale;

import io.gramme.testkit.load.Load;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Offers three nodes a multiple of their capacity and counts the requests that succeed. It uses several clients,
 * because a single one limits its requests in flight before the nodes have to.
 */
final class OverloadScenario {
    private final BenchmarkRun run;
    private final MeasuredCluster cluster;
    private final List<Load.Workload> clients;
    private final LongAdder sent = new LongAdder();
    private final LongAdder succeeded = new LongAdder();

    private record Rates(double sent, double succeeded) {}

    private OverloadScenario(BenchmarkRun run, MeasuredCluster cluster) {
        this.run = run;
        this.cluster = cluster;
        cluster.fill("key", run.intOption("keys"));
        this.clients = Stream.generate(
                        () -> cluster.keys("key", run.intOption("keys")).uniformWorkload(50))
                .limit(run.intOption("clients"))
                .toList();
    }

    static void run(BenchmarkRun run) throws IOException, InterruptedException {
        if (run.intOption("clients") < 1 || run.intOption("factor") < 1) {
            throw new IllegalArgumentException("--clients and --factor must be at least 1");
        }
        NodeUsage.requireDiskSpace(4 * run.dataBytes());
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 3).start()) {
                OverloadScenario scenario = new OverloadScenario(run, cluster);
                scenario.measure(scenario.fullSpeed(), run.intOption("warm"));
                for (int round = 0; round < run.intOption("rounds"); round++) {
                    scenario.playRound();
                }
            }
        }
    }

    private void playRound() throws InterruptedException {
        double capacity = measure(fullSpeed(), run.intOption("seconds")).succeeded;
        run.report.add(cluster.build, "capacity, op/s", capacity);
        long shedBefore = shedRequests();
        Load overload = Load.atRate((int) Math.ceil(run.intOption("factor") * capacity), workload());
        Rates rates = measure(overload, run.intOption("seconds"));
        run.report.add(cluster.build, "sent / capacity", rates.sent / capacity);
        run.report.add(cluster.build, "successful / capacity", rates.succeeded / capacity);
        run.report.add(cluster.build, "requests that the nodes shed", shedRequests() - shedBefore);
        run.report.add(cluster.build, "errors", overload.phase().describeErrors());
        cluster.awaitIdle();
    }

    private Load fullSpeed() {
        return Load.closedLoop(KeyRange.CONCURRENCY * clients.size(), workload());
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
    private Rates measure(Load load, int seconds) throws InterruptedException {
        try (load) {
            load.start();
            TimeUnit.MILLISECONDS.sleep(250L * seconds);
            long startNanos = System.nanoTime();
            sent.reset();
            succeeded.reset();
            TimeUnit.SECONDS.sleep(seconds);
            double elapsedSeconds = BenchmarkRun.secondsSince(startNanos);
            return new Rates(sent.sum() / elapsedSeconds, succeeded.sum() / elapsedSeconds);
        }
    }

    private long shedRequests() {
        return cluster.nodes.nodes().stream()
                .mapToLong(node -> cluster.metric(node, "gramme_shed_total"))
                .sum();
    }
}
