package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares strong keys with Gramme's plain puts and with etcd. Gramme's cluster runs throughout. etcd runs only during
 * its own comparison, in which the two take turns.
 */
final class StrongScene {
    private static final List<String> BASELINES = List.of("plain", "etcd");
    private static final List<String> WORKLOADS = List.of("read", "create", "cas", "put", "add", "lock", "kill");
    private static final List<String> AGAINST_ETCD = List.of("read", "create", "cas", "lock");
    private static final List<String> AGAINST_PLAIN_PUTS = List.of("put", "add", "cas");
    static final String DEFAULTS = "against=" + String.join(",", BASELINES) + " workloads="
            + String.join(",", WORKLOADS)
            + " clients=64 keys=5000 value-bytes=100 warm=120 rounds=5 millis=1500 kills=3 probes=800 rate= tools=";

    private static final long DISK_BYTES = 3_000_000_000L;

    private final Run run;
    private final List<String> against;
    private final List<String> workloads;
    private final String tools;

    private StrongScene(Run run) {
        this.run = run;
        this.against = run.namesOrNone("against", BASELINES);
        this.workloads = run.names("workloads", WORKLOADS);
        this.tools = run.options.text("tools");
    }

    static void run(Run run) throws Exception {
        StrongScene scene = new StrongScene(run);
        scene.checkOptions();
        scene.compareStrongKeys();
    }

    private void checkOptions() throws InterruptedException {
        Contender.checkOptions(run);
        NodeUsage.requireDiskSpace(DISK_BYTES);
        if (against.contains("etcd")) {
            System.out.println(OtherStore.etcdVersion(tools));
        }
    }

    private List<String> chosen(List<String> offered) {
        return offered.stream().filter(workloads::contains).toList();
    }

    /** etcd comes last, because Gramme's nodes are cold again after the kills. */
    private void compareStrongKeys() throws Exception {
        List<String> shared = chosen(AGAINST_ETCD);
        List<String> own = against.isEmpty()
                ? workloads.stream().filter(name -> !name.equals("kill")).toList()
                : against.contains("plain") ? chosen(AGAINST_PLAIN_PUTS) : List.of();
        try (MeasuredCluster cluster = run.cluster(run.builds.get(0), 3)) {
            StrongCluster gramme = warmUp(cluster.start(), own, shared);
            compareWithPlainPuts(gramme, own);
            if (against.contains("etcd")) {
                compareWithEtcd(gramme, shared);
            } else if (workloads.contains("kill")) {
                for (int round = 0; round < run.number("kills"); round++) {
                    kill(gramme);
                }
            }
            gramme.adds.verify();
        }
    }

    private StrongCluster warmUp(MeasuredCluster cluster, List<String> own, List<String> shared)
            throws InterruptedException {
        long end = Run.inSeconds(run.number("warm"));
        StrongCluster gramme = new StrongCluster(run, cluster);
        // The kills are measured with puts.
        List<String> all = Stream.of(own, shared, List.of(against.contains("plain") ? "plain" : "put"))
                .flatMap(List::stream)
                .distinct()
                .toList();
        gramme.contender.warmUp(all, end);
        return gramme;
    }

    /** Without the baseline {@code plain}, this measures the workloads alone. */
    private void compareWithPlainPuts(StrongCluster gramme, List<String> names)
            throws IOException, InterruptedException {
        boolean hasBaseline = against.contains("plain");
        for (int round = 0; round < run.number("rounds") && !names.isEmpty(); round++) {
            double plain =
                    hasBaseline ? gramme.contender.measure("plain puts", gramme.contender.turn("plain"), List.of()) : 0;
            for (String name : names) {
                String row = hasBaseline ? name + ", against plain puts" : name;
                double rate = gramme.contender.measure(row, gramme.contender.turn(name), List.of());
                if (hasBaseline) {
                    run.report.add("ratio", row, rate / plain);
                }
            }
        }
    }

    private void compareWithEtcd(StrongCluster gramme, List<String> names) throws Exception {
        try (OtherStore etcd = OtherStore.startEtcd(tools);
                Registers<?> store = etcd.connect(Registers.class, "EtcdRegisters")) {
            // Only its client has a JIT compiler.
            long end = Run.inSeconds(run.number("warm") / 4.0);
            Contender other = RegisterWorkloads.prepare(run, "etcd", store, etcd::pids);
            if (!names.isEmpty()) {
                other.warmUp(names, end);
                alternate(gramme.contender, other, names);
            }
            for (int round = 0; round < run.number("kills") && workloads.contains("kill"); round++) {
                double gap = kill(gramme);
                double baseline = failover(store).measure(EtcdLeader.find(etcd, tools), run.report, "kill, etcd");
                run.report.add("ratio", "kill, Gramme", gap / baseline);
            }
        }
    }

    private void alternate(Contender gramme, Contender other, List<String> names)
            throws IOException, InterruptedException {
        for (int round = 0; round < run.number("rounds"); round++) {
            for (String name : names) {
                String row = name + ", Gramme against " + other.name;
                double rate = gramme.measure(row, gramme.turn(name), other.pids());
                double baseline = other.measure(name + ", " + other.name, other.turn(name), gramme.pids());
                run.report.add("ratio", row, rate / baseline);
            }
        }
    }

    private double kill(StrongCluster gramme) throws IOException, InterruptedException {
        return failover(gramme.withDefaultTimeouts).measure(gramme.busiestNode(), run.report, "kill, Gramme");
    }

    private Failover failover(Registers<?> store) {
        return new Failover(store, new Values(run.number("value-bytes")).of(0), run.number("probes"));
    }
}
