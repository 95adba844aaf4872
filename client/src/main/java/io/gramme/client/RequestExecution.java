package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.WireException;
import io.gramme.ring.Key;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes one logical request: its first attempt, hedges, backoff, and retries on other nodes.
 *
 * <p>An attempt that is rejected or gets no response is retried on another node, within the attempt limit, the retry
 * budget and the deadline. An attempt that exceeds the {@linkplain Hedging hedge delay} or the attempt timeout gets a
 * parallel attempt if one is allowed. It is not cancelled: if all nodes were slow, cancelling nearly finished attempts
 * would let no request complete. All attempts of a write share one idempotency key, so that it remains one write
 * however many nodes execute it.
 *
 * <p>The first non-retryable response wins, but no attempt of a write may be applied after the caller's next write. An
 * attempt whose {@linkplain StartTimes start time} has passed is therefore replaced by the next, and its response is
 * ignored (decision 77). A response waits for the other attempts whose start time has yet to come.
 *
 * <p>A write is sent in its repeat form once an earlier attempt may have had an effect. For a strong key, {@link
 * StrongChange} decides what the response proves about the other attempts.
 *
 * <p>A patch goes to the first live owner, where concurrent patches share a commit. It is identified by the number of a
 * {@linkplain SenderPool sender}, which it takes with its first attempt, so that queued patches occupy none.
 *
 * <p>A step of a clear or a count is slow by design. It gets no parallel attempt, and its duration does not count
 * towards the latencies that guide hedging and the choice of a node. A find involves every node, so it is not hedged.
 *
 * <p>A {@link NodeChoice} selects the nodes, and a {@link RetrySchedule} the pauses.
 * Timers are cancelled when the request ends, because they retain its value.
 *
 * <p>Guarded by its own lock. No thread holds the locks of two requests, because this class never calls into another
 * request while locked.
 */
final class RequestExecution {
    private static final Duration MAX_TIMER_LAG = Duration.ofMillis(10);
    private static final Duration DISCOVERY_PAUSE = Duration.ofMillis(20);

    private final RequestDispatcher requests;
    private final Call call;
    private final @Nullable Supplier<Call> repeatCall;
    private final ClientTracer.@Nullable RequestSpan span;
    private final long deadlineNanos;
    private final Hedging.@Nullable Kind kind;
    private final StartTimes startTimes;
    private final CompletableFuture<FinalResponse> result = new CompletableFuture<>();
    private final NodeChoice choice;
    private final RetrySchedule retries;
    private final List<Attempt> inFlight = new ArrayList<>();
    private SenderPool.@Nullable Sender sender;
    private boolean hasCheckedProxies;
    private int sentCount;
    private int hedges;
    private State state = State.ATTEMPTING;

    private @Nullable Runnable cancelWait;
    private Outcome worstOutcome = Outcome.NONE;
    private @Nullable GrammeException lastFailure;
    private @Nullable FinalResponse finalResponse;

    /** Late attempts may be in flight in every state. A request never returns from the last two. */
    private enum State {
        /** Waits for the results or the timers of its attempts. */
        ATTEMPTING,
        /** Waits for a free slot. */
        QUEUED,
        /** Waits for the end of a backoff, or for the nodes of its region. */
        PAUSED,
        /** Has its final response, and waits for the attempts that a node may still start. */
        SETTLING,
        ENDED
    }

    /** See {@link RequestDispatcher#run} for the parameters. */
    RequestExecution(
            RequestDispatcher requests,
            Call call,
            @Nullable Supplier<Call> repeatCall,
            long deadlineNanos,
            ClientTracer.@Nullable RequestSpan span) {
        this.requests = requests;
        this.call = call;
        this.span = span;
        this.repeatCall = repeatCall;
        this.deadlineNanos = deadlineNanos;
        this.kind = requests.hedging().kindOf(call);
        this.startTimes = new StartTimes(call);
        this.choice = new NodeChoice(call);
        this.retries = new RetrySchedule(requests, call, startTimes, deadlineNanos);
    }

    CompletableFuture<FinalResponse> start() {
        if (requests.queue().isEmpty()) {
            startNextAttempt();
        } else {
            enqueue();
        }
        // A slot that became free while this request was being queued has not been offered to any request.
        if (!requests.queue().isEmpty()) {
            requests.queue().onCapacity();
        }
        return result;
    }

    /**
     * Waits for a slot for three quarters of the remaining time. Under overload, every request would otherwise leave
     * the queue just before its deadline, and none would succeed.
     */
    private synchronized void enqueue() {
        state = State.QUEUED;
        requests.queue().add(this);
        Duration maxWait = Duration.ofMillis(Math.max(1, remainingMillis() - remainingMillis() / 4));
        cancelWait = requests.wire().after(maxWait, this::onQueueTimeout);
    }

