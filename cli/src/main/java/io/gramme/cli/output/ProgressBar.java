package io.gramme.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The phase, rate and remaining time of a command, on stderr: redrawn on a terminal, and else once a minute. */
public final class ProgressBar implements AutoCloseable {
    private static final int WIDTH = 24;
    private static final long REDRAW_INTERVAL_NANOS = 100_000_000L;
    private static final long NOTE_INTERVAL_NANOS = 60_000_000_000L;

    /** The rate is that of the last one to two such periods, so that the skipped part of a resumed job drops out. */
    private static final long RATE_PERIOD_NANOS = 30_000_000_000L;

    private final Console console;
    private final Optional<PrintStream> stream;
    private final String label;
    private final String unit;
    private final LongSupplier nanos;
    private Sample older;
    private Sample newer;
    private @Nullable Position first;
    private long dueNanos;
    private boolean hasDrawn;

    private record Sample(long nanos, long done) {}

    private record Position(long done, double fraction) {}

    public ProgressBar(Console console, String label, String unit) {
        this(console, label, unit, System::nanoTime);
    }

    ProgressBar(Console console, String label, String unit, LongSupplier nanos) {
        this.console = console;
        this.stream = console.progressStream();
        this.label = label;
        this.unit = unit;
        this.nanos = nanos;
        this.older = new Sample(nanos.getAsLong(), 0);
        this.newer = older;
        this.dueNanos = older.nanos + (stream.isPresent() ? 0 : NOTE_INTERVAL_NANOS);
    }

    /** @param total 0 if unknown */
    public void show(long done, long total) {
        long now = nanos.getAsLong();
        if (now - newer.nanos >= RATE_PERIOD_NANOS) {
            older = newer;
            newer = new Sample(now, done);
        }
        draw(
                now,
                () -> formatLine(label, unit, done, total, (done - older.done) * 1e9 / Math.max(1, now - older.nanos)));
    }

    /**
     * Estimates the total from the node's position among the keys. A resumed job does not begin at 0.
     *
     * @param fraction the finished part of the whole job, or 0 if unknown
     */
    public void showAt(long done, double fraction) {
        first = first == null || fraction < first.fraction ? new Position(done, fraction) : first;
        double advance = fraction - first.fraction;
        show(done, advance > 0 ? done + Math.round((done - first.done) * (1 - fraction) / advance) : 0);
    }

    /** Shows a line of text in place of the bar. */
    public void show(String text) {
        draw(nanos.getAsLong(), () -> text);
    }

    /** Whether the line is redrawn. */
    public boolean isVisible() {
        return stream.isPresent();
    }

    private void draw(long now, Supplier<String> line) {
        if (now - dueNanos < 0) {
            return;
        }
        dueNanos = now + (stream.isPresent() ? REDRAW_INTERVAL_NANOS : NOTE_INTERVAL_NANOS);
        if (stream.isEmpty()) {
            console.note(line.get().replaceAll("[█░]+ +", ""));
            return;
        }
        hasDrawn = true;
        stream.get().print("\r\u001b[K" + line.get());
        stream.get().flush();
    }

    /** Formats the bar, percentage, count, rate and remaining time; without a total, only count and rate. */
    public static String formatLine(String label, String unit, long done, long total, double perSecond) {
        String speed = String.format(Locale.ROOT, "%,.0f %s/s", perSecond, unit);
        if (total <= 0) {
            return String.format(Locale.ROOT, "%s  %,d %s  %s", label, done, unit, speed);
        }
        double fraction = Math.min(1, (double) done / total);
        int filledCells = (int) (fraction * WIDTH);
        String bar = "█".repeat(filledCells) + "░".repeat(WIDTH - filledCells);
        String remaining = perSecond > 0 ? formatTime(Math.round(Math.max(0, total - done) / perSecond)) : "-";
        return String.format(
                Locale.ROOT,
                "%s  %s %3.0f%%  %,d/%,d %s  %s  ETA %s",
                label,
                bar,
                fraction * 100,
                done,
                total,
                unit,
                speed,
                remaining);
    }

    /** Formats the pace in a node's status of an index or a backup. Empty if the status has none. */
    public static String formatPace(JsonNode status) {
        if (!status.has("remainingSeconds")) {
            return "";
        }
        return String.format(
                Locale.ROOT,
                "%d%% done, %.2f%% a minute, ETA %s",
                (int) (100 * status.path("progress").asDouble()),
                100 * 60 * status.path("progressPerSecond").asDouble(),
                formatTime(status.path("remainingSeconds").asLong()));
    }

    private static String formatTime(long seconds) {
        return seconds < 3_600
                ? String.format(Locale.ROOT, "%d:%02d", seconds / 60, seconds % 60)
                : String.format(Locale.ROOT, "%d:%02d:%02d", seconds / 3_600, seconds / 60 % 60, seconds % 60);
    }

    @Override
    public void close() {
        if (hasDrawn) {
            stream.ifPresent(err -> {
                err.print("\r\u001b[K");
                err.flush();
            });
        }
    }
}
