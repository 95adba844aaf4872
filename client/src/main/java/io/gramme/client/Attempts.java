package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The life of one logical request: an attempt, perhaps a hedge beside it, waits, further attempts elsewhere, one end.
 *
 * <p>An attempt that was refused or not answered is repeated on another node while attempts, budget and time last. One that
 * takes too long goes on until the request's time is over, with another one beside it where there may be one: where all are
 * slow, giving up what is nearly done would leave nothing done. The first good answer counts; a write carries one idempotency
 * key through all attempts, so that it is one write however many nodes make it. A refused connection, a node that
 * stops or starts, and a token's limit take nothing of the budget: they cost the cluster nothing. Its timers end with it,
 * since they hold its value.
 * Own lock, never held by two at once: nothing here calls another request's.
 */
final class Attempts {
    private static final long LEAST_HEDGE_NANOS = 2_000_000L;
    private static final Failure LATE = Failure.local("no-answer", "no answer so far", Outcome.UNKNOWN, true);

    private final Requests requests;
    private final Call call;
    private final ClientTracer.@Nullable RequestSpan span;
    private final long deadline;
    private final CompletableFuture<Answered> result = new CompletableFuture<>();
    private final Set<Node> tried = new HashSet<>();
    private final List<Attempt> underWay = new ArrayList<>();
    private int sent;
    /** Attempts under way that have not taken too long yet, */
    private int prompt;
    /** and those that have. */
    private int late;

    private int retries;
    private boolean pauses;
    private boolean waits;
    private @Nullable Runnable waitOver;
    private @Nullable Runnable hedgeOver;
    private Outcome worst = Outcome.NONE;
    private @Nullable GrammeException last;

    /** @param span of the request, where it is traced */
    Attempts(Requests requests, Call call, ClientTracer.@Nullable RequestSpan span) {
        this.requests = requests;
        this.call = call;
        this.span = span;
        this.deadline =
                requests.wire().nanos() + requests.settings().requestTimeout().toNanos();
    }

    CompletableFuture<Answered> start() {
        if (requests.waiting().isEmpty()) {
            next();
        } else {
            queueUp();
        }
        // Room that came while this one queued up was offered to nobody.
        if (!requests.waiting().isEmpty()) {
            requests.waiting().onRoom();
        }
        return result;
    }

    private synchronized void queueUp() {
        waits = true;
        requests.waiting().add(this);
        waitOver = requests.wire().after(Duration.ofMillis(Math.max(1, remainingMillis())), this::waitedTooLong);
    }

    private synchronized void waitedTooLong() {
        if (waits) {
            waits = false;
            fail(new OverloadedException(
                    Failure.local("overloaded", "timed out waiting for a free request slot", Outcome.NONE, true)));
        }
    }

    /** It has waited for its turn, which has come. */
    synchronized void onTurn() {
        if (waits && remainingMillis() > 0) {
            waits = false;
            stop(waitOver);
            next();
        }
    }

