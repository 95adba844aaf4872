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
 * {@linkplain Senders sender}, which it takes with its first attempt, so that queued patches occupy none.
 *
 * <p>A step of a clear or a count is slow by design. It gets no parallel attempt, and its duration does not count
 * towards the latencies that guide hedging and the choice of a node.
 *
 * <p>Retries after a refused connection, a starting or stopping node, or an access token's rate limit do not use the
 * budget, because they put no load on the cluster. Timers are cancelled when the request ends, because they retain its
 * value.
 *
 * <p>Guarded by its own lock. No thread holds the locks of two requests, because this class never calls into another
 * request while locked.
 */
final class Attempts {
    private static final long MIN_HEDGE_NANOS = 2_000_000L;
    private static final Duration LOCATING_PAUSE = Duration.ofMillis(20);
    private static final Failure LATE = Failure.local("no-answer", "no response yet", Outcome.UNKNOWN, true);

    private final Requests requests;
    private final Call call;
    private final @Nullable Supplier<Call> repeat;
    private final ClientTracer.@Nullable RequestSpan span;
    private final long deadline;
    private final CompletableFuture<FinalResponse> result = new CompletableFuture<>();
    private final Set<Node> tried = new HashSet<>();
    private final List<Attempt> inFlight = new ArrayList<>();
    private Senders.@Nullable Sender sender;
    private int sent;
    /** The number of attempts in flight that are within the attempt timeout. */
    private int onTime;
    /** The number of attempts in flight that have exceeded the attempt timeout. */
    private int late;

    private int retries;
    private boolean pauses;
    private boolean waits;
    private @Nullable Runnable cancelWait;
    private @Nullable Runnable cancelHedge;
    private Outcome worst = Outcome.NONE;
    private @Nullable GrammeException last;

    /** See {@link Requests#run} for the parameters. */
    Attempts(
            Requests requests,
            Call call,
            @Nullable Supplier<Call> repeat,
            long deadline,
            ClientTracer.@Nullable RequestSpan span) {
        this.requests = requests;
        this.call = call;
        this.span = span;
        this.repeat = repeat;
        this.deadline = deadline;
    }

    CompletableFuture<FinalResponse> start() {
        if (requests.waiting().isEmpty()) {
            next();
        } else {
            enqueue();
        }
        // A slot that became free while this request was being queued has not been offered to any request.
        if (!requests.waiting().isEmpty()) {
            requests.waiting().onCapacity();
        }
        return result;
    }

    private synchronized void enqueue() {
        waits = true;
        requests.waiting().add(this);
        cancelWait = requests.wire().after(Duration.ofMillis(Math.max(1, remainingMillis())), this::onQueueTimeout);
    }

    private synchronized void onQueueTimeout() {
        if (waits) {
            waits = false;
            fail(new OverloadedException(
                    Failure.local("overloaded", "timed out waiting for a free request slot", Outcome.NONE, true)));
        }
    }

    /** Resumes a queued request because a slot is free. */
    synchronized void onDequeued() {
        if (waits && remainingMillis() > 0) {
            waits = false;
            stop(cancelWait);
            next();
        }
    }

    /** Fails the request on close. Takes no lock, because another request's callback may close the client. */
    void onClosed() {
        Outcome outcome = call.isRead() ? Outcome.NONE : Outcome.UNKNOWN;
        requests.onEnd(this);
        result.completeExceptionally(
                new TransportException(Failure.local("no-answer", "the client is closed", outcome, false)));
    }

    private synchronized void next() {
        if (result.isDone()) {
            return;
        }
        long remaining = remainingMillis();
        if (remaining <= 0) {
            fail(outOfTime());
            return;
        }
        Nodes nodes = requests.nodes();
        GrammeException refusal = nodes.refusal();
        if (refusal != null) {
            onRefused(nodes, refusal, remaining);
            return;
        }
        Node node = reserve(nodes);
        if (node == null) {
            enqueue();
            return;
        }
        send(nodes, node, remaining);
        armHedge();
    }

    /** Waits until the nodes of the client's region are known, or fails if the client's settings do not fit the cluster. */
    private void onRefused(Nodes nodes, GrammeException refusal, long remainingMillis) {
        if (refusal.retryable() && remainingMillis > LOCATING_PAUSE.toMillis()) {
            pauses = true;
            cancelWait = requests.wire().after(LOCATING_PAUSE, () -> {
                nodes.refresh();
                onPauseOver();
            });
            return;
        }
        requests.regions().onFailure(nodes);
        // After an attempt, its failure describes the request's outcome better.
        last = sent == 0 ? refusal : last;
        giveUp();
    }

