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
    private final List<Attempt> attempts = new ArrayList<>();
    private BooleanSupplier mayGetTtl = () -> false;
    private boolean hasAssignedTtl;
    private boolean deleteWithoutContext;
    private boolean rejectsSiblings;
    private List<Sibling> matched = List.of();
    /** Covers all that the observed attempts of a forced delete have replaced. */
    private @Nullable CausalContext forcedBound;
    /** The context of the quorum read, once a response has shown it. */
    private CausalContext quorumReadContext = CausalContext.EMPTY;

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
        PENDING,
        /** The node acknowledged the write. */
        ACKED,
        /** The node reported that nothing was sent or applied. */
        NOT_APPLIED,
        /** The node reported that the write may have been applied. */
        MAYBE_APPLIED
    }

    /** One attempt, sent to one node. */
    public static final class Attempt {
        private final long startNanos;
        private final long budgetNanos;
        private Responders responders = Responders.NONE;
        private State state = State.PENDING;
        private @Nullable Dot dot;
        private @Nullable AchievedQuorum achievedQuorum;

        Attempt(long startNanos, int budgetMillis) {
            this.startNanos = startNanos;
            this.budgetNanos = budgetMillis * 1_000_000L;
        }

        /** The dot in the response. */
        public @Nullable Dot dot() {
            return dot;
        }

        public @Nullable AchievedQuorum achievedQuorum() {
            return achievedQuorum;
        }

        /** The time of the acknowledgement. */
        public long ackedNanos() {
            return responders.responseNanos();
        }

        Responders responders() {
            return responders;
        }

        void ack(Dot ackedDot, AchievedQuorum quorum, Responders ackResponders) {
            state = State.ACKED;
            dot = ackedDot;
            achievedQuorum = quorum;
            responders = ackResponders;
        }

        void fail(State failureState) {
            state = failureState;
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

    void setMayGetTtl(BooleanSupplier condition) {
        mayGetTtl = condition;
    }

    void onSeen(Content stored) {
        hasAssignedTtl |= stored.expiryMillis() != 0;
    }

    /** The content with its earliest possible expiry. If the bucket's TTL may apply, that is any time. */
    Content withEarliestExpiry() {
        boolean inherits =
                !content.tombstone() && content.expiryMillis() == 0 && (hasAssignedTtl || mayGetTtl.getAsBoolean());
        return inherits ? content.expiringAt(1) : content;
    }

    public @Nullable RequestId id() {
        return id;
    }

    public List<Attempt> attempts() {
        return attempts;
    }

    Attempt newAttempt(long nowNanos, int budgetMillis) {
        Attempt attempt = new Attempt(nowNanos, budgetMillis);
        attempts.add(attempt);
        return attempt;
    }

    /** Whether any attempt may have been applied. */
    public boolean mayHaveApplied() {
        return attempts.stream().anyMatch(attempt -> attempt.state != State.NOT_APPLIED);
    }

    /** The number of attempts that may have been applied. */
    int changeCount() {
        return (int) attempts.stream()
                .filter(attempt -> attempt.state != State.NOT_APPLIED)
                .count();
    }

    /** Whether any attempt was acknowledged. */
    public boolean isAcked() {
        return attempts.stream().anyMatch(attempt -> attempt.state == State.ACKED);
    }

    /** Whether an attempt may have been applied under a dot that no response has reported. */
    boolean isIndeterminate() {
        return attempts.stream()
                .anyMatch(attempt -> attempt.state == State.PENDING || attempt.state == State.MAYBE_APPLIED);
    }

    /** Whether it had several attempts, and one needed a single node, which can accept it even while it is cut off. */
    boolean wasRetriedWithoutQuorum() {
        return attempts.size() > 1
                && attempts.stream()
                        .anyMatch(attempt -> attempt.achievedQuorum != null && attempt.achievedQuorum.replies() == 1);
    }

    /** The time of the first attempt. */
    long startNanos() {
        return attempts.isEmpty() ? Long.MAX_VALUE : attempts.get(0).startNanos;
    }

    /**
     * Whether this write wins over another by its timestamp, because it began after that was acknowledged. Timestamps of
     * different nodes are ordered only from one millisecond to the next.
     */
    boolean supersedes(LogicalWrite earlier) {
        return !(earlier.content.tombstone() && needsValue())
                && earlier.attempts.stream()
                        .anyMatch(attempt ->
                                attempt.state == State.ACKED && attempt.ackedNanos() + 2_000_000 < startNanos());
    }

    /** The time at which all attempts have timed out. */
    long settledNanos() {
        return attempts.stream()
                .mapToLong(attempt -> attempt.startNanos + attempt.budgetNanos)
                .max()
                .orElse(Long.MAX_VALUE);
    }

    /** Makes this a delete of whatever its coordinator reads. */
    public void markDeleteWithoutContext() {
        deleteWithoutContext = true;
    }

    public boolean isDeleteWithoutContext() {
        return deleteWithoutContext;
    }

    /** Makes this a write that may replace only the live versions of a view. */
    public void ifMatch(LiveView view) {
        matched = view.siblings();
    }

    /** Makes this a write whose context, if it has one, must cover all live versions. */
    public void rejectSiblings() {
        rejectsSiblings = context != null && !context.isEmpty();
    }

    /** Whether a delete of the key can make its condition false. */
    boolean needsValue() {
        return rejectsSiblings || !matched.isEmpty();
    }

    boolean rejectsSiblings() {
        return rejectsSiblings;
    }

    /** The versions that its {@code If-Match} names. */
    List<Sibling> matched() {
        return matched;
    }

    /** Records the context of the first observed record with a new dot of this write. */
    void onSeenIn(CausalContext recordContext) {
        if (deleteWithoutContext) {
            forcedBound = forcedBound == null ? recordContext : forcedBound.union(recordContext);
        }
    }

    /** Records the context of a response that has been checked. */
    void onAcknowledged(CausalContext returned) {
        if (deleteWithoutContext || !matched.isEmpty()) {
            quorumReadContext = returned;
            onSeenIn(returned);
        }
    }

    /** Whether the write replaces a version if it is applied. */
    boolean contextCovers(Dot dot) {
        return context != null
                ? context.covers(dot)
                : quorumReadContext.covers(dot) && attempts.stream().noneMatch(attempt -> dot.equals(attempt.dot));
    }

    /** Whether the write may replace a version. Until it is observed, a forced delete may replace any. */
    boolean mayReplace(Dot dot) {
        return contextCovers(dot)
                || (deleteWithoutContext && (forcedBound == null || forcedBound.covers(dot)))
                || (!matched.isEmpty()
                        && matched.stream().anyMatch(version -> version.dot().equals(dot)));
    }

    @Override
    public String toString() {
        return (content.tombstone() ? "delete" : "write") + " #" + number;
    }
}