    /** Nothing comes any more. Takes no lock: who closes the client may do it in another request's callback. */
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
        Node node = requests.nodes()
                .reserve(call.key(), call.isRead() ? tried : requests.nodes().withFull(tried));
        if (node == null) {
            queueUp();
            return;
        }
        send(node, remaining);
        armHedge();
    }

    /** One request to one node; its fields belong to the request's lock. */
    private final class Attempt implements BiConsumer<@Nullable RawAnswer, @Nullable Throwable>, Runnable {
        final Node node;
        final long begun;
        boolean isLate;
        boolean isOver;

        @Nullable
        Runnable patienceOver;

        final ClientTracer.@Nullable AttemptSpan trace;

        Attempt(Node node, long begun) {
            this.node = node;
            this.begun = begun;
            this.trace = span == null ? null : span.onAttempt(node.address(), call.method(), sent);
        }

        @Override
        public void accept(@Nullable RawAnswer answer, @Nullable Throwable failure) {
            ended(this, answer, failure);
        }

        /** It takes longer than one node has for itself. */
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

    /** To a node at which a slot is reserved for it. */
    private void send(Node node, long remainingMillis) {
        Attempt attempt = new Attempt(node, requests.wire().nanos());
        tried.add(node);
        sent++;
        prompt++;
        underWay.add(attempt);
        Duration patience = requests.settings().attemptTimeout();
        if (patience.toMillis() < remainingMillis) {
            attempt.patienceOver = requests.wire().after(patience, attempt);
        }
        Map<String, String> own = attempt.trace == null ? Map.of() : attempt.trace.headers();
        requests.wire()
                .send(node.address(), call.attempt(remainingMillis, own), Duration.ofMillis(remainingMillis))
                .whenComplete(attempt);
    }

    private synchronized void onLate(Attempt attempt) {
        if (attempt.isOver || result.isDone()) {
            return;
        }
        attempt.isLate = true;
        prompt--;
        late++;
        attempt.node.onLate(attempt.begun, requests.wire().nanos());
        requests.nodes().onAway();
        if (prompt == 0 && !pauses && !waits) {
            again(LATE);
        }
    }

    private void armHedge() {
        long p95 = requests.latencies().p95();
        if (!call.isRead() || !requests.settings().hedging() || p95 < 0) {
            return;
        }
        int sentSoFar = sent;
        stop(hedgeOver);
        hedgeOver = requests.wire().after(Duration.ofNanos(Math.max(LEAST_HEDGE_NANOS, p95)), () -> hedge(sentSoFar));
    }

    private synchronized void hedge(int sentThen) {
        long remaining = remainingMillis();
        boolean late = result.isDone() || sent != sentThen || prompt == 0 || remaining <= 0;
        if (late || sent >= requests.settings().maxAttempts()) {
            return;
        }
        Node node = requests.nodes().choose(call.key(), tried);
        if (node != null
                && !tried.contains(node)
                && requests.hedges().tryTake()
                && node.tryReserve(requests.settings().maxInFlightPerNode())) {
            requests.listener().onHedge();
            send(node, remaining);
        }
    }

    private void ended(Attempt attempt, @Nullable RawAnswer given, @Nullable Throwable fault) {
        Throwable foreign = given == null ? null : Problems.foreign(given);
        RawAnswer answer = foreign == null ? given : null;
        Throwable failure = foreign == null ? fault : foreign;
        Node node = attempt.node;
        long begun = attempt.begun;
        long now = requests.wire().nanos();
        int status = answer == null ? 0 : answer.status();
        requests.listener().onAttempt(node.address(), call.method(), status, Duration.ofNanos(now - begun));
        if (attempt.trace != null) {
            attempt.trace.end(status, failure);
        }
        if (answer == null || Problems.isAway(answer)) {
            node.onAway(begun, now);
            requests.nodes().onAway();
        } else {
            if (Problems.isRetryable(status)) {
                node.onAnswer();
                if (status == Problems.NO_ROOM) {
                    node.onFull(now);
                    requests.nodes().onFull();
                }
            } else {
                node.onDone(now - begun, now);
            }
            requests.nodes().onEpoch(answer.header("gramme-ring-epoch"));
        }
        if (answer != null && call.isRead()) {
            requests.latencies().record(now - begun);
        }
        judge(attempt, answer, failure);
        requests.waiting().onRoom();
    }

    private synchronized void judge(Attempt attempt, @Nullable RawAnswer answer, @Nullable Throwable failure) {
        attempt.isOver = true;
        stop(attempt.patienceOver);
        if (attempt.isLate) {
            late--;
        } else {
            prompt--;
        }
        if (prompt == 0) {
            stop(hedgeOver);
        }
        if (result.isDone()) {
            return;
        }
        if (answer != null && !Problems.isRetryable(answer.status())) {
            Answered good = new Answered(answer, before(), attempt.node.address());
            end();
            result.complete(good);
            return;
        }
        URI node = attempt.node.address();
        GrammeException problem =
                answer == null ? Problems.noAnswer(node, failure) : Problems.exception(node, answer, Outcome.NONE);
        last = problem;
        if (!call.isRead()) {
            worst = worst.and(problem.outcome());
        }
        if (prompt == 0 && !pauses && !waits) {
            again(problem.failure());
        }
    }

    /** One more attempt after a pause; or the end, unless an answer may still come. */
    private void again(Failure why) {
        boolean refused = (why.status() == 0 && why.outcome() == Outcome.NONE) || Problems.isAway(why);
        boolean limited = why.status() == Problems.RATE_LIMITED;
        boolean free = refused || limited;
        if (!why.retryable()
                || sent >= requests.settings().maxAttempts()
                || remainingMillis() <= 0
                || !(free || requests.retries().tryTake())) {
            giveUp();
            return;
        }
        retries++;
        boolean atOnce =
                why.equals(LATE) || (refused && tried.size() < requests.nodes().count());
        Duration pause = atOnce
                ? Duration.ZERO
                : requests.backoff().before(retries, requests.wire().random());
        pause = limited && why.retryAfter() != null ? pause.plus(why.retryAfter()) : pause;
        if (pause.toMillis() >= remainingMillis()) {
            giveUp();
            return;
        }
        requests.listener().onRetry(call.method());
        if (pause.isZero()) {
            next();
        } else {
            pauses = true;
            waitOver = requests.wire().after(pause, this::onPauseOver);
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

    /** What attempts other than the last one may have left behind. */
    private Outcome before() {
        return !call.isRead() && prompt + late > 0 ? Outcome.UNKNOWN : worst;
    }

    private long remainingMillis() {
        return (deadline - requests.wire().nanos()) / 1_000_000;
    }

    private QuorumTimeoutException outOfTime() {
        return new QuorumTimeoutException(
                Failure.local("client-timeout", "the request's time is over", Outcome.NONE, true));
    }

    private void fail(@Nullable GrammeException exception) {
        GrammeException known = exception == null ? outOfTime() : exception;
        Outcome all = before().and(worst);
        end();
        result.completeExceptionally(known.outcome() == all ? known : Requests.withOutcome(known, all));
    }

    /** Timers hold the request's value; who is still asked may answer to nobody, which still tells how well it does. */
    private void end() {
        for (Attempt attempt : underWay) {
            stop(attempt.patienceOver);
        }
        underWay.clear();
        stop(waitOver);
        stop(hedgeOver);
        requests.onEnd(this);
    }
}
