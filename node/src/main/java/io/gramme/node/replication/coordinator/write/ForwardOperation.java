package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Timers.Timer;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.kryo.MessageRegistry;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.FeatureLevel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a write that this node cannot coordinate to one of its {@link ForwardCandidates}. Confined to the shard's
 * event loop.
 *
 * <p>If a candidate fails, the next one is tried. This is safe even after an ambiguous failure, because the request id
 * makes the write idempotent. A slow candidate gets only a share of the time budget.
 *
 * <p>Each attempt must start before the next one replaces it, and the client gets a success only when no attempt can
 * start any more. Otherwise a delayed attempt could undo the client's next write (decision 77). A plain write without
 * a condition is replaced after the much shorter {@linkplain ForwardDelays hedge delay}.
 *
 * <p>A patch without a request id is never repeated after an ambiguous failure. Nor is a sender's patch, because its
 * sender would not learn of the second copy and would release the receipt.
 */
public final class ForwardOperation {
    private static final int MARGIN_MILLIS = 20;
    /** Divisors of the remaining budget: a live node gets half of it, any other node a quarter. */
    private static final int ALIVE_BUDGET_DIVISOR = 2;

    private static final int SUSPECT_BUDGET_DIVISOR = 4;

    /** A larger value may need longer than the hedge delay to arrive. */
    private static final int MAX_HEDGED_BYTES = 64 << 10;

    private final LocalWrites localWrites;
    private final Shard shard;
    private final Route route;
    private final WriteRequest request;
    private final @Nullable RequestId id;
    /** Whether another node may be tried while an earlier one may have applied the write. */
    private final boolean mayRepeat;

    private final Consumer<WriteResult> onResult;

    private final ForwardCandidates candidates;
    private final ForwardFailures failures;
    private State state = State.NO_OPEN_ATTEMPT;
    /** The attempts that have not responded. */
    private int pending;

    private boolean mayBeApplied;

    /** Whether a start time was refused too early, which shows that this node misjudges its peers' clocks. */
    private boolean distrustsClocks;

    /** The success of a replaced attempt. */
    private @Nullable WriteResult lateSuccess;

    private enum State {
        /** No attempt can start any more, but replaced ones may still respond. */
        NO_OPEN_ATTEMPT,
        /** The newest attempt may still start, so the success of an earlier one has to wait for it. */
        ATTEMPT_OPEN,
        DONE
    }

    public ForwardOperation(
            LocalWrites localWrites, Route route, WriteRequest request, Consumer<WriteResult> onResult) {
        this(localWrites, route, request, onResult, null);
    }

    /** @param localRefusal the result of this node's own attempt, if it has made one */
    private ForwardOperation(
            LocalWrites localWrites,
            Route route,
            WriteRequest request,
            Consumer<WriteResult> onResult,
            @Nullable RequestFailure localRefusal) {
        this.localWrites = localWrites;
        this.shard = localWrites.shard;
        this.route = route;
        this.request = request;
        RequestId clientId = request.id();
        Mutation.Patch patch = request.mutation() instanceof Mutation.Patch asPatch ? asPatch : null;
        this.mayRepeat = patch == null || (clientId != null && !patch.sequenced());
        this.id = clientId != null || patch != null
                ? clientId
                : new RequestId(
                        shard.ports.randomness().nextLong(),
                        shard.ports.randomness().nextLong());
        this.onResult = onResult;
        this.candidates = new ForwardCandidates(localWrites, route, request, localRefusal != null);
        this.failures = new ForwardFailures(shard, route, request);
        if (localRefusal != null) {
            failures.addLocalRefusal(localRefusal);
        }
    }

    /**
     * Wraps the callback of a write that this node coordinates as an owner. If the local disk is full and nothing was
     * applied, the write is forwarded to another node.
     */
    public static Consumer<WriteResult> forwardIfDiskFull(
            LocalWrites localWrites, Route route, WriteRequest request, Consumer<WriteResult> onResult) {

        return result -> {
            if (result instanceof RequestFailure failure
                    && failure.reason() == Reason.DISK_FULL
                    && failure.outcome() == Outcome.NONE) {
                new ForwardOperation(localWrites, route, request, onResult, failure).start();
            } else {
                onResult.accept(result);
            }
        };
    }

    /** Whether the write is conditional and the first owner, which evaluates conditions, is another node. */
    public static boolean belongsToAnotherOwner(WriteRequest request, Route route) {
        PreferenceList preferences = route.preferences();
        return !request.options().preconditions().isEmpty()
                && preferences.current().owner(0) != preferences.self();
    }

