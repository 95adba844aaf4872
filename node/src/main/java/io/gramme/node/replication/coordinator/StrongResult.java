package io.gramme.node.replication.coordinator;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link StrongRequest}. */
public sealed interface StrongResult
        permits StrongResult.Read,
                StrongResult.State,
                StrongResult.Applied,
                StrongResult.Refused,
                StrongResult.OutsideReceiptWindow,
                RequestFailure {
    /** @param value the key's value, whose timestamp is its version; {@code null} if the key is absent */
    record Read(@Nullable Sibling value) implements StrongResult {
        /** The value as a view, whose context is empty. */
        public LiveView view() {
            return new LiveView(value == null ? List.of() : List.of(value), CausalContext.EMPTY);
        }
    }

    /**
     * The result of a change feed's read.
     *
     * @param version the key's value or tombstone; {@code null} if the key has no record
     * @param timestamp no record with this timestamp or a lower one can become the key's state later
     * @param fence the highest fencing token of an accepted write, or 0
     * @param lockToken the highest token of a lease that the key's receipts still record, or 0
     */
    record State(@Nullable Sibling version, long timestamp, long fence, long lockToken) implements StrongResult {}

    /**
     * A change was applied, by this attempt or an earlier one.
     *
     * @param sumOrToken the sum of an add or the token of a lease; otherwise 0
     * @param owner the owner of a renewed lease, if it still holds the lock; otherwise empty
     */
    record Applied(Dot dot, long sumOrToken, String owner) implements StrongResult {
        public Applied(Dot dot, long sumOrToken) {
            this(dot, sumOrToken, "");
        }

        /** The version that the change created. */
        public long version() {
            return dot.counter();
        }

        public String etag() {
            return LiveView.etagOf(dot);
        }
    }

    /**
     * A change was not applied. If the attempt was a repeat, no other attempt was or will be applied either.
     *
     * @param current the key's value, without its bytes unless it is a lease; {@code null} if the key is absent
     */
    record Refused(Refusal reason, @Nullable Sibling current) implements StrongResult {}

    /**
     * The key's receipts do not reach back to the attempt's {@code since}, or that is far in the future.
     *
     * @param since the version to use in a new request
     * @param outcome unknown if an earlier attempt may have been applied
     */
    record OutsideReceiptWindow(long since, Outcome outcome) implements StrongResult {}

    /** The reasons to refuse a change. Their codes and texts must not change. */
    enum Refusal {
        PRECONDITION_FAILED(1, "precondition-failed"),
        FENCED(2, "fenced"),
        /** The value is not a decimal 64-bit integer, or the sum would not be one. */
        NOT_A_NUMBER(3, "not-a-number"),
        LOCK_HELD(4, "lock-held"),
        LOCK_LOST(5, "lock-lost"),
        /** A put or add found a lease, or an acquire found an ordinary value. */
        CONFLICT(6, "conflict"),
        QUOTA_EXCEEDED(7, "quota-exceeded");

        private final int code;
        private final String text;

        Refusal(int code, String text) {
            this.code = code;
            this.text = text;
        }

        /** The verdict in a receipt. */
        public int code() {
            return code;
        }

        /** The problem type in the API. */
        public String text() {
            return text;
        }
    }
}