    private synchronized void onQueueTimeout() {
        if (state == State.QUEUED) {
            state = State.ATTEMPTING;
            lastFailure = new OverloadedException(
                    Failure.local("overloaded", "timed out waiting for a free request slot", Outcome.NONE, true));
            giveUp();
        }
    }

    /** Resumes a queued request because a slot is free. */
    synchronized void onDequeued() {
        if (state == State.QUEUED && remainingMillis() > 0) {
            state = State.ATTEMPTING;
            cancelTimer(cancelWait);
            startNextAttempt();
        }
    }

    /** Fails the request on close. Takes no lock, because another request's callback may close the client. */
    void onClosed() {
        Outcome outcome = call.isRead() ? Outcome.NONE : Outcome.UNKNOWN;
        requests.onEnd(this);
        result.completeExceptionally(
                new TransportException(Failure.local("no-answer", "the client is closed", outcome, false)));
    }

    private synchronized void startNextAttempt() {
        if (result.isDone()) {
            return;
        }
        long remainingMillis = remainingMillis();
        if (remainingMillis <= 0) {
            fail(timeoutException());
            return;
        }
        RegionNodes nodes = requests.nodes();
        GrammeException refusal = nodes.refusal();
        if (refusal != null) {
            onRefused(nodes, refusal, remainingMillis);
            return;
        }
        CompletableFuture<?> check = hasCheckedProxies ? null : nodes.checkProxies();
        hasCheckedProxies = true;
        if (check != null) {
            state = State.PAUSED;
            check.thenRun(this::onPauseEnded);
            return;
        }
        // An eighth of the time is kept for the endpoints, in case the members are unreachable.
        if (sentCount > 0
                && 8 * remainingMillis > requests.settings().requestTimeout().toMillis()
                && nodes.awaitsProbes()) {
            pauseForDiscovery(nodes);
            return;
        }
        Node node = choice.reserve(nodes);
        if (node == null) {
            enqueue();
            return;
        }
        send(nodes, node, remainingMillis);
    }

    /**
     * Waits until the nodes of the client's region are known, or fails if the client's settings do not fit the cluster.
     */
    private void onRefused(RegionNodes nodes, GrammeException refusal, long remainingMillis) {
        if (refusal.retryable() && remainingMillis > DISCOVERY_PAUSE.toMillis()) {
            pauseForDiscovery(nodes);
            return;
        }
        requests.regions().onFailure(nodes);
        // After an attempt, its failure describes the request's outcome better.
        lastFailure = sentCount == 0 ? refusal : lastFailure;
        giveUp();
    }

    private void pauseForDiscovery(RegionNodes nodes) {
        state = State.PAUSED;
        cancelWait = requests.wire().after(DISCOVERY_PAUSE, () -> {
            nodes.refresh();
            onPauseEnded();
        });
    }

    private static void cancelTimer(@Nullable Runnable timer) {
        if (timer != null) {
            timer.run();
        }
    }

    /** Sends an attempt to a node on which a slot is already reserved. */
    private void send(RegionNodes nodes, Node node, long remainingMillis) {
        for (Attempt earlier : inFlight) {
            if (earlier.isReplaceable && !earlier.hasEnded()) {
                replace(earlier);
                startTimes.onStalled();
            }
        }
        Duration timeout = startTimes.nextTimeout(requests.settings().attemptTimeout());
        Attempt attempt = new Attempt(this, nodes, node, sentCount + 1, timeout);
        attempt.span = span == null ? null : span.onAttempt(node.address(), call.method(), sentCount);
        Key key = call.key();
        if (key != null && call.needsSequenceNumber()) {
            sender = requests.senders().acquire(key, requests.wire().wallMillis());
            // The map belongs to this call alone, and no attempt has used it yet.
            call.headers().put(SenderPool.HEADER, sender.sequence());
        }
        Call callToSend = call;
        if (repeatCall != null && earlierOutcome() != Outcome.NONE) {
            callToSend = repeatCall.get();
            attempt.isRepeat = true;
        }
        choice.onTried(node);
        sentCount++;
        inFlight.add(attempt);
        Map<String, String> headers = attempt.span == null ? Map.of() : attempt.span.headers();
        long delayNanos = kind == null ? 0 : kind.delayNanos() << hedges;
        long limitNanos = Math.min(timeout.toNanos(), remainingMillis * 1_000_000 / 2);
        if (delayNanos > 0 && delayNanos < limitNanos) {
            attempt.dueNanos = attempt.startNanos + delayNanos;
            attempt.mayHedge = mayHedge(attempt);
            attempt.cancelTimeout = requests.wire().after(Duration.ofNanos(delayNanos), attempt);
        } else {
            startTimeout(attempt, timeout, remainingMillis);
        }
        headers = startTimes.add(attempt, headers, deadlineNanos, sentCount < retries.maxAttempts());
        nodes.send(
                        node,
                        callToSend.toRequest(remainingMillis, headers),
                        Duration.ofMillis(remainingMillis),
                        sentCount > 1)
                .whenComplete(attempt);
    }

