package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import io.gramme.ring.Key;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes one logical request: its first attempt, an optional hedge, backoff, and retries on other nodes.
 *
 * <p>An attempt that is rejected or gets no response is retried on another node, within the attempt limit, the retry
 * budget and the deadline. A slow attempt is not cancelled: it runs until the deadline, and a parallel attempt starts
 * if one is allowed. If all nodes were slow, cancelling nearly finished attempts would let no request complete. The
 * first non-retryable response wins. All attempts of a write share one idempotency key, so it remains one write however
 * many nodes execute it.
 *
 * <p>A write is sent in its repeat form once an earlier attempt may have had an effect. For a strong key, {@link
 * StrongChange} decides what the response proves about the other attempts.
 *
 * <p>A patch goes to the first live owner, where concurrent patches share a commit. It is identified by the number of a
 * {@linkplain SenderPool sender}, which it takes with its first attempt, so that queued patches occupy none.
 *
 * <p>A step of a clear or a count is slow by design. It gets no parallel attempt, and its duration does not count
 * towards the latencies that guide hedging and the choice of a node. A find involves every node, so it is not hedged
 * either, and does not delay the hedges of other reads.
 *
 * <p>Retries after a refused connection, a starting or stopping node, or an access token's rate limit do not use the
 * budget, because they put no load on the cluster. Timers are cancelled when the request ends, because they retain its
 * value.
 *
 * <p>Guarded by its own lock. No thread holds the locks of two requests, because this class never calls into another
 * request while locked.
 */
final class RequestExecution {
    private static final long MIN_HEDGE_NANOS = 2_000_000L;
    private static final Duration DISCOVERY_PAUSE = Duration.ofMillis(20);
    private static final Failure ATTEMPT_TIMEOUT = Failure.local("no-answer", "no response yet", Outcome.UNKNOWN, true);

    private final RequestDispatcher requests;
    private final Call call;
    private final @Nullable Supplier<Call> repeatCall;
    private final ClientTracer.@Nullable RequestSpan span;
    private final long deadlineNanos;
    private final CompletableFuture<FinalResponse> result = new CompletableFuture<>();
    private final Set<Node> triedNodes = new HashSet<>();
    private final List<Attempt> inFlight = new ArrayList<>();
    private SenderPool.@Nullable Sender sender;
    private int sentCount;
    /** The number of attempts in flight that are within the attempt timeout. */
    private int onTimeCount;
    /** The number of attempts in flight that have exceeded the attempt timeout. */
    private int lateCount;

