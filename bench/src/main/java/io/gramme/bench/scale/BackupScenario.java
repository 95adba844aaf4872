package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.util.List;

/** Measures what continuous backups cost a cluster, how far they lag, and the speed and size of copies and restores. */
final class BackupScenario {
    /** The scenes that compare a throughput with and without backups. */
    static final List<String> WORKLOADS = List.of("puts", "reads", "strong");

    /** In the order in which they run. A restore adds buckets, which would slow later copies. */
    private static final List<String> SCENES =
            List.of("puts", "reads", "strong", "copy", "size", "latency", "age", "takeover", "restore", "heap");

    static final String DEFAULTS = "scenes=" + String.join(",", SCENES)
            + " clients=64 keys=250000 strong-keys=5000 value-bytes=100 warm=80 rounds=3 millis=6000 age-seconds=40"
            + " takeovers=2 heap-keys=50000 heap-value-bytes=500 heap-rounds=2 rate=";

    private static final int NODES = 3;
    private static final long DISK_BYTES = 10_000_000_000L;

    private BackupScenario() {}

    static void run(BenchmarkRun run) throws Exception {
        List<String> selected = run.names("scenes", SCENES);
        ComparedStore.checkOptions(run);
        NodeUsage.requireDiskSpace(DISK_BYTES);
        // A second agent, or a restore, may be running when the benchmark fails or is interrupted.
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        TargetTable targets = new TargetTable();
        List<String> scenes = SCENES.stream().filter(selected::contains).toList();
        if (!scenes.equals(List.of("heap"))) {
            try (MeasuredCluster cluster = run.cluster(run.builds.get(0), NODES).start();
                    BackupAgent agent = new BackupAgent(cluster)) {
                runScenes(scenes, new BackupCluster(run, cluster, agent, targets));
            }
        }
        if (scenes.contains("heap")) {
            RestoreHeap.measure(run, targets);
        }
        System.out.println(targets.table());
    }

    private static void runScenes(List<String> scenes, BackupCluster cluster) throws Exception {
        cluster.warmUp();
        cluster.compareThroughput(scenes.stream().filter(WORKLOADS::contains).toList());
        for (String scene : scenes) {
            switch (scene) {
                case "copy" -> cluster.compareCopyRate();
                case "size" -> cluster.compareSize();
                case "latency" -> cluster.compareLatency();
                case "age" -> cluster.sampleAge();
                case "takeover" -> cluster.sampleTakeovers();
                case "restore" -> cluster.compareRestoreRate();
                default -> {}
            }
        }
    }
}
