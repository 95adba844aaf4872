package io.gramme.bench.scale;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Measures how fairly and how quickly one lock passes among workers, in Gramme and in etcd. */
final class LocksScenario {
    static final String DEFAULTS =
            "against=etcd workers=3,20 work-millis=5 warm=60 rounds=5 millis=5000 writes=300 tools=";

    private static final byte[] VALUE = new ValueGenerator(100).of(0);

    private final BenchmarkRun run;
    private final List<Integer> workerCounts;

    private record Store(String name, Registers<?> registers) {}

    private LocksScenario(BenchmarkRun run) {
        this.run = run;
        this.workerCounts = Stream.of(run.options.text("workers").split(",", -1))
                .map(LocksScenario::parseWorkers)
                .toList();
        if (run.intOption("writes") < 1) {
            throw new IllegalArgumentException("--writes must be at least 1");
        }
    }

    private static int parseWorkers(String text) {
        if (!text.matches("\\d{1,3}") || Integer.parseInt(text) < 2) {
            throw new IllegalArgumentException(
                    "--workers takes numbers from 2 to 999, such as 3,20, not '" + text + "'");
        }
        return Integer.parseInt(text);
    }

    static void run(BenchmarkRun run) throws Exception {
        LocksScenario scenario = new LocksScenario(run);
        String tools = run.options.text("tools");
        boolean againstEtcd = !run.namesOrNone("against", List.of("etcd")).isEmpty();
        if (againstEtcd) {
            System.out.println(ExternalCluster.etcdVersion(tools));
        }
        try (MeasuredCluster cluster = run.cluster(run.builds.get(0), 3)) {
            cluster.start().nodes.enableStrongKeys();
            Store gramme = new Store("Gramme", new GrammeRegisters(cluster.longTimeoutClient()));
            scenario.warmUp(gramme, run.intOption("warm"));
            if (!againstEtcd) {
                scenario.measure(List.of(gramme));
                return;
            }
            try (ExternalCluster members = ExternalCluster.startEtcd(tools);
                    Registers<?> registers = members.connect(Registers.class, "EtcdRegisters")) {
                Store etcd = new Store("etcd", registers);
                // Only its client has a JIT compiler.
                scenario.warmUp(etcd, run.intOption("warm") / 4.0);
                scenario.measure(List.of(gramme, etcd));
            }
        }
    }

    private void warmUp(Store store, double seconds) throws Exception {
        long endNanos = BenchmarkRun.deadlineAfter(seconds);
        do {
            medianWriteMillis(store);
            LockTurns.run(store.registers, workerCounts.get(0), 0, 500);
        } while (System.nanoTime() - endNanos < 0);
    }

    private void measure(List<Store> stores) throws Exception {
        for (int round = 0; round < run.intOption("rounds"); round++) {
            for (int workers : workerCounts) {
                for (Store store : stores) {
                    measure(store, workers);
                }
            }
        }
    }

    private void measure(Store store, int workers) throws Exception {
        double writeMillis = medianWriteMillis(store);
        LockTurns turns =
                LockTurns.run(store.registers, workers, run.intOption("work-millis"), run.intOption("millis"));
        int[] counts = turns.turnsByWorker();
        double fairShare = Arrays.stream(counts).average().orElseThrow();
        double handOverMillis = median(turns.handOverMillis());
        String row = workers + " workers, " + store.name;
        System.out.println(row + ": turns of each worker: " + Arrays.toString(counts));
        run.report.add("turns", row, Arrays.stream(counts).sum());
        run.report.add(
                "least share, % of fair", row, 100 * Arrays.stream(counts).min().orElseThrow() / fairShare);
        run.report.add(
                "greatest share, % of fair",
                row, 100 * Arrays.stream(counts).max().orElseThrow() / fairShare);
        run.report.add("hand-over, ms", row, handOverMillis);
        run.report.add("strong write, ms", row, writeMillis);
        run.report.add("hand-over, writes", row, handOverMillis / writeMillis);
    }

    /** Overwrites one key, one request at a time, with the same pauses as between the writes of a lock. */
    private double medianWriteMillis(Store store) throws InterruptedException {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < run.intOption("writes"); i++) {
            Thread.sleep(run.intOption("work-millis"));
            long startNanos = System.nanoTime();
            store.registers.put("written", VALUE).join();
            millis.add((System.nanoTime() - startNanos) / 1e6);
        }
        return median(millis);
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().skip(values.size() / 2).findFirst().orElse(Double.NaN);
    }
}
