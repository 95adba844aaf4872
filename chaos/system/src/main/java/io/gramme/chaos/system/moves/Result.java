package io.gramme.chaos.system.moves;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The measurements of one move.
 *
 * @param quiet the baseline before the move
 * @param moving the latencies during the move
 * @param seconds the duration of the move
 * @param spread the minimum and maximum number of partitions per node afterwards
 * @param retried the number of failed attempts that were retried
 * @param failed the number of requests that failed permanently
 */
record Result(
        String scene,
        Felt quiet,
        Felt moving,
        double maxMillis,
        double seconds,
        String spread,
        long retried,
        long failed) {
    private static final int COLUMNS = 12;

    /**
     * The latencies that clients observed.
     *
     * @param p99Millis the p99 of all requests
     * @param clearMillis the p99 of the requests that no machine stall affected
     * @param stalledMillis the stall time per second
     */
    record Felt(double p99Millis, double clearMillis, double stalledMillis) {}

    String line() {
        return String.format(
                Locale.ROOT,
                "%s;%.1f;%.1f;%.1f;%.1f;%.1f;%.1f;%.1f;%.1f;%s;%d;%d",
                scene,
                quiet.p99Millis,
                quiet.clearMillis,
                quiet.stalledMillis,
                moving.p99Millis,
                moving.clearMillis,
                moving.stalledMillis,
                maxMillis,
                seconds,
                spread,
                retried,
                failed);
    }

    /** @throws IllegalArgumentException if the line is not in the format of {@link #line()} */
    static Result parse(String line) {
        String[] cells = line.split(";", -1);
        if (cells.length != COLUMNS) {
            throw new IllegalArgumentException(line + ": " + cells.length + " columns, not " + COLUMNS);
        }
        return new Result(
                cells[0],
                parseImpact(cells, 1),
                parseImpact(cells, 4),
                Double.parseDouble(cells[7]),
                Double.parseDouble(cells[8]),
                cells[9],
                Long.parseLong(cells[10]),
                Long.parseLong(cells[11]));
    }

    private static Felt parseImpact(String[] cells, int first) {
        return new Felt(
                Double.parseDouble(cells[first]),
                Double.parseDouble(cells[first + 1]),
                Double.parseDouble(cells[first + 2]));
    }

    /** Formats one row per scene, with medians across passes and error totals. */
    static String table(List<Result> results) {
        StringBuilder text = new StringBuilder();
        text.append("| move | passes | quiet p99 ms | p99 ms during the move | both without the machine's stalls"
                + " | stalls ms/s | slowest request ms | seconds | partitions per node | retried | failed |\n"
                + "|---|---|---|---|---|---|---|---|---|---|---|\n");
        for (String scene : results.stream().map(Result::scene).distinct().toList()) {
            List<Result> of =
                    results.stream().filter(one -> one.scene.equals(scene)).toList();
            double quiet = median(of, one -> one.quiet.p99Millis);
            double moving = median(of, one -> one.moving.p99Millis);
            double clearQuiet = median(of, one -> one.quiet.clearMillis);
            double clearMoving = median(of, one -> one.moving.clearMillis);
            text.append(String.format(
                    Locale.ROOT,
                    "| %s | %d | %.1f | %.1f | %.1f, %.1f | %.0f, %.0f | %.0f | %.0f | %s | %d | %d |%n",
                    scene,
                    of.size(),
                    quiet,
                    moving,
                    clearQuiet,
                    clearMoving,
                    median(of, one -> one.quiet.stalledMillis),
                    median(of, one -> one.moving.stalledMillis),
                    of.stream().mapToDouble(Result::maxMillis).max().orElse(0),
                    median(of, Result::seconds),
                    String.join(", ", of.stream().map(Result::spread).distinct().toList()),
                    of.stream().mapToLong(Result::retried).sum(),
                    of.stream().mapToLong(Result::failed).sum()));
        }
        return text.toString();
    }

    /** Describes the p99 during the move and its baseline. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "p99 %.1f ms, quiet %.1f; without the machine's stalls (%.0f and %.0f ms/s) %.1f, quiet %.1f",
                moving.p99Millis,
                quiet.p99Millis,
                moving.stalledMillis,
                quiet.stalledMillis,
                moving.clearMillis,
                quiet.clearMillis);
    }

    private static double median(List<Result> results, ToDoubleFunction<Result> of) {
        double[] sorted = results.stream().mapToDouble(of).sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
