package io.gramme.node.api.http.exchange;

import io.gramme.node.replication.coordinator.WriteRequest.Attempt;
import io.vertx.core.http.HttpMethod;
import org.jspecify.annotations.Nullable;

/** Interprets {@code Gramme-Repeat}, which marks an attempt that follows one with an unknown outcome. */
public final class Repeats {
    private Repeats() {}

    /** Whether a header marks a repeat. An invalid value does, so that its rejection has an unknown outcome too. */
    public static boolean isMarked(@Nullable String header) {
        return header != null && !header.strip().equalsIgnoreCase("false");
    }

    /** Returns the attempt that a header marks. */
    public static Attempt attempt(@Nullable String header) {
        if (header == null || !isMarked(header)) {
            return Attempt.FIRST;
        }
        return header.strip().equalsIgnoreCase("late") ? Attempt.LATE : Attempt.REPEAT;
    }

    /** Whether a request with this method may change data. */
    public static boolean isChange(HttpMethod method) {
        return !method.equals(HttpMethod.GET) && !method.equals(HttpMethod.HEAD) && !method.equals(HttpMethod.OPTIONS);
    }

    /** Adapts the outcome of a problem to a request with this method and {@code Gramme-Repeat} header. */
    static Problem adapt(Problem problem, HttpMethod method, @Nullable String header) {
        return isMarked(header) && isChange(method) ? problem.ofRepeat() : problem;
    }
}
