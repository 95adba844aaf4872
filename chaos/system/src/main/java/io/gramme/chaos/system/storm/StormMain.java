package io.gramme.chaos.system.storm;

import static io.gramme.chaos.system.SystemCheck.log;

import io.gramme.chaos.system.SystemCheck;
import io.gramme.chaos.system.storm.StormCluster.Setup;
import io.gramme.testkit.measure.CommandOptions;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The command {@code ./chaos/run storm}: no mix of requests may crash a node, silence it, fill its heap or lose a
 * write. A seed's remainder modulo 4 selects its cluster, which serves its seeds in turn and is replaced after a
 * failure.
 */
public final class StormMain {
    private static final String DEFAULTS =
            "seeds=1..100 memory= seconds=4 recovery-seconds=10 live-seconds=10 build= jvm=";
    private static final String USAGE = "usage: ./chaos/run storm [--seeds A..B,C..D] [--memory 512|2048] [--seconds N]"
            + " [--recovery-seconds N] [--live-seconds N] [--build DIR] [--jvm FLAGS]";

    private final CommandOptions options;
    private final Map<Setup, Queue<Long>> seeds = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    StormMain(String... arguments) {
        options = new CommandOptions(DEFAULTS, List.of(arguments));
        if (!options.text("memory").matches("|512|2048")) {
            throw new IllegalArgumentException("--memory must be 512 or 2048, not '" + options.text("memory") + "'");
        }
        if (!options.text("build").isEmpty()) {
            log("the nodes run " + options.distribution("build"));
        }
        parseSeeds(options.text("seeds")).forEach(this::add);
    }

    static List<Long> parseSeeds(String ranges) {
        List<Long> parsed = new ArrayList<>();
        for (String range : ranges.split(",", -1)) {
            String[] ends = range.split("\\.\\.", 2);
            String last = ends[ends.length - 1];
            if (!range.matches("\\d{1,9}(\\.\\.\\d{1,9})?") || Long.parseLong(ends[0]) > Long.parseLong(last)) {
                throw new IllegalArgumentException(
                        "--seeds needs a seed or a range such as 1..100, not '" + range + "'");
            }
            LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(last))
                    .forEach(parsed::add);
        }
        return parsed;
    }

    private void add(long seed) {
        int memoryMib = options.text("memory").isEmpty() ? (seed % 2 == 0 ? 512 : 2048) : options.number("memory");
        seeds.computeIfAbsent(new Setup(3, memoryMib, seed % 4 >= 2), setup -> new ArrayDeque<>())
                .add(seed);
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit(
                USAGE, () -> new StormMain(arguments), storms -> storms.run().isEmpty());
    }

    /** Returns a description of each failing seed. */
    List<String> run() throws IOException, InterruptedException, GeneralSecurityException {
        int total = seeds.values().stream().mapToInt(Queue::size).sum();
        for (Map.Entry<Setup, Queue<Long>> entry : seeds.entrySet()) {
            while (!entry.getValue().isEmpty()) {
                try (StormCluster cluster =
                        new StormCluster(entry.getKey(), StormCluster.build(options), options.text("jvm"))) {
                    cluster.start();
                    runUntilFailure(cluster, entry.getKey(), entry.getValue());
                }
            }
        }
        log("%d of %d seeds failed", failures.size(), total);
        return failures;
    }

    private void runUntilFailure(StormCluster cluster, Setup setup, Queue<Long> remaining)
            throws IOException, InterruptedException {
        Workload workload = new Workload(Dataset.load(cluster));
        log("a cluster is ready (%s)", setup);
        while (!remaining.isEmpty()) {
            long seed = remaining.remove();
            Mix mix = Mix.of(seed, setup.maxValueBytes());
            Storm storm = new Storm(cluster, workload);
            Set<String> violations = storm.run(
                    mix,
                    Duration.ofSeconds(options.number("seconds")),
                    Duration.ofSeconds(options.number("recovery-seconds")),
                    Duration.ofSeconds(options.number("live-seconds")));
            log(
                    "seed %d %s (%s): %s: %s",
                    seed, violations.isEmpty() ? "passed" : "FAILED", setup, mix, storm.summary());
            if (!violations.isEmpty()) {
                String failure = "  " + String.join("\n  ", violations) + "\n  logs: "
                        + cluster.keepLogs("gramme-storm-" + seed + "-");
                System.out.println(failure);
                failures.add("seed " + seed + ":\n" + failure);
                return;
            }
        }
    }
}
