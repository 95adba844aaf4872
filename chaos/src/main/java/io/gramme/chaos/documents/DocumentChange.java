package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.Responders;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One patch, put or delete of a document, and what the responses to its attempts have revealed. */
final class DocumentChange {
    /** A request's timeout, and a pause that is too short for a node to notice. */
    private static final long MAX_START_DELAY_NANOS = (Cluster.BUDGET_MILLIS + 200) * 1_000_000L;

    final int number;
    final Key key;
    final List<Fact> facts = new ArrayList<>();
    final List<Removal> removals = new ArrayList<>(0);
    final List<WriteResult.Written> acks = new ArrayList<>(1);

    /** The responders of each acknowledgement. */
    final List<Responders> ackResponders = new ArrayList<>(1);

    /** The read whose context the change carries. */
    final @Nullable DocumentView contextView;

    /** The wall clock when it began. */
    final long wallMillis;

    final long startNanos;

    /** The read whose ETag is its condition, or that found no document. */
    @Nullable
    DocumentView conditionView;

    /** The latest expiry that it can have inherited. */
    long latestExpiryMillis = Long.MAX_VALUE;

    /** The expiry that it gives the whole document, or 0 if it is no renewal. */
    long renewedExpiryMillis;

    /** A time that no clock had exceeded when its last attempt ended. */
    long endedWallMillis = Long.MAX_VALUE;

    /** Whether it names its fields by path instead of in a merge patch. */
    boolean usesPaths;

    /** The same patch in another serialization, which every second attempt sends. */
    @Nullable
    Mutation reserialized;

    /** Whether it deletes the whole document. */
    boolean deletes;

    /** Whether it contains an operation that must be refused. */
    boolean invalid;

    /** Whether one of its copies was on no owner when the receipts of the others became old. */
    boolean hasStrayCopy;

    /** Whether the nodes' clocks jumped or disagreed while it could be retried, so that its receipt seemed old. */
    boolean hadClockSkew;

    /** Whether the document may have been folded after its context was read. */
    boolean mayFollowFold;

    /** Whether its receipts may be evicted, and a retry may have reached a coordinator that could not know. */
    boolean mayLoseReceipt;
    /** Whether it began below feature level 5, where receipts do not record what their patch has seen. */
    boolean belowLevel5;
    /** Whether it wrote a plain value, before the bucket became a merge bucket. */
    boolean wrotePlainValue;

    /** Whether its run has at most one everyday fault at a time, so that no exemption for retries applies. */
    boolean isEveryday;

    /** How its client identifies and marks retries, for messages. */
    String retries = "no retries";

    /** Whether a retry may have been acknowledged with the dot of another change, because its receipt was evicted. */
    boolean mayHaveOtherDot;

    long lastAttemptNanos;
    int attempts;
    int refusals;
    int forwards;

    /** The time at which the client stopped sending it. */
    long endedNanos = Long.MAX_VALUE;

    /**
     * The part of a document that a change removes or overwrites.
     *
     * @param path a JSON pointer, which includes everything below it
     * @param element the only element that is removed, or {@code null} for the whole field
     */
    record Removal(String path, @Nullable String element) {
        boolean includes(Fact fact) {
            if (element != null) {
                return fact.path.equals(path) && fact.json.equals(element);
            }
            return fact.path.startsWith(path)
                    && (fact.path.length() == path.length() || fact.path.charAt(path.length()) == '/');
        }
    }

    DocumentChange(int number, Key key, @Nullable DocumentView contextView, long wallMillis, long startNanos) {
        this.number = number;
        this.key = key;
        this.contextView = contextView;
        this.wallMillis = wallMillis;
        this.startNanos = startNanos;
    }

    /** Identifies its requests in forwarded messages. */
    String requestId() {
        return "change-" + number;
    }

    boolean removes(Fact fact) {
        return fact.change.number != number && removals.stream().anyMatch(removal -> removal.includes(fact));
    }

    /** Whether several coordinators may have received it. */
    boolean wasDuplicated() {
        return attempts > 1 || forwards > 1;
    }