    private @Nullable Node reserve(Nodes nodes) {
        Set<Node> avoided = call.isRead() ? tried : nodes.withFull(tried);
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
        final Nodes nodes;
        final Node node;
        final long startNanos;
        boolean isRepeat;
        boolean isLate;
        boolean isOver;

        @Nullable
        Runnable cancelTimeout;

        final ClientTracer.@Nullable AttemptSpan trace;

        Attempt(Nodes nodes, Node node, long startNanos) {
            this.nodes = nodes;
            this.node = node;
            this.startNanos = startNanos;
            this.trace = span == null ? null : span.onAttempt(node.address(), call.method(), sent);
        }

        @Override
        public void accept(@Nullable RawAnswer response, @Nullable Throwable failure) {
            onAttemptEnded(this, response, failure);
        }

        /** Runs when the attempt timeout expires. */
        @Override
        public void run() {
            onLate(this);
        }
    }

    private static void stop(@Nullable Runnable timer) {
        if (timer != null) {
            timer.run();
        }
    }

    /** Sends an attempt to a node on which a slot is already reserved. */
    private void send(Nodes nodes, Node node, long remainingMillis) {
        Attempt attempt = new Attempt(nodes, node, requests.wire().nanos());
        Key key = call.key();
        if (key != null && call.needsSender()) {
            sender = requests.senders().take(key);
            // The map belongs to this call alone, and no attempt has used it yet.
            call.headers().put(Senders.HEADER, sender.sequence());
        }
        Call form = call;
        if (repeat != null && before() != Outcome.NONE) {
            form = repeat.get();
            attempt.isRepeat = true;
        }
        tried.add(node);
        sent++;
        onTime++;
        inFlight.add(attempt);
        Duration attemptTimeout = requests.settings().attemptTimeout();
        if (attemptTimeout.toMillis() < remainingMillis && !call.isStep()) {
            attempt.cancelTimeout = requests.wire().after(attemptTimeout, attempt);
        }
        Map<String, String> traceHeaders = attempt.trace == null ? Map.of() : attempt.trace.headers();
        requests.wire()
                .send(node.address(), form.attempt(remainingMillis, traceHeaders), Duration.ofMillis(remainingMillis))
                .whenComplete(attempt);
    }

    private synchronized void onLate(Attempt attempt) {
        if (attempt.isOver || result.isDone()) {
            return;
        }
        attempt.isLate = true;
        onTime--;
        late++;
        attempt.node.onLate(attempt.startNanos, requests.wire().nanos());
        attempt.nodes.onUnavailable();
        if (onTime == 0 && !pauses && !waits) {
            retry(LATE);
        }
    }

    private void armHedge() {
        long p95 = requests.latencies().p95();
        if (!call.isRead()
                || call.isStep()
                || call.isSettle()
                || !requests.settings().hedging()
                || p95 < 0) {
            return;
        }
        int sentSoFar = sent;
        stop(cancelHedge);
        cancelHedge = requests.wire().after(Duration.ofNanos(Math.max(MIN_HEDGE_NANOS, p95)), () -> hedge(sentSoFar));
    }

    private synchronized void hedge(int sentThen) {
        long remaining = remainingMillis();
        boolean late = result.isDone() || sent != sentThen || onTime == 0 || remaining <= 0;
        if (late || sent >= requests.settings().maxAttempts()) {
            return;
        }
        Nodes nodes = requests.nodes();
        Node node = nodes.choose(call.key(), tried);
        if (node != null
                && !tried.contains(node)
                && requests.hedges().tryTake()
                && node.tryReserve(requests.settings().maxInFlightPerNode())) {
            requests.listener().onHedge();
            send(nodes, node, remaining);
        }
    }

    private void onAttemptEnded(Attempt attempt, @Nullable RawAnswer received, @Nullable Throwable fault) {
        Throwable foreign = received == null ? null : Problems.foreign(received);
        RawAnswer response = foreign == null ? received : null;
        Throwable failure = foreign == null ? fault : foreign;
        Node node = attempt.node;
        long startNanos = attempt.startNanos;
        long now = requests.wire().nanos();
        int status = response == null ? 0 : response.status();
        requests.listener().onAttempt(node.address(), call.method(), status, Duration.ofNanos(now - startNanos));
        if (attempt.trace != null) {
            attempt.trace.end(status, failure);
        }
        if (response == null || Problems.isUnavailable(response)) {
            node.onUnavailable(startNanos, now);
            attempt.nodes.onUnavailable();
        } else {
            if (Problems.isRetryable(status) || call.isStep()) {
                node.onResponse();
                if (status == Problems.INSUFFICIENT_STORAGE) {
                    node.onFull(now);
                    attempt.nodes.onFull();
                }
            } else {
                node.onDone(now - startNanos, now);
            }
            if (call.isPatch()) {
                node.onPatch(Problems.mayLackQuorum(status), now);
            }
            attempt.nodes.onEpoch(response.header("gramme-ring-epoch"));
            if (Problems.mayLackQuorum(status)) {
                requests.regions().onFailure(attempt.nodes);
            } else if (status < 300 && !call.isRead() && call.key() != null) {
                requests.regions().onWritten(attempt.nodes);
            }
        }
        if (response != null && call.isRead() && !call.isStep()) {
            requests.latencies().record(now - startNanos);
        }
        handleResult(attempt, response, failure);
        requests.waiting().onCapacity();
    }

