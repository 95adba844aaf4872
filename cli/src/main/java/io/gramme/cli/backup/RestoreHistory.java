package io.gramme.cli.backup;

import io.gramme.backup.format.KeyId;
import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.output.Console;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/** This user's last restores in place of one bucket, so that a later one can tell their writes from clients'. */
final class RestoreHistory {
    static final int MAX_RUNS = 8;
    private static final int ENTRY_FIELDS = 6;

    /** How far the nodes' clocks may differ. */
    static final long SKEW_MILLIS = 2_000;

    /**
     * A run that wrote the state of {@code atMillis} between two later cluster times.
     *
     * @param untilMillis the time after which it spared changes, or {@link Long#MAX_VALUE}
     */
    record Run(long atMillis, long untilMillis, long startMillis, long endMillis, KeyFilter keys, boolean withStrong) {
        boolean selects(KeyId key) {
            return keys.test(key) && (withStrong || !key.strong());
        }

        /** Whether a change of this key at this time may be the run's. */
        boolean covers(KeyId key, long millis) {
            return selects(key) && millis >= startMillis - SKEW_MILLIS && !endedBefore(millis);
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
        Properties saved = file.loadAtAnyAge();
        return saved.stringPropertyNames().stream()
                .flatMap(start -> parse(start, saved.getProperty(start, "")).stream())
                .sorted(Comparator.comparingLong(Run::startMillis).reversed())
                .toList();
    }

    /** Adds the runs that are known from a token, unless this machine has recorded them with their exact ends. */
    List<Run> runsWith(List<Run> reported) {
        List<Run> runs = runs();
        Stream<Run> unknown = reported.stream()
                .filter(each -> runs.stream()
                        .noneMatch(run -> run.atMillis == each.atMillis
                                && run.startMillis >= each.startMillis
                                && run.startMillis <= each.endMillis));
        return Stream.concat(runs.stream(), unknown).toList();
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
        saved.setProperty(
                Long.toString(run.startMillis),
                run.atMillis + "," + run.untilMillis + "," + run.endMillis + "," + run.withStrong + ","
                        + run.keys.isExact() + "," + run.keys.prefix());
    }

    /** The writes of a run whose entry is damaged count as clients' writes, which are spared with a warning. */
    private static Optional<Run> parse(String start, String entry) {
        String[] fields = entry.split(",", ENTRY_FIELDS);
        if (fields.length < ENTRY_FIELDS) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Run(
                    Long.parseLong(fields[0]),
                    Long.parseLong(fields[1]),
                    Long.parseLong(start),
                    Long.parseLong(fields[2]),
                    new KeyFilter(fields[5], Boolean.parseBoolean(fields[4])),
                    Boolean.parseBoolean(fields[3])));
        } catch (NumberFormatException damaged) {
            return Optional.empty();
        }
    }
}
