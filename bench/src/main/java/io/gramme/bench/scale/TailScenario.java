package io.gramme.bench.scale;

import io.gramme.bench.scale.Latencies.Period;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures the tail latency at a share of a store's capacity, while one of its nodes has one fault after another. */
final class TailScenario {
    static final String DEFAULTS =
            "stores=gramme,cassandra keys=150000 value-bytes=1000 warm=60 rate=0 rounds=3 seconds=20 chart=";

    private static final int CAPACITY_DIVISOR = 5;
    private static final int CAPACITY_SAMPLES = 3;
    private static final long EDGE_MICROS = 5_000_000;

    private final BenchmarkRun run;
    private final Path flags = Files.createTempDirectory("slow-fsync");
    private final TailChart chart = new TailChart();

    /** The periods of one round. */
    private record Round(Period healthy, Period paused, Period slowFsync) {}

    private TailScenario(BenchmarkRun run) throws IOException {
        this.run = run;
    }

    static void run(BenchmarkRun run) throws IOException, InterruptedException, ReflectiveOperationException {
        List<String> stores = run.names("stores", List.of("gramme", "cassandra"));
        if (System.getenv("TAIL_TYPESCRIPT_PACKAGE") == null || run.builds.size() > 1) {
            throw new IllegalArgumentException("run this scene as bench/run tail, and without --beside");
        }
        NodeUsage.requireDiskSpace(20 * run.dataBytes());
        TailScenario scenario = new TailScenario(run);
        Map<String, String> environment = scenario.compileSlowFsync();
        for (String name : stores) {
            try (TailStore store = name.equals("gramme")
                    ? new GrammeTailStore(run, run.builds.get(0), environment)
                    : new CassandraTailStore(environment)) {
                scenario.measure(store);
            }
        }
        if (!run.options.text("chart").isEmpty()) {
            Files.writeString(Path.of(run.options.text("chart")), scenario.chart.svg());
        }
    }

    private Map<String, String> compileSlowFsync() throws IOException, InterruptedException {
        String library = flags.resolve("fsync.so").toString();
        String source = System.getProperty("gramme.root") + "/bench/slow-disk/fsync.c";
        NodeUsage.run("cc", "-O2", "-shared", "-fPIC", "-o", library, source);
        return Map.of("LD_PRELOAD", library, "SLOW_FSYNC_DIRECTORY", flags.toString());
    }

    private void measure(TailStore store) throws IOException, InterruptedException {
        TailLoad.Keys keys = new TailLoad.Keys(run.intOption("keys"), run.intOption("value-bytes"));
        TailClient client = store.client();
        PacedLoad.fill(client, keys);
        PacedLoad.capacity(client, keys, run.intOption("warm"));
        double capacity = capacityOf(client, keys);
        int rate = run.intOption("rate") > 0 ? run.intOption("rate") : (int) (capacity / CAPACITY_DIVISOR);
        Map<String, TailLoad> loads = store.startLoads(keys, rate);
        // The JIT compilers of all nodes share the cores, and the first faults keep them busy.
        runRound(store.victimPid());
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < run.intOption("rounds"); i++) {
            rounds.add(runRound(store.victimPid()));
        }
        store.killVictim();
        long fromMicros = Latencies.nowMicros();
        store.replaceVictim();
        Period replacement = new Period(fromMicros, Latencies.nowMicros());

        Map<String, Latencies> results = new LinkedHashMap<>();
        for (Map.Entry<String, TailLoad> load : loads.entrySet()) {
            results.put(load.getKey(), load.getValue().stop().finish());
        }
        results.forEach((name, latencies) -> {
            run.report.add(name, "capacity of the store, op/s", capacity);
            run.report.add(name, "rate of all clients, op/s", rate);
            report(name, latencies, rounds, replacement);
            chart.add(name, latencies, rounds.stream().map(Round::paused).toList());
        });
    }

    /** Returns the best of several samples, because a compaction can halve one. */
    private double capacityOf(TailClient client, TailLoad.Keys keys) throws InterruptedException {
        double capacity = 0;
        for (int i = 0; i < CAPACITY_SAMPLES; i++) {
            capacity = Math.max(capacity, PacedLoad.capacity(client, keys, Math.max(1, run.intOption("seconds") / 5)));
        }
        return capacity;
    }

    private Round runRound(long pid) throws IOException, InterruptedException {
        Period healthy = await(1);
        Period paused;
        NodeUsage.run("kill", "-STOP", Long.toString(pid));
        try {
            paused = await(1);
        } finally {
            NodeUsage.run("kill", "-CONT", Long.toString(pid));
        }
        await(0.75);
        Path flag = Files.createFile(flags.resolve(Long.toString(pid)));
        Period slowFsync = await(0.5);
        Files.delete(flag);
        await(0.25);
        return new Round(healthy, paused, slowFsync);
    }

    /** Waits for a multiple of {@code --seconds}. */
    private Period await(double multiple) throws InterruptedException {
        long fromMicros = Latencies.nowMicros();
        TimeUnit.MILLISECONDS.sleep((long) (multiple * run.intOption("seconds") * 1_000));
        return new Period(fromMicros, Latencies.nowMicros());
    }

    private void report(String name, Latencies latencies, List<Round> rounds, Period replacement) {
        for (Round round : rounds) {
            // The signal takes effect shortly before the period begins.
            long pauseMicros = round.paused.fromMicros() - 100_000;
            long resumeMicros = round.paused.toMicros();
            Map<String, Period> scenes = new LinkedHashMap<>();
            scenes.put("paused", new Period(pauseMicros, resumeMicros));
            scenes.put("first 5 s paused", new Period(pauseMicros, pauseMicros + EDGE_MICROS));
            scenes.put("first 5 s resumed", new Period(resumeMicros, resumeMicros + EDGE_MICROS));
            scenes.put("slow fsync", round.slowFsync);
            scenes.put("replacement", replacement);
            for (String percentile : List.of("99", "99.9")) {
                double healthyMillis = latencies.millis(Double.parseDouble(percentile), round.healthy);
                run.report.add(name, "healthy: p" + percentile + ", ms", healthyMillis);
                scenes.forEach((scene, period) -> {
                    double millis = latencies.millis(Double.parseDouble(percentile), period);
                    run.report.add(name, scene + ": p" + percentile + ", ms", millis);
                    run.report.add(name, scene + ": p" + percentile + " / healthy", millis / healthyMillis);
                });
            }
        }
        run.report.add(name, "replacement, s", (replacement.toMicros() - replacement.fromMicros()) / 1e6);
        if (latencies.countsAttempts()) {
            List<Period> healthy = rounds.stream().map(Round::healthy).toList();
            run.report.add(name, "healthy: extra requests, %", latencies.extraPercent(healthy));
        }
        run.report.add(name, "failed requests", latencies.failures());
    }
}
