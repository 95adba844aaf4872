package io.gramme.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The definite response to a {@link StrongCall}. Details that the client did not receive are {@code null} or 0.
 *
 * @param value the value that was read, the sum of an add, or the owner of a lock
 * @param version the key's version; for an acquired or a held lock, its token
 */
public record StrongReply(Status status, @Nullable String value, long version) {
    /** Success, or the problem type of a refusal. */
    public enum Status {
        OK,
        KEY_NOT_FOUND,
        /** Refuses an acquire, and is the result of reading a lock that is held. */
        LOCK_HELD,
        LOCK_LOST,
        PRECONDITION_FAILED,
        FENCED,
        NOT_A_NUMBER,
        CONFLICT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** A change was applied. The version of an acquire is its token. */
    public static StrongReply applied(long version) {
        return new StrongReply(Status.OK, null, version);
    }

    /** A get returned a value, or an add returned a sum. */
    public static StrongReply value(String value, long version) {
        return new StrongReply(Status.OK, value, version);
    }

    /** A get found neither a value nor a lock. */
    public static StrongReply absent() {
        return refused(Status.KEY_NOT_FOUND);
    }

    /** A get or an acquire found the lock held. */
    public static StrongReply lockHeld(@Nullable String owner, long token) {
        return new StrongReply(Status.LOCK_HELD, owner, token);
    }

    /** A condition failed on a key that exists with this version. */
    public static StrongReply versionMismatch(long currentVersion) {
        return new StrongReply(Status.PRECONDITION_FAILED, null, currentVersion);
    }

    /** A refusal without details. */
    public static StrongReply refused(Status reason) {
        return new StrongReply(reason, null, 0);
    }

    @Override
    public String toString() {
        return status
                + (value == null ? "" : " " + HistoryWriter.quote(value))
                + (version == 0 ? "" : (status == Status.LOCK_HELD ? ", token " : ", version ") + version);
    }
}
