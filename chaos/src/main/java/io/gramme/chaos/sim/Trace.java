package io.gramme.chaos.sim;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The event trace of a simulation. Its running hash is always computed; lines are formatted only for a reader. */
public final class Trace {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final @Nullable Consumer<String> reader;
    private long hash = FNV_OFFSET;
    private long lines;
    private long nowNanos;

    private Trace(@Nullable Consumer<String> reader) {
        this.reader = reader;
    }

    /** A trace that keeps only its hash. */
    public static Trace hashOnly() {
        return new Trace(null);
    }

    /** A trace that gives every line to a reader. */
    public static Trace to(Consumer<String> reader) {
        return new Trace(reader);
    }

    /** Records an event that is about to run. */
    void event(long timeNanos, long sequence, String name) {
        nowNanos = timeNanos;
        mix(timeNanos);
        mix(sequence);
        mix(name);
        if (reader != null) {
            emit(name + " #" + sequence);
        }
    }

    /** Records a notable event with its subject and a relevant number. */
    public void note(String description, String subject, long number) {
        mix(description);
        mix(subject);
        mix(number);
        if (reader != null) {
            emit(description + " " + subject + " " + number);
        }
    }

    /** The hash as 16 hex digits. */
    public String hashText() {
        return String.format("%016x", hash);
    }

    private void emit(String text) {
        Consumer<String> to = reader;
        if (to != null) {
            to.accept(String.format("%d %.6f %s", lines++, nowNanos / 1e9, text));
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
