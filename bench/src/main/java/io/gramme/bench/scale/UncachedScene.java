package io.gramme.bench.scale;

import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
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
final class UncachedScene {
    private static final int CACHED_KEYS = 1_000;
    private static final int READS_ONLY = 100;

    private final Run run;
    private final Run.Build build;
    private final Path counter;
    private final KeyRange uncached;
    private final KeyRange cached;
    private final List<String> evictCommand = new ArrayList<>();

    static void run(Run run) throws IOException, InterruptedException {
        NodeUsage.requireDiskSpace(2 * run.dataBytes());
        Path tools = Files.createTempDirectory("slow-disk");
        String sources = System.getProperty("gramme.root") + "/bench/slow-disk/";
        try {
            NodeUsage.run("cc", "-O2", "-shared", "-fPIC", "-o", tools + "/delay.so", sources + "delay.c");
            NodeUsage.run("cc", "-O2", "-o", tools + "/evict", sources + "evict.c");
        } catch (IOException failed) {
            throw new IllegalArgumentException(
                    "this scene needs a C compiler; install gcc: " + failed.getMessage(), failed);
        }
        for (Run.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 1)) {
                new UncachedScene(run, cluster, tools).measure();
            }
        }
    }

    private UncachedScene(Run run, MeasuredCluster cluster, Path tools) throws IOException, InterruptedException {
        this.run = run;
        this.build = cluster.build;
        this.counter = Files.write(tools.resolve("counter"), new byte[Long.BYTES]);
        cluster.first()
                .environment("LD_PRELOAD", tools.resolve("delay.so").toString())
                .environment("SLOW_DISK_MICROS", run.options.text("delay-micros"))
                .environment("SLOW_DISK_COUNTER", counter.toString());
        this.uncached = cluster.start().fill("uncached", run.number("keys"));
        // Only the log up to this point is evicted, so the keys that are written next stay cached.
        evictCommand.add(tools.resolve("evict").toString());
        try (Stream<Path> log = Files.list(cluster.first().dataDirectory().resolve("log"))) {
            for (Path segment : log.filter(file ->
                            file.toString().endsWith(".seg") && file.toFile().length() > 0)
                    .toList()) {
                evictCommand.addAll(List.of(segment.toString(), Long.toString(Files.size(segment))));
            }
        }
        this.cached = cluster.fill("cached", CACHED_KEYS);
        cluster.awaitQuiet();
    }

    private void measure() throws IOException, InterruptedException {
        Process evictor = new ProcessBuilder(evictCommand)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            cached.saturate(cached.uniform(READS_ONLY), run.number("warm"));
            uncached.saturate(uncached.uniform(READS_ONLY), run.number("warm"));
            if (delayedReads() == 0) {
                throw new IllegalArgumentException(
                        "no read missed the page cache; set WORK to a directory on a disk, not in memory");
            }
            for (int round = 0; round < run.number("rounds"); round++) {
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
        int seconds = run.number("seconds");
        long delayedBefore = delayedReads();
        KeyRange.Throughput alone = uncached.saturate(uncached.uniform(READS_ONLY), seconds);
        run.report.add(build, "uncached reads/s", alone.perSecond());
        run.report.add(build, "failed uncached reads", alone.failed());
        run.report.add(
                build,
                "delayed disk reads per uncached read",
                (delayedReads() - delayedBefore) / (double) alone.succeeded());
        double p99 = cachedP99("alone");
        int rate = run.number("rate");
        measureUnderLoad(Load.atRate(rate, uncached.uniform(READS_ONLY)), "beside " + rate + " uncached reads/s", p99);
        measureUnderLoad(
                Load.closedLoop(KeyRange.CONCURRENCY, uncached.uniform(READS_ONLY)),
                "beside uncached reads at full speed",
                p99);
    }

    private void measureUnderLoad(Load load, String label, double p99Alone) throws InterruptedException {
        try (load) {
            load.start();
            run.report.add(build, "p99 of cached reads " + label + " / p99 alone", cachedP99(label) / p99Alone);
        }
    }

    private double cachedP99(String label) throws InterruptedException {
        Phase phase = KeyRange.pace(cached.uniform(READS_ONLY), run.number("rate"), run.number("seconds"));
        run.report.add(build, "p99 of cached reads " + label + ", ms", phase.millis(99));
        run.report.add(build, "errors of cached reads", phase.errors());
        return phase.millis(99);
    }

    private long delayedReads() throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(counter))
                .order(ByteOrder.nativeOrder())
                .getLong();
    }
}