    private int retries;
    private boolean isPaused;
    private boolean isQueued;
    private @Nullable Runnable cancelWait;
    private @Nullable Runnable cancelHedge;
    private Outcome worstOutcome = Outcome.NONE;
    private @Nullable GrammeException lastFailure;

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
        isQueued = true;
        requests.queue().add(this);
        Duration maxWait = Duration.ofMillis(Math.max(1, remainingMillis() - remainingMillis() / 4));
        cancelWait = requests.wire().after(maxWait, this::onQueueTimeout);
    }

    private synchronized void onQueueTimeout() {
        if (isQueued) {
            isQueued = false;
            lastFailure = new OverloadedException(
                    Failure.local("overloaded", "timed out waiting for a free request slot", Outcome.NONE, true));
            giveUp();
        }
    }

    /** Resumes a queued request because a slot is free. */
    synchronized void onDequeued() {
        if (isQueued && remainingMillis() > 0) {
            isQueued = false;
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
        Node node = reserve(nodes);
        if (node == null) {
            enqueue();
            return;
        }
        send(nodes, node, remainingMillis);
        scheduleHedge();
    }

    /**
     * Waits until the nodes of the client's region are known, or fails if the client's settings do not fit the cluster.
     */
    private void onRefused(RegionNodes nodes, GrammeException refusal, long remainingMillis) {
        if (refusal.retryable() && remainingMillis > DISCOVERY_PAUSE.toMillis()) {
            isPaused = true;
            cancelWait = requests.wire().after(DISCOVERY_PAUSE, () -> {
                nodes.refresh();
                onPauseEnded();
            });
            return;
        }
        requests.regions().onFailure(nodes);
        // After an attempt, its failure describes the request's outcome better.
        lastFailure = sentCount == 0 ? refusal : lastFailure;
        giveUp();
    }

    private @Nullable Node reserve(RegionNodes nodes) {
        Set<Node> avoided = call.isRead() ? triedNodes : nodes.plusFullDiskNodes(triedNodes);
        if (call.isStrong()) {
            return nodes.reserveProposer(call.key(), avoided);
        }
        if (call.isPatch()) {
            return nodes.reserveForPatch(call.key(), avoided);
        }
        return call.isConditionalWrite()
                ? nodes.reserveFirstOwner(call.key(), avoided)
                : nodes.reserve(call.key(), avoided);
    }

    /** One attempt on one node. Its fields are guarded by the request's lock. */
    private final class Attempt implements BiConsumer<@Nullable RawAnswer, @Nullable Throwable>, Runnable {
        final RegionNodes nodes;
        final Node node;
        final long startNanos;
        boolean isRepeat;
        boolean isLate;
        boolean hasEnded;

        @Nullable
        Runnable cancelTimeout;

        final ClientTracer.@Nullable AttemptSpan attemptSpan;

        Attempt(RegionNodes nodes, Node node, long startNanos) {
            this.nodes = nodes;
            this.node = node;
            this.startNanos = startNanos;
            this.attemptSpan = span == null ? null : span.onAttempt(node.address(), call.method(), sentCount);
        }

        @Override
        public void accept(@Nullable RawAnswer response, @Nullable Throwable failure) {
            onAttemptEnded(this, response, failure);
        }

        /** Runs when the attempt timeout expires. */
        @Override
        public void run() {
            onAttemptTimeout(this);
        }
    }

    private static void cancelTimer(@Nullable Runnable timer) {
        if (timer != null) {
            timer.run();
        }
    }

    /** Sends an attempt to a node on which a slot is already reserved. */
    private void send(RegionNodes nodes, Node node, long remainingMillis) {
        Attempt attempt = new Attempt(nodes, node, requests.wire().nanos());
        Key key = call.key();
        if (key != null && call.needsSequenceNumber()) {
            sender = requests.senders().acquire(key);
            // The map belongs to this call alone, and no attempt has used it yet.
            call.headers().put(SenderPool.HEADER, sender.sequence());
        }
        Call callToSend = call;
        if (repeatCall != null && earlierOutcome() != Outcome.NONE) {
            callToSend = repeatCall.get();
            attempt.isRepeat = true;
        }
        triedNodes.add(node);
        sentCount++;
        onTimeCount++;
        inFlight.add(attempt);
        Duration attemptTimeout = requests.settings().attemptTimeout();
        if (attemptTimeout.toMillis() < remainingMillis && !call.isClearOrCount()) {
            attempt.cancelTimeout = requests.wire().after(attemptTimeout, attempt);
        }
        Map<String, String> traceHeaders = attempt.attemptSpan == null ? Map.of() : attempt.attemptSpan.headers();
        requests.wire()
                .send(
                        node.address(),
                        callToSend.toRequest(remainingMillis, traceHeaders),
                        Duration.ofMillis(remainingMillis))
                .whenComplete(attempt);
    }

    private synchronized void onAttemptTimeout(Attempt attempt) {
        if (attempt.hasEnded || result.isDone()) {
            return;
        }
        attempt.isLate = true;
        onTimeCount--;
        lateCount++;
        attempt.node.onSlowAttempt(attempt.startNanos, requests.wire().nanos());
        attempt.nodes.onUnavailable();
        if (onTimeCount == 0 && !isPaused && !isQueued) {
            retry(ATTEMPT_TIMEOUT);
        }
    }

    private void scheduleHedge() {
        long p95Nanos = requests.latencies().p95Nanos();
        if (!call.isRead()
                || call.isClearOrCount()
                || call.usesIndex()
                || call.isSettlingRead()
                || !requests.settings().hedging()
                || p95Nanos < 0) {
            return;
        }
        int sentSoFar = sentCount;
        cancelTimer(cancelHedge);
        cancelHedge =
                requests.wire().after(Duration.ofNanos(Math.max(MIN_HEDGE_NANOS, p95Nanos)), () -> hedge(sentSoFar));
    }

    private synchronized void hedge(int sentWhenScheduled) {
        long remainingMillis = remainingMillis();
        boolean isObsolete =
                result.isDone() || sentCount != sentWhenScheduled || onTimeCount == 0 || remainingMillis <= 0;
        if (isObsolete || sentCount >= requests.settings().maxAttempts()) {
            return;
        }
        RegionNodes nodes = requests.nodes();
        Node node = nodes.choose(call.key(), triedNodes);
        if (node != null && !triedNodes.contains(node) && requests.hedgeBudget().tryAcquire() && node.tryReserve()) {
            requests.listener().onHedge();
            send(nodes, node, remainingMillis);
        }
    }

    private void onAttemptEnded(Attempt attempt, @Nullable RawAnswer received, @Nullable Throwable transportFailure) {
        Throwable foreignFailure = received == null ? null : ErrorMapper.detectForeignResponse(received);
        RawAnswer response = foreignFailure == null ? received : null;
        Throwable failure = foreignFailure == null ? transportFailure : foreignFailure;
        Node node = attempt.node;
        long startNanos = attempt.startNanos;
        long nowNanos = requests.wire().nanos();
        int status = response == null ? 0 : response.status();
        requests.listener().onAttempt(node.address(), call.method(), status, Duration.ofNanos(nowNanos - startNanos));
        if (attempt.attemptSpan != null) {
            attempt.attemptSpan.end(status, failure);
        }
        if (response == null || ErrorMapper.isUnavailable(response)) {
            node.onUnavailable(startNanos, nowNanos);
            attempt.nodes.onUnavailable();
        } else {
            if (ErrorMapper.isRetryable(status) || call.isClearOrCount()) {
                node.onRetryableError();
                if (status == ErrorMapper.INSUFFICIENT_STORAGE) {
                    node.onDiskFull(nowNanos);
                    attempt.nodes.onDiskFull();
                } else if (ErrorMapper.isOverloaded(response)) {
                    node.onOverloaded(startNanos, nowNanos);
                }
            } else {
                node.onCompleted(nowNanos - startNanos, nowNanos);
            }
            if (call.isPatch()) {
                node.onPatchResponse(ErrorMapper.mayLackQuorum(status), nowNanos);
            }
            attempt.nodes.onEpoch(response.header("gramme-ring-epoch"));
            if (ErrorMapper.mayLackQuorum(status)) {
                requests.regions().onFailure(attempt.nodes);
            } else if (status < 300 && !call.isRead() && call.key() != null) {
                requests.regions().onWriteAcknowledged(attempt.nodes);
            }
        }
        if (response != null && call.isRead() && !call.isClearOrCount() && !call.usesIndex()) {
            requests.latencies().record(nowNanos - startNanos);
        }
        handleResult(attempt, response, failure);
        requests.queue().onCapacity();
    }

    private synchronized void handleResult(Attempt attempt, @Nullable RawAnswer response, @Nullable Throwable failure) {
        attempt.hasEnded = true;
        cancelTimer(attempt.cancelTimeout);
        if (attempt.isLate) {
            lateCount--;
        } else {
            onTimeCount--;
        }
        if (onTimeCount == 0) {
            cancelTimer(cancelHedge);
        }
        if (result.isDone()) {
            return;
        }
        if (response != null && !ErrorMapper.isRetryable(response.status())) {
            FinalResponse finalResponse = new FinalResponse(
                    response, earlierOutcome(), attempt.node.address(), call.path(), attempt.isRepeat);
            end();
            if (sender != null) {
                sender.release(finalResponse.unconfirmedOutcome());
                sender = null;
            }
            result.complete(finalResponse);
            return;
        }
        URI node = attempt.node.address();
        GrammeException exception = response == null
                ? ErrorMapper.noResponse(node, failure)
                : ErrorMapper.exception(node, response, Outcome.NONE);
        lastFailure = exception;
        if (!call.isRead()) {
            worstOutcome = worstOutcome.leastCertain(exception.outcome());
        }
        if (onTimeCount == 0 && !isPaused && !isQueued) {
            retry(exception.failure());
        }
    }

    /** Schedules a retry after backoff, or fails the request unless a slow attempt may still respond. */
    private void retry(Failure cause) {
        boolean isRefused =
                (cause.status() == 0 && cause.outcome() == Outcome.NONE) || ErrorMapper.isUnavailable(cause);
        boolean isRateLimited = cause.status() == ErrorMapper.RATE_LIMITED;
        boolean isBudgetExempt = isRefused || isRateLimited;
        if (!cause.retryable()
                || sentCount >= requests.settings().maxAttempts()
                || remainingMillis() <= 0
                || !(isBudgetExempt || requests.retryBudget().tryAcquire())) {
            giveUp();
            return;
        }
        retries++;
        // Strong keys depend on one node at a time, so a pause after its death would be a gap in their service.
        boolean failsOver = isRefused || (cause.status() == 0 && call.isStrong());
        boolean retriesImmediately = cause.equals(ATTEMPT_TIMEOUT)
                || (failsOver && triedNodes.size() < requests.nodes().nodeCount());
        Duration pause = retriesImmediately
                ? Duration.ZERO
                : requests.backoff().delayBefore(retries, requests.wire().random());
        pause = isRateLimited && cause.retryAfter() != null ? pause.plus(cause.retryAfter()) : pause;
        if (pause.toMillis() >= remainingMillis()) {
            giveUp();
            return;
        }
        requests.listener().onRetry(call.method());
        if (pause.isZero()) {
            startNextAttempt();
        } else {
            isPaused = true;
            cancelWait = requests.wire().after(pause, this::onPauseEnded);
        }
    }

    private synchronized void onPauseEnded() {
        isPaused = false;
        startNextAttempt();
    }

    private void giveUp() {
        if (lateCount == 0) {
            fail(lastFailure);
        }
    }

    /** Returns the possible effect of all attempts other than the last. */
    private Outcome earlierOutcome() {
        return !call.isRead() && onTimeCount + lateCount > 0 ? Outcome.UNKNOWN : worstOutcome;
    }

    private long remainingMillis() {
        return (deadlineNanos - requests.wire().nanos()) / 1_000_000;
    }

    private QuorumTimeoutException timeoutException() {
        return new QuorumTimeoutException(Failure.local("client-timeout", "the request timed out", Outcome.NONE, true));
    }

    private void fail(@Nullable GrammeException exception) {
        GrammeException cause = exception == null ? timeoutException() : exception;
        Outcome outcome = earlierOutcome().leastCertain(worstOutcome);
        end();
        if (sender != null) {
            sender.release(outcome);
            sender = null;
        }
        result.completeExceptionally(
                cause.outcome() == outcome ? cause : RequestDispatcher.withOutcome(cause, outcome));
    }

    /** Cancels the timers, which retain the value. Attempts in flight still update their node's statistics. */
    private void end() {
        for (Attempt attempt : inFlight) {
            cancelTimer(attempt.cancelTimeout);
        }
        inFlight.clear();
        cancelTimer(cancelWait);
        cancelTimer(cancelHedge);
        requests.onEnd(this);
    }
}