    long nowNanos() {
        return requests.wire().nanos();
    }

    private void startTimeout(Attempt attempt, Duration timeout, long remainingMillis) {
        attempt.phase = Attempt.Phase.BEFORE_TIMEOUT;
        if (timeout.toMillis() < remainingMillis && !call.isClearOrCount()) {
            attempt.cancelTimeout = requests.wire().after(timeout, attempt);
        }
    }

    private boolean mayHedge(Attempt attempt) {
        boolean mayHedgeWrite = !retries.hasRetried()
                && attempt.node.hasRecentTime(attempt.dueNanos)
                && requests.hedging().budget().hasToken();
        return kind != null
                && kind.mayHedge()
                && hedges < Hedging.MAX_HEDGES
                && sentCount < Math.min(retries.maxAttempts(), attempt.nodes.nodeCount())
                && (call.isRead() || mayHedgeWrite);
    }

    synchronized void onTimer(Attempt attempt) {
        if (attempt.hasEnded() || result.isDone() || state != State.ATTEMPTING) {
            return;
        }
        long nowNanos = requests.wire().nanos();
        if (attempt.phase == Attempt.Phase.BEFORE_TIMEOUT) {
            onAttemptTimeout(attempt);
        } else if (nowNanos - attempt.dueNanos > MAX_TIMER_LAG.toNanos() && !attempt.wasExtended) {
            // This process was paused, and has yet to read the responses that arrived meanwhile.
            attempt.wasExtended = true;
            attempt.cancelTimeout = requests.wire().after(MAX_TIMER_LAG, attempt);
        } else {
            attempt.nodes.onLateAttempt(attempt.node, attempt.startNanos, nowNanos);
            long restNanos = attempt.timeout.toNanos() - (nowNanos - attempt.startNanos);
            startTimeout(attempt, Duration.ofNanos(Math.max(0, restNanos)), remainingMillis());
            hedge(attempt);
        }
    }

    private void hedge(Attempt late) {
        long remainingMillis = remainingMillis();
        if (!late.mayHedge || late.number != sentCount || remainingMillis <= 0) {
            return;
        }
        RegionNodes nodes = requests.nodes();
        Node node = choice.chooseForHedge(nodes);
        if (node == null || !requests.hedging().budget().tryAcquire() || !node.tryReserve()) {
            return;
        }
        if (!call.isRead()) {
            replace(late);
        }
        hedges++;
        requests.listener().onHedge();
        send(nodes, node, remainingMillis);
    }

    private void replace(Attempt attempt) {
        attempt.end();
        worstOutcome = Outcome.UNKNOWN;
    }

    private void onAttemptTimeout(Attempt attempt) {
        attempt.phase = Attempt.Phase.LATE;
        attempt.node.onSlowAttempt(attempt.startNanos, requests.wire().nanos());
        attempt.nodes.onUnavailable();
        attempt.nodes.onResult(attempt.node, null);
        if (needsRetry()) {
            retry(RetrySchedule.ATTEMPT_TIMEOUT, false);
        }
    }

    void onAttemptEnded(Attempt attempt, @Nullable RawAnswer received, @Nullable Throwable transportFailure) {
        Throwable foreignFailure = received == null ? null : ErrorMapper.detectForeignResponse(received);
        RawAnswer response = foreignFailure == null ? received : null;
        Throwable failure = foreignFailure == null ? transportFailure : foreignFailure;
        long nowNanos = requests.wire().nanos();
        int status = response == null ? 0 : response.status();
        Duration elapsed = Duration.ofNanos(nowNanos - attempt.startNanos);
        requests.listener().onAttempt(attempt.node.address(), call.method(), status, elapsed);
        if (attempt.span != null) {
            attempt.span.end(status, failure);
        }
        new AttemptFeedback(requests, call, kind, attempt.nodes, attempt.node, attempt.startNanos)
                .apply(received, nowNanos);
        // If no time is left to repeat a batch, each operation keeps its own result.
        boolean mayRepeatBatch = call.path().equals(Paths.BATCH) && remainingMillis() > elapsed.toMillis();
        if (response != null && returnsToProxy(attempt, response)) {
            response = null;
            failure = new WireException("the member refused the credentials", false, false);
        }
        handleResult(
                attempt, response != null && mayRepeatBatch ? BatchResults.asOneRefusal(response) : response, failure);
        requests.queue().onCapacity();
    }

