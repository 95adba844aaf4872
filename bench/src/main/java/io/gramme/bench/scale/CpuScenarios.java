package io.gramme.bench.scale;

import io.gramme.testkit.RealNode;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Measures the cost of a request. The servers have one core and the clients another; see {@link Cores}. */
final class CpuScenarios {
    private static final Wrk GETS = new Wrk("GET", 1_000, 64);

    private CpuScenarios() {}

    /** Compares one node's gets over HTTP with those of a {@link BareServer}. */
    static void gets(BenchmarkRun run) throws Exception {
        List<MeasuredCluster> clusters = new ArrayList<>();
        for (BenchmarkRun.Build build : run.builds) {
            MeasuredCluster cluster = Cores.startServers(run.cluster(build, 1)::start);
            cluster.first().pause();
            clusters.add(cluster);
        }
        int port = clusters.get(0).nodes.freePort();
        URI bareAddress = URI.create("http://127.0.0.1:" + port);
        try (Program bare = Cores.startServers(() -> new Program(run.lastBuild(), BareServer.class, port))) {
            bare.readResult();
            GETS.run(bareAddress, run.intOption("warm"));
            for (MeasuredCluster cluster : clusters) {
                cluster.alone(() -> {
                    cluster.fill(GETS.valueBytes() + "-", GETS.keys() + 1);
                    return GETS.run(cluster.first().data(), run.intOption("warm"));
                });
            }
            for (int round = 0; round < run.intOption("rounds"); round++) {
                double bareRate = GETS.run(bareAddress, run.intOption("seconds"));
                run.report.add("bare server", "gets/s", bareRate);
                for (MeasuredCluster cluster : clusters) {
                    double rate = cluster.alone(() -> GETS.run(cluster.first().data(), run.intOption("seconds")));
                    run.report.addPaired(cluster.build, "gets/s", rate);
                    run.report.add(cluster.build, "ratio to the bare server", rate / bareRate);
                }
            }
        }
    }

    private record Side(MeasuredCluster cluster, Program client) {}

    /** Measures the CPU time of three nodes, and of a {@link BlockingLoad} with the same distribution's SDK. */
    static void requests(BenchmarkRun run) throws Exception {
        // Leaves room for the overwritten values that a node has not compacted yet.
        NodeUsage.requireDiskSpace(3L * run.builds.size() * (run.dataBytes() + 1_000_000_000L));
        List<Side> sides = new ArrayList<>();
        try {
            for (BenchmarkRun.Build build : run.builds) {
                MeasuredCluster cluster = Cores.startServers(run.cluster(build, 3)::start);
                for (long pid : cluster.pids()) {
                    Cores.share(pid);
                }
                cluster.fill("key", run.intOption("keys"));
                Side side = new Side(cluster, startClient(run, cluster));
                sides.add(side);
                side.client.ask("50 " + run.intOption("warm"));
                for (RealNode node : cluster.nodes.nodes()) {
                    node.pause();
                    Cores.confine(node.pid());
                }
            }
            for (int round = 0; round < run.intOption("rounds"); round++) {
                for (Side side : sides) {
                    side.cluster.alone(() -> {
                        side.client.ask("50 1");
                        measure(run, side, "puts", 0);
                        return measure(run, side, "gets", 100);
                    });
                }
            }
        } finally {
            sides.forEach(side -> side.client.close());
        }
    }

    private static Program startClient(BenchmarkRun run, MeasuredCluster cluster) throws IOException {
        return new Program(
                cluster.build,
                BlockingLoad.class,
                cluster.nodes.nodes().stream()
                        .map(node -> node.data().toString())
                        .collect(Collectors.joining(",")),
                MeasuredCluster.BUCKET,
                run.intOption("keys"),
                run.intOption("value-bytes"));
    }

    private static long measure(BenchmarkRun run, Side side, String kind, int readPercent) throws IOException {
        List<Long> client = List.of(side.client.pid());
        CpuNanos nodesBefore = CpuNanos.of(side.cluster.pids());
        long clientBefore = CpuNanos.totalOf(client);
        long calls = side.client.ask(readPercent + " " + run.intOption("seconds"));
        long clientNanos = CpuNanos.totalOf(client) - clientBefore;
        CpuNanos nodes = CpuNanos.of(side.cluster.pids()).minus(nodesBefore);
        BenchmarkRun.Build build = side.cluster.build;
        run.report.addPaired(build, kind + " per second", (double) calls / run.intOption("seconds"));
        run.report.addPaired(build, kind + ", CPU time of all nodes, us", nodes.total() / 1e3 / calls);
        run.report.addPaired(build, kind + ", CPU time of the SDK, us", clientNanos / 1e3 / calls);
        run.report.add(build, kind + ", the nodes' JIT compilers, %", nodes.jitPercent());
        return calls;
    }
}
