package io.gramme.chaos.everyday;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A write with a request id, which its client retries at other nodes until it gets a definite response. */
final class RetriedWrite {
    private static final int MAX_ATTEMPTS = 5;

    /** Leaves time for a paused node to receive the last attempt within the 60 seconds of the guarantee. */
    private static final long RETRY_WINDOW_NANOS = 50_000_000_000L;

    private static final Set<Reason> DEFINITE =
            EnumSet.of(Reason.PRECONDITION_FAILED, Reason.CONFLICT, Reason.TOO_MANY_SIBLINGS, Reason.TOO_LATE);

    private final Client client;
    private final Key key;
    private final Mutation mutation;
    private final RequestId id;
    private final long startNanos;
    private @Nullable CausalContext context;
    private WriteRequest.Options options = WriteRequest.Options.DEFAULT;
    private Runnable onEnd = () -> {};
    private int attempts;
    private int refusals;

    /** The attempt for whose response the client waits, or 0. */
    private int awaitedAttempt;

    private @Nullable Written written;
    private @Nullable RequestFailure lastFailure;

    RetriedWrite(Client client, Key key, Mutation mutation) {
        this.client = client;
        this.key = key;
        this.mutation = mutation;
        this.id = new RequestId(client.random.nextLong(), client.random.nextLong());
        this.startNanos = client.nowNanos();
    }

    RetriedWrite withContext(@Nullable CausalContext seen) {
        context = seen;
        return this;
    }

    RetriedWrite withCondition(Preconditions condition) {
        options = new WriteRequest.Options(null, null, condition, false);
        return this;
    }

    RetriedWrite returningBody() {
        options = options.returningBody();
        return this;
    }

    /** Waits for all three owners, so that the program knows that none has missed the write. */
    RetriedWrite onAllOwners() {
        options = new WriteRequest.Options(3, 3, Preconditions.NONE, false);
        return this;
    }

    /** Sends the first attempt to a machine, and runs a task once the client has stopped retrying. */
    void send(int machine, Runnable task) {
        onEnd = task;
        sendAndAwait(machine);
    }

    /** Sends one more attempt, as if the client had missed all responses. */
    void repeat() {
        if (client.nowNanos() - startNanos < RETRY_WINDOW_NANOS) {
            sendAttempt(client.anyMachine(), ++attempts);
        }
    }

    private void sendAndAwait(int machine) {
        int attempt = ++attempts;
        awaitedAttempt = attempt;
        client.after(client.patienceMillis, () -> retryOrEnd(attempt, machine, false));
        sendAttempt(machine, attempt);
    }

    private void sendAttempt(int machine, int attempt) {
        RetryStatus marked = refusals == attempt - 1 ? RetryStatus.FIRST : RetryStatus.REPEAT;
        WriteRequest request = new WriteRequest(
                key,
                mutation,
                context,
                id,
                options.withRetryStatus(client.marksRetries ? marked : RetryStatus.POSSIBLE_COPY),
                "everyday",
                Deadline.after(Cluster.BUDGET_MILLIS));
        client.send(machine, request, result -> {
            if (result instanceof RequestFailure failure) {
                lastFailure = failure;
                refusals += failure.outcome() == Outcome.NONE ? 1 : 0;
                retryOrEnd(attempt, machine, DEFINITE.contains(failure.reason()));
            } else {
                written = written == null ? (Written) result : written;
                retryOrEnd(attempt, machine, true);
            }
        });
    }

    private void retryOrEnd(int attempt, int machine, boolean isDefinite) {
        if (attempt != awaitedAttempt) {
            return;
        }
        awaitedAttempt = 0;
        if (isDefinite || written != null || attempt >= MAX_ATTEMPTS) {
            onEnd.run();
        } else {
            client.after(client.random.nextInt(100), () -> sendAndAwait(client.machineOtherThan(machine)));
        }
    }

    /** The first acknowledgement, even if it arrived after the client had given up. */
    @Nullable
    Written written() {
        return written;
    }

    boolean isAcknowledged() {
        return written != null;
    }

    /** Whether it was acknowledged by so many owners that every read of two owners returns it. */
    boolean isOnMajority() {
        return written != null && written.achievedQuorum().owners() >= 2;
    }

    /** Whether several attempts may have been applied. */
    boolean wasRetried() {
        return attempts - refusals > 1;
    }

    boolean mayHaveApplied() {
        return refusals < attempts;
    }

    boolean wasRefusedAs(Reason reason) {
        return lastFailure != null && lastFailure.reason() == reason;
    }
}
