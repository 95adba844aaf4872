package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Compares documents with Gramme's plain keys and with Cassandra's counters, and measures the size of a counter. */
final class DocumentsScene {
    static final String BUCKET = "documents";

    private static final int NODES = 3;
    private static final List<String> BASELINES = List.of("plain", "cassandra");
    /** In the order of their measurement. The adds are the last turns, because they leave the most to compact. */
    private static final List<String> WORKLOADS = List.of("inc", "hot", "read", "add", "size");

    static final String DEFAULTS =
            "against=" + String.join(",", BASELINES) + " workloads=" + String.join(",", WORKLOADS)
                    + " clients=64 keys=5000 value-bytes=100 warm=80 rounds=5 millis=1500 increments=1000000 restarts=20"
                    + " beside-rounds=8 rate=";

    private static final long DISK_BYTES = 5_000_000_000L;

    private final Run run;
    private final List<String> against;
    private final List<String> workloads;
    /** The selected workloads whose throughput is measured. */
    private final List<String> timed;

    private DocumentsScene(Run run) {
        this.run = run;
        this.against = run.namesOrNone("against", BASELINES);
        this.workloads = run.namesOrNone("workloads", WORKLOADS);
        this.timed = WORKLOADS.stream()
                .filter(name -> workloads.contains(name) && !name.equals("size"))
                .toList();
    }

    static void run(Run run) throws Exception {
        DocumentsScene scene = new DocumentsScene(run);
        Contender.checkOptions(run);
        if (scene.workloads.isEmpty() && run.builds.size() == 1) {
            throw new IllegalArgumentException("--workloads none leaves nothing to measure; add --beside DIR");
        }
        NodeUsage.requireDiskSpace(DISK_BYTES);
        scene.measureDocuments();
        if (run.builds.size() > 1) {
            WritesScene.runAfter(run, run.number("beside-rounds"));
        }
    }

    /** The counter's receipts age while the other cluster warms up, which saves time and disturbs no measurement. */
    private void measureDocuments() throws Exception {
        try (MeasuredCluster restarted = cluster();
                MeasuredCluster steady = cluster()) {
            CounterSize size = workloads.contains("size") ? new CounterSize(run, start(restarted)) : null;
            if (size != null) {
                size.measureAfterRestarts();
            }
            DocumentCluster gramme = timed.isEmpty() ? null : warmUp(start(steady));
            if (size != null) {
                size.measureAfterAgeing();
                size.measureAfterFolding();
                restarted.nodes.killAll();
                System.out.println(size.report.table());
            }
            if (gramme != null) {
                steady.awaitQuiet();
                compare(gramme);
            }
        }
    }

    private MeasuredCluster cluster() {
        return run.cluster(run.builds.get(run.builds.size() - 1), NODES);
    }

    private static MeasuredCluster start(MeasuredCluster cluster) {
        cluster.start().createBucket(BUCKET, "merge");
        return cluster;
    }

    private DocumentCluster warmUp(MeasuredCluster cluster) throws InterruptedException {
        long end = Run.inSeconds(run.number("warm"));
        DocumentCluster gramme = new DocumentCluster(run, cluster, timed);
        Stream<String> baselines =
                against.contains("plain") ? timed.stream().map(DocumentCluster::baseline) : Stream.empty();
        gramme.contender.warmUp(
                Stream.concat(baselines.distinct(), timed.stream()).toList(), end);
        return gramme;
    }

    private void compare(DocumentCluster gramme) throws Exception {
        boolean hasCassandra = against.contains("cassandra");
        for (String name : timed) {
            if (against.contains("plain")) {
                String baseline = DocumentCluster.baseline(name);
                alternate(gramme.contender, name, gramme.contender, baseline);
            } else if (!hasCassandra || !name.equals("inc")) {
                for (int round = 0; round < run.number("rounds"); round++) {
                    gramme.contender.measure(name, gramme.contender.turn(name), List.of());
                }
            }
        }
        if (hasCassandra && timed.contains("inc")) {
            compareWithCassandra(gramme.contender);
        }
        gramme.verifyCounters();
    }

    private void compareWithCassandra(Contender gramme) throws Exception {
        try (OtherStore cassandra = OtherStore.startCassandra("batch");
                CounterStore store = cassandra.connect(CounterStore.class, "CassandraCounters")) {
            Contender other = new Contender(run, "Cassandra", new Tally(failure -> true), cassandra::pids);
            Increments increments = new Increments(store, other.tally, "inc-", run.number("keys"));
            other.offer(other.name, increments);
            other.warmUp(List.of(other.name), Run.inSeconds(run.number("warm")));
            alternate(gramme, "inc", other, other.name);
            increments.verify(other.name);
        }
    }

    private void alternate(Contender gramme, String name, Contender other, String baseline)
            throws IOException, InterruptedException {
        new Comparison(gramme.side(name), other.side(baseline)).measure(run);
    }
}