    /** A gateway may add credentials, so a member's refusal is final only if the gateway cannot take the request. */
    private boolean returnsToProxy(Attempt attempt, RawAnswer response) {
        return attempt.nodes.isDetour(attempt.node)
                && attempt.number + 1 < requests.settings().maxAttempts()
                && (response.status() == 401
                        || response.status() == 403
                        || (call.path().equals(Paths.BATCH) && BatchResults.areAllForbidden(response)))
                && attempt.nodes.endReferrals();
    }

    private synchronized void handleResult(Attempt attempt, @Nullable RawAnswer response, @Nullable Throwable failure) {
        if (attempt.hasEnded()) {
            return;
        }
        attempt.end();
        if (result.isDone()) {
            return;
        }
        if (finalResponse == null && response != null && !ErrorMapper.isRetryable(response.status())) {
            finalResponse = new FinalResponse(
                    response, earlierOutcome(), attempt.node.address(), call.path(), attempt.isRepeat);
            state = State.SETTLING;
        }
        if (finalResponse != null) {
            if (!Attempt.any(inFlight, other -> other.isFenced && !other.hasEnded())) {
                end(sender == null ? Outcome.NONE : finalResponse.unconfirmedOutcome());
                result.complete(finalResponse);
            }
            return;
        }
        boolean hasExpired = response != null && response.status() == ErrorMapper.ATTEMPT_EXPIRED;
        if (hasExpired) {
            startTimes.onExpired(attempt, nowNanos());
        }
        URI node = attempt.node.address();
        GrammeException exception = response == null
                ? ErrorMapper.noResponse(node, failure)
                : ErrorMapper.exception(node, response, Outcome.NONE);
        lastFailure = exception;
        if (!call.isRead()) {
            worstOutcome = worstOutcome.leastCertain(exception.outcome());
            if (attempt.mayHedge && exception.outcome() != Outcome.NONE) {
                retries.onAbandoned(attempt);
            }
        }
        if (needsRetry()) {
            retry(exception.failure(), hasExpired);
        }
    }

    private boolean needsRetry() {
        return state == State.ATTEMPTING && !Attempt.any(inFlight, Attempt::isOnTime);
    }

    /** Schedules a retry after backoff, or fails the request unless a slow attempt may still respond. */
    private void retry(Failure cause, boolean hasExpired) {
        Duration pause = retries.pauseAfter(cause, hasExpired, sentCount, choice.hasUntriedNode(requests.nodes()));
        if (pause == null) {
            giveUp();
            return;
        }
        requests.listener().onRetry(call.method());
        if (pause.isZero()) {
            startNextAttempt();
        } else {
            state = State.PAUSED;
            cancelWait = requests.wire().after(pause, this::onPauseEnded);
        }
    }

    private synchronized void onPauseEnded() {
        if (state == State.PAUSED) {
            state = State.ATTEMPTING;
            startNextAttempt();
        }
    }

    private void giveUp() {
        if (!Attempt.any(inFlight, attempt -> attempt.phase == Attempt.Phase.LATE)) {
            fail(lastFailure);
        }
    }

    /** Returns the possible effect of all attempts other than the last. */
    private Outcome earlierOutcome() {
        return !call.isRead() && Attempt.any(inFlight, other -> !other.hasEnded()) ? Outcome.UNKNOWN : worstOutcome;
    }

    private long remainingMillis() {
        return retries.remainingMillis();
    }

    private QuorumTimeoutException timeoutException() {
        return new QuorumTimeoutException(Failure.local("client-timeout", "the request timed out", Outcome.NONE, true));
    }

    private void fail(@Nullable GrammeException exception) {
        GrammeException cause = exception == null ? timeoutException() : exception;
        Outcome outcome = earlierOutcome().leastCertain(worstOutcome);
        end(outcome);
        result.completeExceptionally(
                cause.outcome() == outcome ? cause : RequestDispatcher.withOutcome(cause, outcome));
    }

    /** Cancels the timers, which retain the value. Attempts in flight still update their node's statistics. */
    private void end(Outcome unconfirmedOutcome) {
        state = State.ENDED;
        for (Attempt attempt : inFlight) {
            cancelTimer(attempt.cancelTimeout);
        }
        inFlight.clear();
        cancelTimer(cancelWait);
        requests.onEnd(this);
        if (sender != null) {
            sender.release(unconfirmedOutcome);
            sender = null;
        }
    }
}
