package io.gramme.chaos.system.moves;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The measurements of one move.
 *
 * @param baseline the baseline before the move
 * @param moving the latencies during the move
 * @param seconds the duration of the move
 * @param partitionsPerNode the minimum and maximum number of partitions per node afterwards
 * @param retried the number of failed attempts that were retried
 * @param failed the number of requests that failed permanently
 */
record MoveResult(
        String scenario,
        ClientLatencies baseline,
        ClientLatencies moving,
        double maxMillis,
        double seconds,
        String partitionsPerNode,
        long retried,
        long failed) {
    private static final int COLUMNS = 12;

    /**
     * The latencies that clients observed.
     *
     * @param p99Millis the p99 of all requests
     * @param stallFreeP99Millis the p99 of the requests that no machine stall affected
     * @param stallMillisPerSecond the stall time per second
     */
    record ClientLatencies(double p99Millis, double stallFreeP99Millis, double stallMillisPerSecond) {}

    String toLine() {
        return String.format(
                Locale.ROOT,
                "%s;%.1f;%.1f;%.1f;%.1f;%.1f;%.1f;%.1f;%.1f;%s;%d;%d",
                scenario,
                baseline.p99Millis,
                baseline.stallFreeP99Millis,
                baseline.stallMillisPerSecond,
                moving.p99Millis,
                moving.stallFreeP99Millis,
                moving.stallMillisPerSecond,
                maxMillis,
                seconds,
                partitionsPerNode,
                retried,
                failed);
    }

    /** @throws IllegalArgumentException if the line is not in the format of {@link #toLine()} */
    static MoveResult parse(String line) {
        String[] cells = line.split(";", -1);
        if (cells.length != COLUMNS) {
            throw new IllegalArgumentException(line + ": " + cells.length + " columns, not " + COLUMNS);
        }
        return new MoveResult(
                cells[0],
                parseLatencies(cells, 1),
                parseLatencies(cells, 4),
                Double.parseDouble(cells[7]),
                Double.parseDouble(cells[8]),
                cells[9],
                Long.parseLong(cells[10]),
                Long.parseLong(cells[11]));
    }

    private static ClientLatencies parseLatencies(String[] cells, int firstColumn) {
        return new ClientLatencies(
                Double.parseDouble(cells[firstColumn]),
                Double.parseDouble(cells[firstColumn + 1]),
                Double.parseDouble(cells[firstColumn + 2]));
    }

    /** Formats one row per scenario, with medians across passes and error totals. */
    static String table(List<MoveResult> results) {
        StringBuilder text = new StringBuilder();
        text.append("| move | passes | quiet p99 ms | p99 ms during the move | both without the machine's stalls"
                + " | stalls ms/s | slowest request ms | seconds | partitions per node | retried | failed |\n"
                + "|---|---|---|---|---|---|---|---|---|---|---|\n");
        for (String scenario :
                results.stream().map(MoveResult::scenario).distinct().toList()) {
            List<MoveResult> passes = results.stream()
                    .filter(result -> result.scenario.equals(scenario))
                    .toList();
            double baselineP99 = median(passes, one -> one.baseline.p99Millis);
            double movingP99 = median(passes, one -> one.moving.p99Millis);
            double stallFreeBaseline = median(passes, one -> one.baseline.stallFreeP99Millis);
            double stallFreeMoving = median(passes, one -> one.moving.stallFreeP99Millis);
            text.append(String.format(
                    Locale.ROOT,
                    "| %s | %d | %.1f | %.1f | %.1f, %.1f | %.0f, %.0f | %.0f | %.0f | %s | %d | %d |%n",
                    scenario,
                    passes.size(),
                    baselineP99,
                    movingP99,
                    stallFreeBaseline,
                    stallFreeMoving,
                    median(passes, one -> one.baseline.stallMillisPerSecond),
                    median(passes, one -> one.moving.stallMillisPerSecond),
                    passes.stream().mapToDouble(MoveResult::maxMillis).max().orElse(0),
                    median(passes, MoveResult::seconds),
                    String.join(
                            ", ",
                            passes.stream()
                                    .map(MoveResult::partitionsPerNode)
                                    .distinct()
                                    .toList()),
                    passes.stream().mapToLong(MoveResult::retried).sum(),
                    passes.stream().mapToLong(MoveResult::failed).sum()));
        }
        return text.toString();
    }

    /** Describes the p99 during the move and its baseline. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "p99 %.1f ms, quiet %.1f; without the machine's stalls (%.0f and %.0f ms/s) %.1f, quiet %.1f",
                moving.p99Millis,
                baseline.p99Millis,
                moving.stallMillisPerSecond,
                baseline.stallMillisPerSecond,
                moving.stallFreeP99Millis,
                baseline.stallFreeP99Millis);
    }

    private static double median(List<MoveResult> results, ToDoubleFunction<MoveResult> metric) {
        double[] sorted = results.stream().mapToDouble(metric).sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
