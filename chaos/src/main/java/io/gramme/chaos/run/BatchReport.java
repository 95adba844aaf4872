package io.gramme.chaos.run;

import io.gramme.chaos.sim.FailureCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Groups the failures of a batch by cause, and computes the failure rate. Not thread-safe. */
final class BatchReport {
    private static final int MAX_EXAMPLE_CHARACTERS = 300;
    private static final int MAX_LISTED_SEEDS = 10;

    private record Group(String example, List<Long> seeds) {}

    private final Map<String, Group> groups = new LinkedHashMap<>();
    private long runs;
    private long failures;

    /**
     * Counts one run, and returns whether it is the first failure with its cause.
     *
     * @param problem its first problem, or {@code null} if it passed
     */
    boolean add(long seed, @Nullable String problem) {
        runs++;
        if (problem == null) {
            return false;
        }
        failures++;
        Group group = groups.computeIfAbsent(FailureCause.of(problem), cause -> new Group(problem, new ArrayList<>()));
        group.seeds.add(seed);
        return group.seeds.size() == 1;
    }

    long failures() {
        return failures;
    }

    /**
     * @param unit the input that varies between the runs: "seed" or "schedule"
     * @param cpuPerRun the mean CPU time of a run, or zero if it is unknown
     */
    List<String> lines(String unit, Duration cpuPerRun) {
        double cpuSeconds = cpuPerRun.toMillis() / 1_000.0;
        List<String> lines = new ArrayList<>();
        lines.add(new FailureRate(failures, runs) + "; distinct causes: " + groups.size()
                + (cpuPerRun.isZero() ? "" : String.format(Locale.ROOT, "; %.2f CPU s per %s", cpuSeconds, unit)));
        List<Group> byFrequency = groups.values().stream()
                .sorted(Comparator.comparingInt(group -> -group.seeds.size()))
                .toList();
        for (Group group : byFrequency) {
            int count = group.seeds.size();
            String cost = String.format(Locale.ROOT, ", one per %.0f CPU s", cpuSeconds * runs / count);
            lines.add("  " + count + " failed" + (cpuPerRun.isZero() ? "" : cost) + ", first with " + unit + "s "
                    + group.seeds.subList(0, Math.min(count, MAX_LISTED_SEEDS)));
            lines.add("    " + group.example.substring(0, Math.min(group.example.length(), MAX_EXAMPLE_CHARACTERS)));
        }
        return lines;
    }
}
