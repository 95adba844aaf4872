package io.gramme.bench.scale;

import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Measures reads that miss the page cache of a slow disk, and their effect on reads of cached keys. */
final class UncachedScenario {
    private static final int CACHED_KEYS = 1_000;
    private static final int READS_ONLY = 100;

    private final BenchmarkRun run;
    private final BenchmarkRun.Build build;
    private final Path counterFile;
    private final KeyRange uncachedKeys;
    private final KeyRange cachedKeys;
    private final List<String> evictCommand = new ArrayList<>();

    static void run(BenchmarkRun run) throws IOException, InterruptedException {
        NodeUsage.requireDiskSpace(2 * run.dataBytes());
        Path toolsDirectory = Files.createTempDirectory("slow-disk");
        String sourceDirectory = System.getProperty("gramme.root") + "/bench/slow-disk/";
        try {
            NodeUsage.run(
                    "cc", "-O2", "-shared", "-fPIC", "-o", toolsDirectory + "/delay.so", sourceDirectory + "delay.c");
            NodeUsage.run("cc", "-O2", "-o", toolsDirectory + "/evict", sourceDirectory + "evict.c");
        } catch (IOException e) {
            throw new IllegalArgumentException("this scene needs a C compiler; install gcc: " + e.getMessage(), e);
        }
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 1)) {
                new UncachedScenario(run, cluster, toolsDirectory).measure();
            }
        }
    }

    private UncachedScenario(BenchmarkRun run, MeasuredCluster cluster, Path toolsDirectory)
            throws IOException, InterruptedException {
        this.run = run;
        this.build = cluster.build;
        this.counterFile = Files.write(toolsDirectory.resolve("counter"), new byte[Long.BYTES]);
        cluster.first()
                .environment("LD_PRELOAD", toolsDirectory.resolve("delay.so").toString())
                .environment("SLOW_DISK_MICROS", run.options.text("delay-micros"))
                .environment("SLOW_DISK_COUNTER", counterFile.toString());
        this.uncachedKeys = cluster.start().fill("uncached", run.intOption("keys"));
        // Only the log up to this point is evicted, so the keys that are written next stay cached.
        evictCommand.add(toolsDirectory.resolve("evict").toString());
        try (Stream<Path> log = Files.list(cluster.first().dataDirectory().resolve("log"))) {
            for (Path segment : log.filter(file ->
                            file.toString().endsWith(".seg") && file.toFile().length() > 0)
                    .toList()) {
                evictCommand.addAll(List.of(segment.toString(), Long.toString(Files.size(segment))));
            }
        }
        this.cachedKeys = cluster.fill("cached", CACHED_KEYS);
        cluster.awaitIdle();
    }

    private void measure() throws IOException, InterruptedException {
        Process evictor = new ProcessBuilder(evictCommand)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            cachedKeys.saturate(cachedKeys.uniformWorkload(READS_ONLY), run.intOption("warm"));
            uncachedKeys.saturate(uncachedKeys.uniformWorkload(READS_ONLY), run.intOption("warm"));
            if (delayedReads() == 0) {
                throw new IllegalArgumentException(
                        "no read missed the page cache; set WORK to a directory on a disk, not in memory");
            }
            for (int round = 0; round < run.intOption("rounds"); round++) {
                round();
            }
            if (!evictor.isAlive()) {
                throw new IllegalStateException("the evicting process exited early, so the figures are invalid");
            }
        } finally {
            evictor.destroy();
        }
    }

    private void round() throws IOException, InterruptedException {
        int seconds = run.intOption("seconds");
        long delayedBefore = delayedReads();
        KeyRange.Throughput uncachedThroughput =
                uncachedKeys.saturate(uncachedKeys.uniformWorkload(READS_ONLY), seconds);
        run.report.add(build, "uncached reads/s", uncachedThroughput.perSecond());
        run.report.add(build, "failed uncached reads", uncachedThroughput.failed());
        run.report.add(
                build,
                "delayed disk reads per uncached read",
                (delayedReads() - delayedBefore) / (double) uncachedThroughput.succeeded());
        double p99AloneMillis = cachedP99Millis("alone");
        int rate = run.intOption("rate");
        measureUnderLoad(
                Load.atRate(rate, uncachedKeys.uniformWorkload(READS_ONLY)),
                "beside " + rate + " uncached reads/s",
                p99AloneMillis);
        measureUnderLoad(
                Load.closedLoop(KeyRange.CONCURRENCY, uncachedKeys.uniformWorkload(READS_ONLY)),
                "beside uncached reads at full speed",
                p99AloneMillis);
    }

    private void measureUnderLoad(Load load, String label, double p99AloneMillis) throws InterruptedException {
        try (load) {
            load.start();
            run.report.add(
                    build, "p99 of cached reads " + label + " / p99 alone", cachedP99Millis(label) / p99AloneMillis);
        }
    }

    private double cachedP99Millis(String label) throws InterruptedException {
        PhaseStats phase = KeyRange.runAtRate(
                cachedKeys.uniformWorkload(READS_ONLY), run.intOption("rate"), run.intOption("seconds"));
        run.report.add(build, "p99 of cached reads " + label + ", ms", phase.percentileMillis(99));
        run.report.add(build, "errors of cached reads", phase.describeErrors());
        return phase.percentileMillis(99);
    }

    private long delayedReads() throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(counterFile))
                .order(ByteOrder.nativeOrder())
                .getLong();
    }
}