    public void start() {
        RequestFailure refusal = WriteConditions.checkDeleteContext(request, route);
        if (refusal != null) {
            finish(refusal);
            return;
        }
        tryNext();
    }

    private boolean mayHedge() {
        return candidates.allowsHedge()
                && route.ring().level().allows(FeatureLevel.START_TIMES)
                && request.valueBytes() <= MAX_HEDGED_BYTES
                && !request.timeline().crossesRegions();
    }

    /** Continues once the previous attempt can no longer start. */
    private void tryNext() {
        if (state == State.DONE) {
            return;
        }
        state = State.NO_OPEN_ATTEMPT;
        int remainingMillis = request.deadline().millisUntilDue(shard.nowNanos()) - MARGIN_MILLIS;
        BucketSettings bucket = shard.ports.buckets().settings(request.key().bucket());
        RequestFailure late = WriteConditions.checkDeadline(request, bucket, shard, route);
        if (lateSuccess != null) {
            finish(lateSuccess);
        } else if (late != null || !candidates.hasNext() || remainingMillis <= 0 || (mayBeApplied && !mayRepeat)) {
            if (pending == 0 || remainingMillis <= 0) {
                finish(late != null ? late : failures.summary(mayBeApplied, remainingMillis <= 0));
            }
        } else {
            int node = candidates.next();
            state = State.ATTEMPT_OPEN;
            if (node == route.preferences().self()) {
                coordinateLocally();
            } else {
                forward(node, remainingMillis);
            }
        }
    }

    private void forward(int node, long remainingMillis) {
        long budgetMillis = request.timeline().crossesRegions()
                ? remainingMillis
                : Math.min(remainingMillis, shard.settings.replicaTimeoutMillis());
        long windowMillis = Math.min(budgetMillis, request.deadline().remainingMillis());
        if (candidates.hasNext() && mayRepeat) {
            int divisor = candidates.isSuspectOrDead(node) ? SUSPECT_BUDGET_DIVISOR : ALIVE_BUDGET_DIVISOR;
            windowMillis = Math.min(windowMillis, remainingMillis / divisor);
        }
        long hedgeMillis = localWrites.forwardDelays.hedgeDelayMillis();
        ForwardAttempt attempt = new ForwardAttempt(node, mayHedge() && hedgeMillis < windowMillis);
        windowMillis = attempt.isHedged ? hedgeMillis : Math.max(0, windowMillis);
        // Without a start time, the budget of the message ends the attempt, unless the network delays it.
        boolean hasStartTime = route.ring().level().allows(FeatureLevel.START_TIMES) && !distrustsClocks;
        byte[] bytes = ForwardCodec.encode(
                requestToForward(), id, hasStartTime ? shard.startTimeAt(route, node, windowMillis) : 0);
        shard.ports.metrics().forwarded();
        pending++;
        var forward = Shard.withTraceContext(route, attempt.timing, new Forward(route.partition(), bytes));
        if (mayRepeat) {
            attempt.timeout = shard.ports.timers().schedule(windowMillis, attempt::onTimeout);
        }
        shard.send(route, node, forward, distrustsClocks ? windowMillis : budgetMillis, attempt);
    }

    /** Marks the next attempt as a repeat if another one may have been applied. */
    private WriteRequest.Options nextOptions() {
        WriteRequest.Options options = request.options();
        return mayBeApplied && !options.retryStatus().isRepeat()
                ? options.withRetryStatus(RetryStatus.REPEAT)
                : options;
    }

    /** Omits the options that members may not know at the cluster's feature level. */
    private WriteRequest requestToForward() {
        FeatureLevel level = route.ring().level();
        WriteRequest.Options options = level.allows(FeatureLevel.FORWARDED_REPEATS)
                ? nextOptions()
                : request.options().withRetryStatus(RetryStatus.FIRST);

        return request.withOptions(MessageRegistry.maySend(Relay.class, level) ? options : options.withRegions(null));
    }

    /** One attempt. It starts the next attempt exactly once, when it fails or its share of time ends. */
    private final class ForwardAttempt implements Shard.ReplyCallback {
        private final int node;
        private final boolean isHedged;
        private final long startNanos = shard.nowNanos();
        private final RequestTimeline.PendingReplicaRequest timing;
        private @Nullable Timer timeout;
        private boolean failedOver;

        ForwardAttempt(int node, boolean isHedged) {
            this.node = node;
            this.isHedged = isHedged;
            this.timing = request.timeline()
                    .startRequest(
                            RequestTimeline.ReplicaAction.FORWARD, route.view().name(node), startNanos);
        }

        void onTimeout() {
            if (failedOver) {
                return;
            }
            mayBeApplied = true;
            if (isHedged) {
                onReplaced();
            } else {
                failOver("slow");
            }
        }

