package io.gramme.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A request on a strong key or a lock. Use unique values that are not numbers wherever possible: they reveal which
 * write a read returned, and they keep the search small.
 *
 * @param value the value of a put, or the owner of a lock
 * @param amount the amount of an add. The search is fast only if the pending adds of a key have few different amounts
 * @param expected the condition: {@link #ANY}, {@link #ABSENT}, {@link #PRESENT} or a version
 * @param token the fencing token of a write, or the token of a renewal or release; 0 for none
 * @param earliestExpiry the earliest time at which the value or lease may expire, or {@link #NEVER}
 */
public record StrongCall(
        Kind kind, @Nullable String value, long amount, long expected, long token, long earliestExpiry) {
    public static final long ANY = 0;
    public static final long ABSENT = -1;
    public static final long PRESENT = -2;
    public static final long NEVER = Long.MAX_VALUE;

    /** The operations. A get also reads a lock, and a delete breaks it. */
    public enum Kind {
        GET,
        PUT,
        DELETE,
        ADD,
        ACQUIRE,
        RENEW,
        RELEASE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static StrongCall get() {
        return new StrongCall(Kind.GET, null, 0, ANY, 0, NEVER);
    }

    public static StrongCall put(String value) {
        return new StrongCall(Kind.PUT, value, 0, ANY, 0, NEVER);
    }

    public static StrongCall delete() {
        return new StrongCall(Kind.DELETE, null, 0, ANY, 0, NEVER);
    }

    public static StrongCall add(long amount) {
        return new StrongCall(Kind.ADD, null, amount, ANY, 0, NEVER);
    }

    public static StrongCall acquire(String owner, long earliestExpiry) {
        return new StrongCall(Kind.ACQUIRE, owner, 0, ANY, 0, earliestExpiry);
    }

    public static StrongCall renew(long token, long earliestExpiry) {
        return new StrongCall(Kind.RENEW, null, 0, ANY, token, earliestExpiry);
    }

    public static StrongCall release(long token) {
        return new StrongCall(Kind.RELEASE, null, 0, ANY, token, NEVER);
    }

    /** Adds {@code If-None-Match: *}. */
    public StrongCall ifAbsent() {
        return ifVersion(ABSENT);
    }

    /** Adds {@code If-Match: *}. */
    public StrongCall ifPresent() {
        return ifVersion(PRESENT);
    }

    /**
     * Adds the condition of a compare-and-set. For an ETag, pass the version that came with it. The response that
     * reported the version must be part of the history.
     */
    public StrongCall ifVersion(long version) {
        return new StrongCall(kind, value, amount, version, token, earliestExpiry);
    }

    /** Adds a fencing token. */
    public StrongCall withFencingToken(long fencingToken) {
        return new StrongCall(kind, value, amount, expected, fencingToken, earliestExpiry);
    }

    /** Adds a TTL, as the earliest time at which the value may expire. */
    public StrongCall expiringFrom(long time) {
        return new StrongCall(kind, value, amount, expected, token, time);
    }

    StrongCall withValue(String newValue) {
        return new StrongCall(kind, newValue, amount, expected, token, earliestExpiry);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(kind.toString());
        if (value != null) {
            text.append(kind == Kind.ACQUIRE ? " as " : " ").append(HistoryWriter.quote(value));
        }
        if (kind == Kind.ADD) {
            text.append(' ').append(amount);
        }
        if (expected != ANY) {
            text.append(expected > 0 ? " if version " + expected : expected == ABSENT ? " if absent" : " if present");
        }
        if (token != 0) {
            text.append(" with token ").append(token);
        }
        if (earliestExpiry != NEVER && (kind == Kind.PUT || kind == Kind.ADD)) {
            text.append(" with a TTL");
        }
        return text.toString();
    }
}