    private synchronized void handleResult(Attempt attempt, @Nullable RawAnswer response, @Nullable Throwable failure) {
        attempt.isOver = true;
        stop(attempt.cancelTimeout);
        if (attempt.isLate) {
            late--;
        } else {
            onTime--;
        }
        if (onTime == 0) {
            stop(cancelHedge);
        }
        if (result.isDone()) {
            return;
        }
        if (response != null && !Problems.isRetryable(response.status())) {
            FinalResponse good =
                    new FinalResponse(response, before(), attempt.node.address(), call.path(), attempt.isRepeat);
            end();
            if (sender != null) {
                sender.release(good.unconfirmed());
                sender = null;
            }
            result.complete(good);
            return;
        }
        URI node = attempt.node.address();
        GrammeException problem = response == null
                ? Problems.noResponse(node, failure)
                : Problems.exception(node, response, Outcome.NONE);
        last = problem;
        if (!call.isRead()) {
            worst = worst.and(problem.outcome());
        }
        if (onTime == 0 && !pauses && !waits) {
            retry(problem.failure());
        }
    }

    /** Schedules a retry after backoff, or fails the request unless a slow attempt may still respond. */
    private void retry(Failure cause) {
        boolean refused = (cause.status() == 0 && cause.outcome() == Outcome.NONE) || Problems.isUnavailable(cause);
        boolean limited = cause.status() == Problems.RATE_LIMITED;
        boolean free = refused || limited;
        if (!cause.retryable()
                || sent >= requests.settings().maxAttempts()
                || remainingMillis() <= 0
                || !(free || requests.retries().tryTake())) {
            giveUp();
            return;
        }
        retries++;
        // Strong keys depend on one node at a time, so a pause after its death would be a gap in their service.
        boolean failsOver = refused || (cause.status() == 0 && call.isStrong());
        boolean atOnce = cause.equals(LATE)
                || (failsOver && tried.size() < requests.nodes().count());
        Duration pause = atOnce
                ? Duration.ZERO
                : requests.backoff().before(retries, requests.wire().random());
        pause = limited && cause.retryAfter() != null ? pause.plus(cause.retryAfter()) : pause;
        if (pause.toMillis() >= remainingMillis()) {
            giveUp();
            return;
        }
        requests.listener().onRetry(call.method());
        if (pause.isZero()) {
            next();
        } else {
            pauses = true;
            cancelWait = requests.wire().after(pause, this::onPauseOver);
        }
    }

    private synchronized void onPauseOver() {
        pauses = false;
        next();
    }

    private void giveUp() {
        if (late == 0) {
            fail(last);
        }
    }

    /** Returns the possible effect of all attempts other than the last. */
    private Outcome before() {
        return !call.isRead() && onTime + late > 0 ? Outcome.UNKNOWN : worst;
    }

    private long remainingMillis() {
        return (deadline - requests.wire().nanos()) / 1_000_000;
    }

    private QuorumTimeoutException outOfTime() {
        return new QuorumTimeoutException(Failure.local("client-timeout", "the request timed out", Outcome.NONE, true));
    }

    private void fail(@Nullable GrammeException exception) {
        GrammeException known = exception == null ? outOfTime() : exception;
        Outcome all = before().and(worst);
        end();
        if (sender != null) {
            sender.release(all);
            sender = null;
        }
        result.completeExceptionally(known.outcome() == all ? known : Requests.withOutcome(known, all));
    }

    /** Cancels the timers, which retain the value. Attempts in flight still update their node's statistics. */
    private void end() {
        for (Attempt attempt : inFlight) {
            stop(attempt.cancelTimeout);
        }
        inFlight.clear();
        stop(cancelWait);
        stop(cancelHedge);
        requests.onEnd(this);
    }
}
