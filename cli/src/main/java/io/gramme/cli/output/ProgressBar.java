package io.gramme.cli.output;

import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;

/** A progress line that is redrawn on stderr. Prints nothing if stderr is not a terminal. */
public final class ProgressBar implements AutoCloseable {
    private static final int WIDTH = 24;
    private static final long REDRAW_INTERVAL_NANOS = 100_000_000L;

    private final Optional<PrintStream> stream;
    private final String label;
    private final String unit;
    private final long startNanos = System.nanoTime();
    private long lastDrawNanos;
    private boolean hasDrawn;

    public ProgressBar(Console console, String label, String unit) {
        this.stream = console.progressStream();
        this.label = label;
        this.unit = unit;
    }

    /** @param total 0 if unknown */
    public void show(long done, long total) {
        if (isVisible()) {
            show(formatLine(label, unit, done, total, (System.nanoTime() - startNanos) / 1e9));
        }
    }

    /** Whether anything is drawn. */
    public boolean isVisible() {
        return stream.isPresent();
    }

    /** Draws a line of text in place of the bar. */
    public void show(String text) {
        long now = System.nanoTime();
        if (stream.isEmpty() || (hasDrawn && now - lastDrawNanos < REDRAW_INTERVAL_NANOS)) {
            return;
        }
        lastDrawNanos = now;
        hasDrawn = true;
        stream.get().print("\r\u001b[K" + text);
        stream.get().flush();
    }

    /** Formats the bar, percentage, count, rate and remaining time; without a total, only count and rate. */
    public static String formatLine(String label, String unit, long done, long total, double seconds) {
        double rate = seconds > 0 ? done / seconds : 0;
        String speed = String.format(Locale.ROOT, "%,.0f %s/s", rate, unit);
        if (total <= 0) {
            return String.format(Locale.ROOT, "%s  %,d %s  %s", label, done, unit, speed);
        }
        double fraction = Math.min(1, (double) done / total);
        int filledCells = (int) (fraction * WIDTH);
        String bar = "█".repeat(filledCells) + "░".repeat(WIDTH - filledCells);
        long remainingSeconds = rate > 0 ? Math.round((total - done) / rate) : 0;
        return String.format(
                Locale.ROOT,
                "%s  %s %3.0f%%  %,d/%,d %s  %s  ETA %d:%02d",
                label,
                bar,
                fraction * 100,
                done,
                total,
                unit,
                speed,
                remainingSeconds / 60,
                remainingSeconds % 60);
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
