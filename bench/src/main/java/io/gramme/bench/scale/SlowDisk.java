package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Delays a node's reads that miss the page cache, and keeps part of its log out of that cache. */
final class SlowDisk implements AutoCloseable {
    private final MeasuredCluster cluster;
    private final Path tools;
    private final Path counterFile;
    private final List<String> evictCommand = new ArrayList<>();
    private Process evictor;

    /** Prepares the cluster's first node, which must not have started. */
    SlowDisk(BenchmarkRun run, MeasuredCluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.tools = Files.createTempDirectory("slow-disk");
        String sources = System.getProperty("gramme.root") + "/bench/slow-disk/";
        try {
            NodeUsage.run("cc", "-O2", "-shared", "-fPIC", "-o", tools + "/delay.so", sources + "delay.c");
            NodeUsage.run("cc", "-O2", "-o", tools + "/evict", sources + "evict.c");
        } catch (IOException e) {
            throw new IllegalArgumentException("this scene needs a C compiler; install gcc: " + e.getMessage(), e);
        }
        this.counterFile = Files.write(tools.resolve("counter"), new byte[2 * Long.BYTES]);
        cluster.first()
                .environment("LD_PRELOAD", tools.resolve("delay.so").toString())
                .environment("SLOW_DISK_MICROS", run.options.text("delay-micros"))
                .environment("SLOW_DISK_COUNTER", counterFile.toString());
    }

    /** Selects the log up to this point for eviction, so that the keys that are written next stay cached. */
    void selectLog() throws IOException {
        evictCommand.add(tools.resolve("evict").toString());
        try (Stream<Path> log = Files.list(cluster.first().dataDirectory().resolve("log"))) {
            for (Path segment : log.filter(file ->
                            file.toString().endsWith(".seg") && file.toFile().length() > 0)
                    .toList()) {
                evictCommand.addAll(List.of(segment.toString(), Long.toString(Files.size(segment))));
            }
        }
    }

    void startEvicting() throws IOException {
        evictor = new ProcessBuilder(evictCommand)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Throws unless the selected part of the log has been evicted all along and reads have missed it. */
    void requireMisses() throws IOException {
        if (!evictor.isAlive()) {
            throw new IllegalStateException("the evicting process exited early, so the figures are invalid");
        }
        if (delayedReads() == 0) {
            throw new IllegalArgumentException(
                    "no read missed the page cache; set WORK to a directory on a disk, not in memory");
        }
    }

    long delayedReads() throws IOException {
        return counter(0);
    }

    long delayedReadsOnEventLoops() throws IOException {
        return counter(1);
    }

    private long counter(int index) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(counterFile))
                .order(ByteOrder.nativeOrder())
                .getLong(index * Long.BYTES);
    }

    @Override
    public void close() {
        if (evictor != null) {
            evictor.destroy();
        }
    }
}