        @Override
        public void onReply(Reply reply) {
            timing.replied(shard.nowNanos());
            onResponded();
            onForwarded(reply);
        }

        @Override
        public void onFailure(PeerFailure failure) {
            timing.failed(shard.nowNanos(), failure.reason());
            boolean isAmbiguous = failure.kind() == PeerFailure.Kind.AMBIGUOUS;
            mayBeApplied |= isAmbiguous;
            if (isAmbiguous && timeout != null && !failedOver) {
                // The node may start the write until the timeout, and it would then override the client's next one.
                pending--;
                return;
            }
            onResponded();
            failOver(failure.reason());
        }

        private void onResponded() {
            pending--;
            Timer running = timeout;
            if (running != null) {
                running.cancel();
            }
        }

        private void onForwarded(Reply reply) {
            try {
                WriteResult result =
                        reply instanceof ForwardReply forwarded ? ForwardReplyCodec.decode(forwarded.body()) : null;
                if (result instanceof RequestFailure failure) {
                    onRefused(failure);
                } else if (result == null) {
                    onNoResult();
                } else if (failedOver && state == State.ATTEMPT_OPEN) {
                    lateSuccess = result;
                } else {
                    onDecided(result);
                }
            } catch (MalformedRecordException e) {
                onNoResult();
            }
        }

        private void onRefused(RequestFailure failure) {
            boolean hasExpired = failure.reason() == Reason.ATTEMPT_EXPIRED;
            if (isHedged && (failedOver || hasExpired)) {
                onReplaced();
            } else if (failure.concernsOtherRegions()) {
                // Another coordinator would fail too, and its time would run out before it could report why.
                finish(mayBeApplied ? failure.withOutcome(Outcome.UNKNOWN) : failure);
            } else if (failedOver || mayTryAnother(failure)) {
                if (hasExpired && !failedOver && !distrustsClocks) {
                    distrustsClocks = true;
                    candidates.retryNext(node);
                }
                failures.onRefusal(failure);
                failOver(hasExpired ? "slow" : failure.detail());
            } else {
                onDecided(failure);
            }
        }

        private void onDecided(WriteResult result) {
            if (!failedOver && !request.timeline().crossesRegions()) {
                localWrites.forwardDelays.onCompleted(shard.nowNanos() - startNanos);
            }
            finish(result);
        }

        /** Moves on from a hedged attempt. Its node gets another turn, in case no other accepts the write. */
        private void onReplaced() {
            if (!failedOver) {
                localWrites.forwardDelays.onHedged();
                candidates.retryAfterReachableNodes(node);
            }
            failOver("slow");
        }

        private void onNoResult() {
            mayBeApplied = true;
            failOver("sent no result");
        }

        private void failOver(String reason) {
            if (!failedOver) {
                failedOver = true;
                failures.add(node, reason);
                tryNext();
            } else if (state == State.NO_OPEN_ATTEMPT && pending == 0) {
                tryNext();
            }
        }
    }

    private void coordinateLocally() {
        ShardStore store = shard.store();
        if (store == null || !shard.mayIssueDots(route)) {
            tryNext();
            return;
        }
        WriteRequest localRequest = new WriteRequest(
                request.key(),
                request.mutation(),
                request.context(),
                id,
                nextOptions(),
                request.requestId(),
                request.timeline(),
                request.deadline());
        pending++;
        localWrites.start(store, route, localRequest, result -> {
            pending--;
            if (result instanceof RequestFailure failure && mayTryAnother(failure)) {
                failures.addLocalRefusal(failure);
                tryNext();
            } else {
                finish(result);
            }
        });
    }

    /** Whether the node applied nothing for a local reason, so that another node may succeed. */
    private static boolean mayTryAnother(RequestFailure failure) {
        return failure.outcome() == Outcome.NONE
                && switch (failure.reason()) {
                    case OVERLOADED, STARTING, DRAINING, DISK_FULL, ATTEMPT_EXPIRED -> true;
                    case QUORUM_TIMEOUT -> failure.needed() == 0;
                    default -> false;
                };
    }

    /** Returns a node's result, unless it reports no effect and an earlier attempt may have had one. */
    private void finish(WriteResult result) {
        if (state == State.DONE) {
            return;
        }
        state = State.DONE;
        if (lateSuccess != null) {
            onResult.accept(lateSuccess);
        } else if (mayBeApplied && result instanceof RequestFailure failure && failure.outcome() == Outcome.NONE) {
            onResult.accept(failures.summary(true, false));
        } else {
            onResult.accept(result);
        }
    }
}
