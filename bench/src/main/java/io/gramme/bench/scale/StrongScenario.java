package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares strong keys with Gramme's plain puts and with etcd. Gramme's cluster runs throughout. etcd runs only during
 * its own comparison, in which the two alternate.
 */
final class StrongScenario {
    private static final List<String> BASELINES = List.of("plain", "etcd");
    private static final List<String> WORKLOADS = List.of("read", "create", "cas", "put", "add", "lock", "kill");
    private static final List<String> AGAINST_ETCD = List.of("read", "create", "cas", "lock");
    private static final List<String> AGAINST_PLAIN_PUTS = List.of("put", "add", "cas");
    static final String DEFAULTS = "against=" + String.join(",", BASELINES) + " workloads="
            + String.join(",", WORKLOADS)
            + " clients=64 keys=5000 value-bytes=100 warm=120 rounds=5 millis=1500 kills=3 probes=800 rate= tools=";

    private static final long DISK_BYTES = 3_000_000_000L;

    private final BenchmarkRun run;
    private final List<String> baselines;
    private final List<String> workloads;
    private final String toolsDirectory;

    private StrongScenario(BenchmarkRun run) {
        this.run = run;
        this.baselines = run.namesOrNone("against", BASELINES);
        this.workloads = run.names("workloads", WORKLOADS);
        this.toolsDirectory = run.options.text("tools");
    }

    static void run(BenchmarkRun run) throws Exception {
        StrongScenario scenario = new StrongScenario(run);
        scenario.checkOptions();
        scenario.compareStrongKeys();
    }

    private void checkOptions() throws InterruptedException {
        ComparedStore.checkOptions(run);
        NodeUsage.requireDiskSpace(DISK_BYTES);
        if (baselines.contains("etcd")) {
            System.out.println(ExternalCluster.etcdVersion(toolsDirectory));
        }
    }

    private List<String> selectWorkloads(List<String> candidates) {
        return candidates.stream().filter(workloads::contains).toList();
    }

    /** etcd comes last, because Gramme's nodes are cold again after the kills. */
    private void compareStrongKeys() throws Exception {
        List<String> etcdWorkloads = selectWorkloads(AGAINST_ETCD);
        List<String> grammeWorkloads = baselines.isEmpty()
                ? workloads.stream().filter(name -> !name.equals("kill")).toList()
                : baselines.contains("plain") ? selectWorkloads(AGAINST_PLAIN_PUTS) : List.of();
        try (MeasuredCluster cluster = run.cluster(run.builds.get(0), 3)) {
            StrongCluster gramme = warmUp(cluster.start(), grammeWorkloads, etcdWorkloads);
            compareWithPlainPuts(gramme, grammeWorkloads);
            if (baselines.contains("etcd")) {
                compareWithEtcd(gramme, etcdWorkloads);
            } else if (workloads.contains("kill")) {
                for (int round = 0; round < run.intOption("kills"); round++) {
                    measureFailover(gramme);
                }
            }
            gramme.increments.verify();
        }
    }

    private StrongCluster warmUp(MeasuredCluster cluster, List<String> grammeWorkloads, List<String> etcdWorkloads)
            throws InterruptedException {
        long warmUpEndNanos = BenchmarkRun.deadlineAfter(run.intOption("warm"));
        StrongCluster gramme = new StrongCluster(run, cluster);
        // The kills are measured with puts.
        List<String> names = Stream.of(
                        grammeWorkloads, etcdWorkloads, List.of(baselines.contains("plain") ? "plain" : "put"))
                .flatMap(List::stream)
                .distinct()
                .toList();
        gramme.store.warmUp(names, warmUpEndNanos);
        return gramme;
    }

    /** Without the baseline {@code plain}, this measures the workloads alone. */
    private void compareWithPlainPuts(StrongCluster gramme, List<String> names)
            throws IOException, InterruptedException {
        boolean hasBaseline = baselines.contains("plain");
        for (int round = 0; round < run.intOption("rounds") && !names.isEmpty(); round++) {
            double plainRate =
                    hasBaseline ? gramme.store.measure("plain puts", gramme.store.turn("plain"), List.of()) : 0;
            for (String name : names) {
                String row = hasBaseline ? name + ", against plain puts" : name;
                double rate = gramme.store.measure(row, gramme.store.turn(name), List.of());
                if (hasBaseline) {
                    run.report.add("ratio", row, rate / plainRate);
                }
            }
        }
    }

    private void compareWithEtcd(StrongCluster gramme, List<String> names) throws Exception {
        try (ExternalCluster etcd = ExternalCluster.startEtcd(toolsDirectory);
                Registers<?> registers = etcd.connect(Registers.class, "EtcdRegisters")) {
            // Only its client has a JIT compiler.
            long warmUpEndNanos = BenchmarkRun.deadlineAfter(run.intOption("warm") / 4.0);
            ComparedStore etcdStore = RegisterWorkloads.prepare(run, "etcd", registers, etcd::pids);
            if (!names.isEmpty()) {
                etcdStore.warmUp(names, warmUpEndNanos);
                alternate(gramme.store, etcdStore, names);
            }
            for (int round = 0; round < run.intOption("kills") && workloads.contains("kill"); round++) {
                double gapMillis = measureFailover(gramme);
                double etcdGapMillis = failoverTimer(registers)
                        .measure(EtcdLeader.find(etcd, toolsDirectory), run.report, "kill, etcd");
                run.report.add("ratio", "kill, Gramme", gapMillis / etcdGapMillis);
            }
        }
    }

    private void alternate(ComparedStore gramme, ComparedStore other, List<String> names)
            throws IOException, InterruptedException {
        for (int round = 0; round < run.intOption("rounds"); round++) {
            for (String name : names) {
                String row = name + ", Gramme against " + other.name;
                double rate = gramme.measure(row, gramme.turn(name), other.pids());
                double baselineRate = other.measure(name + ", " + other.name, other.turn(name), gramme.pids());
                run.report.add("ratio", row, rate / baselineRate);
            }
        }
    }

    private double measureFailover(StrongCluster gramme) throws IOException, InterruptedException {
        return failoverTimer(gramme.failoverClient).measure(gramme.busiestNode(), run.report, "kill, Gramme");
    }

    private FailoverTimer failoverTimer(Registers<?> registers) {
        return new FailoverTimer(
                registers, new ValueGenerator(run.intOption("value-bytes")).of(0), run.intOption("probes"));
    }
}
