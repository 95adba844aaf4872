package io.gramme.node.api.http.exchange;

import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.vertx.core.http.HttpMethod;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Interprets {@code Gramme-Repeat}, which marks an attempt that follows one with an unknown outcome. */
public final class RepeatHeader {
    private static final Pattern VALID_VALUE = Pattern.compile("(?i)\\s*(true|false|late)\\s*");

    private RepeatHeader() {}

    /**
     * Returns the error in a value that cannot take effect, or {@code null}.
     *
     * @param name the header or member that holds the value
     * @param idNames the headers or members that identify a write
     */
    public static @Nullable Problem validate(String name, @Nullable String value, boolean hasWriteId, String idNames) {
        if (value != null && !VALID_VALUE.matcher(value).matches()) {
            return Problem.invalidParameter(name + " is " + value + "; use true, false or late");
        }
        return isRepeat(value) && !hasWriteId
                ? Problem.invalidParameter(name + " requires the " + idNames
                        + " of the first attempt; without it, the write could be applied twice")
                : null;
    }

    /** Whether a header marks a repeat. An invalid value does, so that its rejection has an unknown outcome too. */
    public static boolean isRepeat(@Nullable String header) {
        return header != null && !header.strip().equalsIgnoreCase("false");
    }

    /** Returns the attempt that a header marks. */
    public static RetryStatus retryStatus(@Nullable String header, CopyRisk risk) {
        if (header == null || !isRepeat(header)) {
            return risk == CopyRisk.WITH_ID ? RetryStatus.POSSIBLE_COPY : RetryStatus.FIRST;
        }
        return header.strip().equalsIgnoreCase("late") ? RetryStatus.LATE : RetryStatus.REPEAT;
    }

    /** Whether a request with this method may change data. */
    public static boolean isMutating(HttpMethod method) {
        return !method.equals(HttpMethod.GET) && !method.equals(HttpMethod.HEAD) && !method.equals(HttpMethod.OPTIONS);
    }

    /** Adapts the outcome of a problem to a request with this method and {@code Gramme-Repeat} header. */
    static Problem adjustOutcome(Problem problem, HttpMethod method, @Nullable String header) {
        return isRepeat(header) && isMutating(method) ? problem.forRepeat() : problem;
    }
}
