package io.gramme.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The phase, rate and remaining time of a command, on stderr: redrawn on a terminal, and else printed once a minute. A
 * timer does that, so a stall shows as a falling rate. Thread-safe.
 */
public final class ProgressBar implements AutoCloseable {
    /** The label of a bar that shows nothing. */
    public static final String HIDDEN = "";

    private static final int LINE_CHARS = 79;
    private static final int CELLS = 24;
    private static final int FEW_CELLS = 8;
    private static final long REDRAW_MILLIS = 200;
    private static final long NOTE_MILLIS = 60_000;
    private static final long MIN_RATE_NANOS = 1_000_000_000L;

    /** The rate is that of the last one to two such periods, so that the skipped part of a resumed job drops out. */
    private static final long RATE_PERIOD_NANOS = 20_000_000_000L;

    private final Console console;
    private final String label;
    private final String unit;
    private final LongSupplier nanos;
    private Sample older;
    private Sample newer;
    private @Nullable Position first;
    private Supplier<String> line = () -> "";
    private @Nullable Timer timer;
    private boolean isClosed;

    private record Sample(long nanos, long done) {}

    private record Position(long done, double fraction) {}

    public ProgressBar(Console console, String label, String unit) {
        this(console, label, unit, System::nanoTime);
    }

    ProgressBar(Console console, String label, String unit, LongSupplier nanos) {
        this.console = console;
        this.label = label;
        this.unit = unit;
        this.nanos = nanos;
        this.older = new Sample(nanos.getAsLong(), 0);
        this.newer = older;
    }

    /** @param total 0 if unknown */
    public void show(long done, long total) {
        follow(() -> done, () -> total);
    }

    /** Shows counters that other threads advance. */
    public void follow(LongSupplier done, LongSupplier total) {
        setLine(() -> {
            long count = done.getAsLong();
            return formatLine(count, total.getAsLong(), rate(count), isVisible());
        });
    }

    /**
     * Estimates the total from the node's position among the keys. A resumed job does not begin at 0.
     *
     * @param fraction the finished part of the whole job, or 0 if unknown
     */
    public synchronized void showAt(long done, double fraction) {
        first = first == null || fraction < first.fraction ? new Position(done, fraction) : first;
        double advance = fraction - first.fraction;
        show(done, advance > 0 ? done + Math.round((done - first.done) * (1 - fraction) / advance) : 0);
    }

    /** Shows a line of text in place of the bar. */
    public void show(String text) {
        setLine(() -> text);
    }

    /** Whether the line is redrawn. */
    public boolean isVisible() {
        return console.drawsProgress();
    }

    private synchronized void setLine(Supplier<String> next) {
        line = next;
        if (timer == null && !isClosed && !label.equals(HIDDEN)) {
            timer = new Timer("progress", true);
            long periodMillis = isVisible() ? REDRAW_MILLIS : NOTE_MILLIS;
            TimerTask task = new TimerTask() {
                @Override
                public void run() {
                    draw();
                }
            };
            timer.schedule(task, periodMillis, periodMillis);
            if (isVisible()) {
                draw();
            }
        }
    }

    synchronized void draw() {
        if (!isClosed && isVisible()) {
            console.drawProgress(line.get());
        } else if (!isClosed) {
            console.note(line.get());
        }
    }

    /** Returns NaN until there is a meaningful rate. */
    private double rate(long done) {
        long now = nanos.getAsLong();
        if (now - newer.nanos >= RATE_PERIOD_NANOS) {
            older = newer;
            newer = new Sample(now, done);
        }
        return now - older.nanos < MIN_RATE_NANOS ? Double.NaN : (done - older.done) * 1e9 / (now - older.nanos);
    }

    /** Without a total, the line has only count and rate. The cells take the room that a narrow terminal has left. */
    String formatLine(long done, long total, double perSecond, boolean withCells) {
        String speed =
                (Double.isNaN(perSecond) ? "-" : String.format(Locale.ROOT, "%,.0f", perSecond)) + " " + unit + "/s";
        if (total <= 0) {
            return String.format(Locale.ROOT, "%s  %,d %s  %s", label, done, unit, speed);
        }
        double fraction = Math.min(1, (double) done / total);
        String remaining = perSecond > 0 ? formatTime(Math.round(Math.max(0, total - done) / perSecond)) : "-";
        String figures = String.format(
                Locale.ROOT, "%d%%  %,d/%,d  %s  ETA %s", (int) (fraction * 100), done, total, speed, remaining);
        int room = withCells ? LINE_CHARS - label.length() - figures.length() - 3 : 0;
        int cells = room >= CELLS ? CELLS : room >= FEW_CELLS ? FEW_CELLS : 0;
        int filled = (int) (fraction * cells);
        return label + "  " + "█".repeat(filled) + "░".repeat(cells - filled) + (cells == 0 ? "" : " ") + figures;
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
    public synchronized void close() {
        isClosed = true;
        if (timer != null) {
            timer.cancel();
            console.clearProgress();
        }
    }
}
