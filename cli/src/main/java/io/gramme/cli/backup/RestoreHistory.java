package io.gramme.cli.backup;

import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.output.Console;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;

/** This user's last restores in place of one bucket, so that a later one can tell their writes from clients'. */
final class RestoreHistory {
    private static final int MAX_RUNS = 8;

    /** How far the nodes' clocks may differ. */
    private static final long SKEW_MILLIS = 2_000;

    /**
     * A run that wrote the state of {@code atMillis} between two later cluster times.
     *
     * @param untilMillis the time after which it spared changes, or {@link Long#MAX_VALUE}
     */
    record Run(long atMillis, long untilMillis, long startMillis, long endMillis) {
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
                .map(start -> Stream.of((start + "," + saved.getProperty(start)).split(","))
                        .mapToLong(Long::parseLong)
                        .toArray())
                .filter(times -> times.length == 4)
                .map(times -> new Run(times[1], times[2], times[0], times[3]))
                .sorted(Comparator.comparingLong(Run::startMillis).reversed())
                .toList();
    }

    /** Adds a run, or replaces the one with the same start. */
    void record(Run run) {
        Properties saved = new Properties();
        runs().stream()
                .filter(earlier -> earlier.startMillis != run.startMillis)
                .limit(MAX_RUNS - 1)
                .forEach(earlier -> put(saved, earlier));
        put(saved, run);
        file.save(saved);
    }

    private static void put(Properties saved, Run run) {
        saved.setProperty(Long.toString(run.startMillis), run.atMillis + "," + run.untilMillis + "," + run.endMillis);
    }
}
