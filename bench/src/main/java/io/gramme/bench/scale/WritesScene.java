package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.testkit.load.Burst;
import io.gramme.testkit.measure.CommandOptions;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Measures the throughput of overwrites, inserts and reads. A round is a fixed number of requests rather than a fixed
 * time, so that the compared clusters always hold the same data.
 */
final class WritesScene {
    /** With fewer keys, two overwrites of one key could be in flight together, and either could win. */
    private static final int MIN_KEYS = 5_000;

    private static final int VERIFIED_KEYS = 2_000;
    /** Room for the inserted keys and for overwritten values that are not compacted yet. */
    private static final long SPARE_BYTES_PER_NODE = 1_000_000_000L;

    private final Run run;
    private final MeasuredCluster cluster;
    private final AsyncBucket<String, byte[]> bucket;
    private final Values values;
    private final int keys;
    private final int puts;
    private final Map<Kind, Long> cpuNanos = new EnumMap<>(Kind.class);
    private long overwritten;
    private long inserted;
    private long read;

    private enum Kind {
        OVERWRITES,
        INSERTS,
        READS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private WritesScene(Run run, Run.Build build) {
        this.run = run;
        this.cluster = run.cluster(build, run.number("nodes")).start();
        this.bucket = cluster.bucket().async();
        this.values = new Values(run.number("value-bytes"));
        this.keys = run.number("keys");
        this.puts = run.number("puts");
    }

    static void run(Run run) throws InterruptedException {
        if (run.number("keys") < MIN_KEYS) {
            throw new IllegalArgumentException("--keys must be at least " + MIN_KEYS + ", not " + run.number("keys"));
        }
        NodeUsage.requireDiskSpace(run.builds.size() * (run.dataBytes() + SPARE_BYTES_PER_NODE) * run.number("nodes"));
        List<WritesScene> all = new ArrayList<>();
        for (Run.Build build : run.builds) {
            WritesScene one = new WritesScene(run, build);
            Burst.fill(one.keys, KeyRange.FILL_CONCURRENCY, key -> one.put(key, key));
            all.add(one);
        }
        for (long startNanos = System.nanoTime(); Run.secondsSince(startNanos) < run.number("warm"); ) {
            for (Kind kind : Kind.values()) {
                all.forEach(one -> one.send(kind));
            }
        }
        for (WritesScene one : all) {
            one.cluster.awaitQuiet();
        }
        for (int round = 0; round < run.number("rounds"); round++) {
            for (Kind kind : Kind.values()) {
                compare(run, all, kind, round);
            }
        }
        all.forEach(WritesScene::conclude);
    }

    /**
     * Plays this scene after another, with sizes derived from that one's options. It starts two new clusters, so that
     * both have the same data and the same warm-up, and prints a table of its own.
     */
    static void runAfter(Run other, int rounds) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("--rounds", Integer.toString(rounds)));
        arguments.addAll(List.of("--keys", Integer.toString(Math.max(MIN_KEYS, 10 * other.number("keys")))));
        arguments.addAll(List.of("--puts", Integer.toString(10 * other.number("millis"))));
        for (String option : List.of("warm", "value-bytes", "shards", "jvm", "build", "beside")) {
            arguments.addAll(List.of("--" + option, other.options.text(option)));
        }
        String defaults = "nodes=3 keys= puts= rounds= warm= value-bytes= shards= jvm= build= beside=";
        try (Run run = new Run(new CommandOptions(defaults, arguments))) {
            run(run);
        }
    }

    private static void compare(Run run, List<WritesScene> all, Kind kind, int round) throws InterruptedException {
        double[] perSecond = new double[all.size()];
        for (int turn = 0; turn < all.size(); turn++) {
            int index = (round + turn) % all.size();
            perSecond[index] = all.get(index).measure(kind);
        }
        if (all.size() == 2) {
            run.report.add(run.builds.get(1), kind + ", ratio to beside", perSecond[1] / perSecond[0]);
        }
    }

    private double measure(Kind kind) throws InterruptedException {
        long cpuBefore = cluster.cpuNanos();
        long startNanos = System.nanoTime();
        send(kind);
        double perSecond = puts / Run.secondsSince(startNanos);
        cluster.awaitQuiet();
        cpuNanos.merge(kind, cluster.cpuNanos() - cpuBefore, Long::sum);
        run.report.add(cluster.build, kind + ", op/s", perSecond);
        return perSecond;
    }

    /** Overwrites and reads go through the first keys in turn. Inserts number their keys after them. */
    private void send(Kind kind) {
        switch (kind) {
            case OVERWRITES -> {
                Burst.run(puts, KeyRange.CONCURRENCY, i -> put((overwritten + i) % keys, keys + overwritten + i));
                overwritten += puts;
            }
            case INSERTS -> {
                Burst.run(puts, KeyRange.CONCURRENCY, i -> put(keys + inserted + i, keys + inserted + i));
                inserted += puts;
            }
            case READS -> {
                Burst.run(puts, KeyRange.CONCURRENCY, i -> verify((read + i) % keys));
                read += puts;
            }
        }
    }

    private CompletableFuture<?> verify(long key) {
        long overwrites = key < keys ? (overwritten - key + keys - 1) / keys : 0;
        return bucket.get(Values.key(key))
                .thenAccept(found -> values.verify(
                        key + overwrites * keys, found.orElseThrow().value()));
    }

    private CompletableFuture<?> put(long key, long value) {
        return bucket.put(Values.key(key), values.of(value), Context.none());
    }

    /** Verifies a sample of the keys. Reports the CPU time as a mean, because a median would hide index merges. */
    private void conclude() {
        Burst.run(VERIFIED_KEYS, KeyRange.CONCURRENCY, i -> verify(i * (keys + inserted) / VERIFIED_KEYS));
        for (Kind kind : Kind.values()) {
            run.report.add(
                    cluster.build,
                    kind + ", mean CPU time of all nodes per request, with background work, us",
                    cpuNanos.getOrDefault(kind, 0L) / 1e3 / puts / run.number("rounds"));
        }
        run.report.add(cluster.build, "keys at the end", keys + inserted);
    }
}
