package io.gramme.chaos.system.pauses;

import io.gramme.testkit.load.Threads;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Writes rising numbers to one place, one after another, and knows which of them the place may hold. After a failed
 * write, it waits until that write's timeout has passed, so no failed write may undo the next one. Used by one thread
 * at a time.
 */
final class Writer {
    /** The default of {@code timeouts.request}, and a margin for the stalls that a node does not detect. */
    static final Duration TIMEOUT = Duration.ofMillis(2_500);

    private static final long INTERVAL_MILLIS = 200;

    /** @param lastSentNanos a time after which the client sent no request for this write */
    record Result(boolean isAcknowledged, long lastSentNanos) {}

    /** Writes a number, possibly after deleting the previous one. */
    interface Write {
        Result apply(String number);
    }

    private final String name;
    private final String path;
    private final Write write;
    /** The last acknowledged number, and those of the failed writes since. */
    private final Set<String> possible = new HashSet<>();

    private boolean hasLastWriteFailed;
    private long notBeforeNanos = System.nanoTime();
    private int attempted;
    private int acknowledged;

    /** @param path the path from which the number can be read */
    Writer(String name, String path, Write write) {
        this.name = name;
        this.path = path;
        this.write = write;
    }

    /**
     * Writes while the condition holds, but stops at a success that follows a failure: a late request may now undo that
     * write, and a further write would hide the damage.
     */
    void writeWhile(BooleanSupplier condition) {
        while (condition.getAsBoolean()) {
            if (System.nanoTime() - notBeforeNanos < 0) {
                Threads.sleep(20);
                continue;
            }
            boolean followsFailure = hasLastWriteFailed;
            writeNext();
            if (followsFailure && !hasLastWriteFailed) {
                return;
            }
        }
    }

    private void writeNext() {
        String number = Integer.toString(++attempted);
        Result result = write.apply(number);
        hasLastWriteFailed = !result.isAcknowledged();
        if (result.isAcknowledged()) {
            acknowledged++;
            possible.clear();
            notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);
        } else {
            notBeforeNanos = result.lastSentNanos() + TIMEOUT.toNanos();
        }
        possible.add(number);
    }

    /** Whether these values preserve the last acknowledged write. A failed write since may have deleted it. */
    boolean isPreservedBy(List<String> values) {
        return values.isEmpty() ? hasLastWriteFailed : values.stream().anyMatch(possible::contains);
    }

    /** Accepts the current state, so that an undone write is counted once. */
    void accept(List<String> values) {
        possible.addAll(values);
        hasLastWriteFailed |= values.isEmpty();
    }

    String path() {
        return path;
    }

    int attempted() {
        return attempted;
    }

    int acknowledged() {
        return acknowledged;
    }

    @Override
    public String toString() {
        return name + " (expecting one of " + possible + ")";
    }
}
