package io.gramme.chaos.sim;

import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The event trace of a simulation. Its running hash is always computed; lines are formatted only if there is a sink.
 */
public final class Trace {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final @Nullable Consumer<String> sink;
    private long hash = FNV_OFFSET;
    private long lineCount;
    private long nowNanos;

    private Trace(@Nullable Consumer<String> sink) {
        this.sink = sink;
    }

    /** A trace that keeps only its hash. */
    public static Trace hashOnly() {
        return new Trace(null);
    }

    /** A trace that passes every line to a sink. */
    public static Trace to(Consumer<String> sink) {
        return new Trace(sink);
    }

    /** Records an event that is about to run. */
    void recordEvent(long timeNanos, long sequence, String name) {
        nowNanos = timeNanos;
        mix(timeNanos);
        mix(sequence);
        mix(name);
        if (sink != null) {
            emit(name + " #" + sequence);
        }
    }

    /** Records a notable event with its subject and a relevant number. */
    public void record(String description, String subject, long number) {
        mix(description);
        mix(subject);
        mix(number);
        if (sink != null) {
            emit(description + " " + subject + " " + number);
        }
    }

    /** The hash as 16 hex digits. */
    public String hashText() {
        return String.format(Locale.ROOT, "%016x", hash);
    }

    private void emit(String text) {
        Consumer<String> current = sink;
        if (current != null) {
            current.accept(String.format(Locale.ROOT, "%d %.6f %s", lineCount++, nowNanos / 1e9, text));
        }
    }

    private void mix(String text) {
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        hash = (hash ^ 0xff) * FNV_PRIME;
    }

    private void mix(long value) {
        hash = (hash ^ value) * FNV_PRIME;
        hash ^= hash >>> 29;
    }
}
