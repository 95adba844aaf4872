package io.gramme.cli.output;

import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;

/** A progress line that is redrawn on stderr. Prints nothing if stderr is not a terminal. */
public final class ProgressBar implements AutoCloseable {
    private static final int WIDTH = 24;
    private static final long BETWEEN_NANOS = 100_000_000L;

    private final Optional<PrintStream> to;
    private final String label;
    private final String unit;
    private final long started = System.nanoTime();
    private long drawn;
    private boolean any;

    public ProgressBar(Console console, String label, String unit) {
        this.to = console.progress();
        this.label = label;
        this.unit = unit;
    }

    /** @param total 0 if unknown */
    public void show(long done, long total) {
        if (isVisible()) {
            show(line(label, unit, done, total, (System.nanoTime() - started) / 1e9));
        }
    }

    /** Whether anything is drawn. */
    public boolean isVisible() {
        return to.isPresent();
    }

    /** Draws a line of text in place of the bar. */
    public void show(String text) {
        long now = System.nanoTime();
        if (to.isEmpty() || (any && now - drawn < BETWEEN_NANOS)) {
            return;
        }
        drawn = now;
        any = true;
        to.get().print("\r\u001b[K" + text);
        to.get().flush();
    }

    /** Formats the bar, percentage, count, rate and remaining time; without a total, only count and rate. */
    public static String line(String label, String unit, long done, long total, double seconds) {
        double rate = seconds > 0 ? done / seconds : 0;
        String speed = String.format(Locale.ROOT, "%,.0f %s/s", rate, unit);
        if (total <= 0) {
            return String.format(Locale.ROOT, "%s  %,d %s  %s", label, done, unit, speed);
        }
        double share = Math.min(1, (double) done / total);
        int full = (int) (share * WIDTH);
        String bar = "█".repeat(full) + "░".repeat(WIDTH - full);
        long left = rate > 0 ? Math.round((total - done) / rate) : 0;
        return String.format(
                Locale.ROOT,
                "%s  %s %3.0f%%  %,d/%,d %s  %s  ETA %d:%02d",
                label,
                bar,
                share * 100,
                done,
                total,
                unit,
                speed,
                left / 60,
                left % 60);
    }

    @Override
    public void close() {
        if (any) {
            to.ifPresent(err -> {
                err.print("\r\u001b[K");
                err.flush();
            });
        }
    }
}