    /** Whether it is outside the guarantee that a retried change is applied once. */
    boolean mayApplyTwice() {
        return !isEveryday && wasDuplicated() && (hasStrayCopy || hadClockSkew || mayLoseReceipt);
    }

    /** Whether its only coordinator held an acknowledged copy of another change. */
    boolean follows(DocumentChange other) {
        return IntStream.range(0, other.acks.size()).anyMatch(ack -> follows(other, ack));
    }

    /** Whether its only coordinator held the copy that one acknowledgement of another change names. */
    boolean follows(DocumentChange other, int ack) {
        return number != other.number
                && !wasDuplicated()
                && !acks.isEmpty()
                && other.isCoveredBy(acks.get(0).context(), other.acks.get(ack));
    }

    /** Whether a context covers one of its acknowledged copies. */
    boolean isCoveredBy(CausalContext context) {
        return acks.stream().anyMatch(ack -> isCoveredBy(context, ack));
    }

    boolean isCoveredBy(CausalContext context, WriteResult.Written ack) {
        return mayHaveOtherDot ? context.covers(ack.context()) : context.covers(ack.dot());
    }

    /** Whether it began after another change had ended, and its coordinator held the only copy of that. */
    boolean strictlyFollows(DocumentChange other) {
        return follows(other) && !other.wasDuplicated() && other.endedNanos < startNanos;
    }

    /** Whether one of its attempts may have been applied after another change began. */
    boolean mayFollow(DocumentChange other) {
        return number != other.number && (mayBeInFlight() || other.startNanos <= lastResponseNanos());
    }

    /** A paused node may apply and acknowledge a change after its client has given up. */
    private long lastResponseNanos() {
        return ackResponders.stream().mapToLong(Responders::responseNanos).reduce(endedNanos, Math::max);
    }

    /** Whether it has {@code If-Match}, and the other change is a delete without a context that it may have missed. */
    boolean mayYieldTo(DocumentChange other) {
        return conditionView != null
                && conditionView.etag() != null
                && other.deletes
                && other.contextView == null
                && !conditionView.covers(other);
    }

    boolean sets(String path) {
        return facts.stream().anyMatch(fact -> fact.kind == Fact.Kind.FIELD && fact.path.equals(path));
    }

    /** Whether every attempt was reported as not applied, and no further one will be sent. */
    boolean isRefused() {
        return endedNanos != Long.MAX_VALUE && refusals == attempts;
    }

    /** Whether an attempt may still be in flight, also one that a forwarding node has abandoned. */
    boolean mayBeInFlight() {
        return endedNanos == Long.MAX_VALUE || refusals + acks.size() < attempts || forwards > 1;
    }

    /** No attempt starts after its timeout, and none takes effect after two owners have acknowledged another. */
    private long appliedByNanos() {
        return IntStream.range(0, acks.size())
                .filter(ack -> acks.get(ack).achievedQuorum().owners() >= 2)
                .mapToLong(ack -> ackResponders.get(ack).responseNanos())
                .reduce(lastAttemptNanos + MAX_START_DELAY_NANOS, Math::min);
    }

    /** Whether some coordinator may have had the fact when it applied this change. */
    boolean mayHaveSeen(Fact fact) {
        if (contextView == null && isEveryday) {
            return fact.change.startNanos <= appliedByNanos();
        } else if (contextView == null) {
            return mayBeInFlight() || attempts > 1 || fact.change.startNanos <= lastResponseNanos();
        }
        // A context also covers values that a concurrent write hides.
        boolean mayBeHidden = fact.kind == Fact.Kind.FIELD && fact.change.startNanos <= contextView.endedNanos();
        return mayBeHidden || contextView.contains(fact);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "change %d (at %.3f s; %d attempts, %d refused, %d forwards, %s, acknowledged as %s)",
                number,
                startNanos / 1e9,
                attempts,
                refusals,
                forwards,
                retries,
                acks.stream().map(WriteResult.Written::dot).toList());
    }
}
