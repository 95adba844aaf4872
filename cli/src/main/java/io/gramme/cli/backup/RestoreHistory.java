package io.gramme.cli.backup;

import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.output.Console;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Properties;

/** This user's last restores in place of one bucket, so that a later one can tell their writes from clients'. */
final class RestoreHistory {
    private static final int MAX_RUNS = 8;

    /** How far the nodes' clocks may differ. */
    private static final long SKEW_MILLIS = 2_000;

    /** A run that wrote the state of {@code atMillis} between two later cluster times. */
    record Run(long atMillis, long startMillis, long endMillis) {
        boolean covers(long millis) {
            return millis >= startMillis - SKEW_MILLIS && !endedBefore(millis);
        }

        boolean endedBefore(long millis) {
            return endMillis + SKEW_MILLIS < millis;
        }
    }

    private final ResumeCheckpoint file;

    RestoreHistory(Console console, String cluster, String bucket) {
        file = new ResumeCheckpoint(console, "restored", cluster, bucket);
    }

    /** Newest first. */
    List<Run> runs() {
        Properties saved = Objects.requireNonNullElseGet(file.load(), Properties::new);
        return saved.stringPropertyNames().stream()
                .map(start -> (start + "," + saved.getProperty(start)).split(","))
                .map(times -> new Run(Long.parseLong(times[1]), Long.parseLong(times[0]), Long.parseLong(times[2])))
                .sorted(Comparator.comparingLong(Run::startMillis).reversed())
                .toList();
    }

    /** Adds a run, or replaces the one with the same start. */
    void record(Run run) {
        Properties saved = new Properties();
        runs().stream().limit(MAX_RUNS - 1).forEach(earlier -> put(saved, earlier));
        put(saved, run);
        file.save(saved);
    }

    private static void put(Properties saved, Run run) {
        saved.setProperty(Long.toString(run.startMillis), run.atMillis + "," + run.endMillis);
    }
}
