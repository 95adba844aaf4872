package io.gramme.chaos.oracle;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One logical write and all its attempts. Retries carry the same id, content and context. */
public final class LogicalWrite {
    private final int number;
    private final Key key;
    private final Content content;
    private final @Nullable CausalContext context;
    private final @Nullable RequestId id;
    private final boolean ifAbsent;
    private final List<Try> tries = new ArrayList<>();
    private BooleanSupplier mayGetTtl = () -> false;
    private boolean hasAssignedTtl;
    private boolean forced;
    private List<Sibling> matched = List.of();
    /** Covers all that the observed attempts of a forced delete have replaced. */
    private @Nullable CausalContext forcedBound;
    /** The context of the quorum read, once a response has shown it. */
    private CausalContext adopted = CausalContext.EMPTY;

    /**
     * The write as the client specifies it.
     *
     * @param context the client's causal context, or {@code null} for a blind write
     * @param ifAbsent whether it is conditional on a quorum read finding no value; it then replaces the tombstones and
     *     expired versions that this read returned
     */
    public record WriteSpec(
            Key key,
            Content content,
            @Nullable CausalContext context,
            @Nullable RequestId id,
            boolean ifAbsent) {}

    /** The state of one attempt. */
    public enum State {
        /** No response so far; there may never be one. */
        OPEN,
        /** The node acknowledged the write. */
        ACKED,
        /** The node reported that nothing was sent or applied. */
        NONE,
        /** The node reported that the write may have been applied. */
        MAYBE
    }

    /** One attempt, sent to one node. */
    public static final class Try {
        private final long startNanos;
        private final long budgetNanos;
        private final String region;
        private Reach reach = Reach.NONE;
        private State state = State.OPEN;
        private @Nullable Dot dot;
        private @Nullable AchievedQuorum achieved;

        Try(long startNanos, int budgetMillis, String region) {
            this.region = region;
            this.startNanos = startNanos;
            this.budgetNanos = budgetMillis * 1_000_000L;
        }

        /** The dot in the response. */
        public @Nullable Dot dot() {
            return dot;
        }

        public @Nullable AchievedQuorum achieved() {
            return achieved;
        }

        /** The time of the acknowledgement. */
        public long ackedNanos() {
            return reach.nanos();
        }

        Reach reach() {
            return reach;
        }

        void ack(Dot named, AchievedQuorum reached, Reach owners) {
            state = State.ACKED;
            dot = named;
            achieved = reached;
            reach = owners;
        }

        void fail(State failed) {
            state = failed;
        }
    }

    LogicalWrite(int number, WriteSpec spec) {
        this.number = number;
        this.key = spec.key;
        this.content = spec.content;
        this.context = spec.context;
        this.id = spec.id;
        this.ifAbsent = spec.ifAbsent && spec.context == null;
    }

    public Key key() {
        return key;
    }

    public Content content() {
        return content;
    }

    /** The client's causal context, or {@code null} for a blind write. */
    public @Nullable CausalContext context() {
        return context;
    }

    /** Whether the write had no context and used that of the coordinator's not-found read. */
    public boolean isIfAbsent() {
        return ifAbsent;
    }

    void mayGetTtl(BooleanSupplier condition) {
        mayGetTtl = condition;
    }

    void onSeen(Content stored) {
        hasAssignedTtl |= stored.expiryMillis() != 0;
    }

    /** The content with its earliest possible expiry. If the bucket's TTL may apply, that is any time. */
    Content shortestLived() {
        boolean inherits =
                !content.tombstone() && content.expiryMillis() == 0 && (hasAssignedTtl || mayGetTtl.getAsBoolean());
        return inherits ? content.expiringAt(1) : content;
    }

    public @Nullable RequestId id() {
        return id;
    }

    public List<Try> tries() {
        return tries;
    }

    Try newTry(long nowNanos, int budgetMillis, String region) {
        Try next = new Try(nowNanos, budgetMillis, region);
        tries.add(next);
        return next;
    }

    /** Whether any attempt may have been applied. */
    public boolean mayHaveApplied() {
        return tries.stream().anyMatch(one -> one.state != State.NONE);
    }

    /** The number of attempts that may have been applied. */
    int changes() {
        return (int) tries.stream().filter(one -> one.state != State.NONE).count();
    }

    /** Whether any attempt was acknowledged. */
    public boolean isAcked() {
        return tries.stream().anyMatch(one -> one.state == State.ACKED);
    }

    /** Whether an attempt may have been applied under a dot that no response has reported. */
    boolean isIndeterminate() {
        return tries.stream().anyMatch(one -> one.state == State.OPEN || one.state == State.MAYBE);
    }

    /** The time of the first attempt. */
    long startNanos() {
        return tries.isEmpty() ? Long.MAX_VALUE : tries.get(0).startNanos;
    }

    /**
     * The time at which all attempts have timed out, and a majority of the owners has acknowledged the write in each
     * region that received an attempt, because a late attempt looks for the others only in its own. That may be never.
     */
    long settledNanos() {
        return tries.stream()
                .mapToLong(one -> Math.max(one.startNanos + one.budgetNanos, firstMajorityNanos(one.region)))
                .max()
                .orElse(Long.MAX_VALUE);
    }

    private long firstMajorityNanos(String region) {
        return tries.stream()
                .filter(one -> one.reach.hasMajorityIn(region))
                .mapToLong(Try::ackedNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Makes this a delete of whatever its coordinator reads. */
    public void force() {
        forced = true;
    }

    public boolean isForced() {
        return forced;
    }

    /** Makes this a write that may replace only the live versions of a view. */
    public void ifMatch(LiveView view) {
        matched = view.siblings();
    }

    /** Takes the context of the first observed record with a new dot of this write. */
    void onSeenIn(CausalContext record) {
        if (forced) {
            forcedBound = forcedBound == null ? record : forcedBound.union(record);
        }
    }

    /** Takes the context of a response that has been checked. */
    void onAcknowledged(CausalContext returned) {
        if (forced || !matched.isEmpty()) {
            adopted = returned;
            onSeenIn(returned);
        }
    }

    /** Whether the write replaces a version if it is applied. */
    boolean contextCovers(Dot dot) {
        return context != null
                ? context.covers(dot)
                : adopted.covers(dot) && tries.stream().noneMatch(one -> dot.equals(one.dot));
    }

    /** Whether the write may replace a version. Until it is observed, a forced delete may replace any. */
    boolean mayReplace(Dot dot) {
        return contextCovers(dot)
                || (forced && (forcedBound == null || forcedBound.covers(dot)))
                || (!matched.isEmpty()
                        && matched.stream().anyMatch(version -> version.dot().equals(dot)));
    }

    @Override
    public String toString() {
        return (content.tombstone() ? "delete" : "write") + " #" + number;
    }
}
