package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches one key, item or strong key by long polling, until {@link #close} is called or the client is closed.
 * Thread-safe.
 *
 * <p>The listener first receives the current state and is then called after each change. Rapid changes may be
 * coalesced, but the latest state is always delivered. If a node does not respond, the watch fails over to another node
 * with exponential backoff.
 *
 * <p>A watch never gives up. If a node rejects it, or no node has served it for the request timeout, it logs a warning,
 * calls its failure listener and keeps trying.
 */
public final class Watch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watch.class);
    private static final int WAIT_SECONDS = 20;
    /** Shorter, because all waiters of a lock use the same node, which may stop responding. */
    private static final int QUEUE_WAIT_SECONDS = 5;
    /** The pause after a rejection, such as an expired access token, which a quick retry would not resolve. */
    private static final Duration REJECTION_PAUSE = Duration.ofSeconds(2);
    /**
     * The minimum time between polls without a change. Beyond the node's or the wire's limit, long polls do not wait.
     */
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

    private final CallExecutor calls;
    private final RequestDispatcher requests;
    private final Key key;
    private final String path;
    private final Consumer<FinalResponse> onChange;
    private final Consumer<? super RuntimeException> onFailure;
    private final Set<Node> failedNodes = new HashSet<>();
    private @Nullable LockTicket ticket;
    private String etag = "";
    private int failures;
    private long failingSinceNanos;
    private @Nullable GrammeException reportedFailure;
    private boolean closed;
    private @Nullable CompletableFuture<RawAnswer> pendingPoll;

    /** @param onChange receives each response that shows a change: 200, 300 or 404 */
    Watch(
            CallExecutor calls,
            Key key,
            String path,
            Consumer<FinalResponse> onChange,
            Consumer<? super RuntimeException> onFailure) {
        this.onFailure = onFailure;
        this.calls = calls;
        this.requests = calls.requests();
        this.key = key;
        this.path = path;
        this.onChange = onChange;
    }

    Watch start() {
        poll();
        return this;
    }

    /** Starts the watch of a lock that is reported as free only at the ticket's turn. */
    Watch startInQueue(LockTicket place) {
        synchronized (this) {
            ticket = place;
        }
        return start();
    }

    /** Returns the reason why the listener may be missing changes, or empty while the watch is working. */
    public synchronized Optional<GrammeException> failure() {
        return Optional.ofNullable(reportedFailure);
    }

    /** Stops the watch. A listener call in progress may finish, but no new one starts. Idempotent. */
    @Override
    public void close() {
        CompletableFuture<RawAnswer> inFlightPoll;
        synchronized (this) {
            closed = true;
            inFlightPoll = pendingPoll;
        }
        if (inFlightPoll != null) {
            // Cancel the long poll on the node.
            inFlightPoll.cancel(false);
        }
    }

    private void poll() {
        if (isClosed() || requests.isClosed()) {
            return;
        }
        RegionNodes nodes = requests.nodes();
        nodes.refresh();
        GrammeException refusal = nodes.refusal();
        if (refusal != null) {
            onFailed(null, refusal);
            return;
        }
        Node node;
        Map<String, String> headers;
        boolean waits;
        int waitSeconds;
        synchronized (this) {
            node = ticket == null
                    ? nodes.chooseIgnoringLimit(key, failedNodes)
                    : nodes.chooseProposer(key, failedNodes);
            headers = new HashMap<>(requests.settings().commonHeaders());
            headers.put("Accept", "*/*");
            if (!etag.isEmpty()) {
                headers.put("If-None-Match", etag);
            }
            // After a failure, an immediate response shows that the watch has recovered.
            waits = failures == 0 && !cannotWait();
            waitSeconds = ticket == null ? WAIT_SECONDS : QUEUE_WAIT_SECONDS;
            if (waits) {
                headers.put("Prefer", "wait=" + waitSeconds);
            }
            if (ticket != null) {
                headers.merge("Prefer", ticket.preference(), (wait, queue) -> wait + ", " + queue);
            }
        }
        // Not counted against the node's in-flight limit, because a waiting poll causes no load.
        Duration timeout = requests.settings().attemptTimeout().plusSeconds(waitSeconds);
        long nextPollNanos = requests.wire().nanos() + (waits ? MIN_INTERVAL.toNanos() : 0);
        CompletableFuture<RawAnswer> poll =
                requests.wire().send(node.address(), RawRequest.of("GET", path, headers), timeout);
        boolean closedMeanwhile;
        synchronized (this) {
            pendingPoll = poll;
            closedMeanwhile = closed;
        }
        if (closedMeanwhile) {
            poll.cancel(false);
        }
        poll.whenComplete((raw, failure) -> {
            if (!isClosed()) {
                nodes.onResult(node, raw);
            }
            onPollEnded(node, raw, failure, nextPollNanos);
        });
    }

    /** @param nextPollNanos the earliest time for the next poll if nothing has changed */
    private void onPollEnded(Node node, @Nullable RawAnswer raw, @Nullable Throwable failure, long nextPollNanos) {
        if (isClosed()) {
            return;
        }
        FinalResponse response = raw == null || ErrorMapper.detectForeignResponse(raw) != null
                ? null
                : new FinalResponse(raw, Outcome.NONE, node.address(), path);
        boolean unchanged = response != null && isUnchanged(response);
        if (response == null || !(unchanged || response.raw().status() < 304 || response.isNotFound())) {
            Throwable cause = raw == null ? failure : ErrorMapper.detectForeignResponse(raw);
            onFailed(node, response == null ? ErrorMapper.noResponse(node.address(), cause) : response.exception());
            return;
        }
        boolean changed;
        synchronized (this) {
            if (reportedFailure != null) {
                LOG.info("a watch in bucket {} has recovered", bucket());
                reportedFailure = null;
            }
            failures = 0;
            failedNodes.clear();
            if (ticket != null) {
                ticket.onResponse(response);
            }
            String responseEtag = response.raw().header("etag");
            String newEtag = unchanged || responseEtag == null ? etag : responseEtag;
            changed = !unchanged && !closed && !newEtag.equals(etag);
            etag = newEtag;
        }
        long pauseNanos = nextPollNanos - requests.wire().nanos();
        if (changed) {
            calls.userExecutor().execute(() -> {
                notifyListener(response);
                pollAgain();
            });
        } else if (pauseNanos > 0) {
            requests.wire().after(Duration.ofNanos(pauseNanos), this::poll);
        } else {
            pollAgain();
        }
    }

    private synchronized boolean isUnchanged(FinalResponse response) {
        return response.raw().status() == 304 || (ticket != null && LockTicket.isOtherWaitersTurn(response));
    }

    private void onFailed(@Nullable Node node, GrammeException failure) {
        requests.nodes().onUnavailable();
        boolean rejected = !failure.retryable();
        boolean shouldReport;
        synchronized (this) {
            if (node != null) {
                failedNodes.add(node);
            }
            long nowNanos = requests.wire().nanos();
            boolean exceedsTimeout = failures > 0
                    && nowNanos - failingSinceNanos
                            >= requests.settings().requestTimeout().toNanos();
            // A rejection replaces a report of unavailability, but not the reverse, so that reports do not alternate.
            shouldReport =
                    reportedFailure == null ? rejected || exceedsTimeout : rejected && reportedFailure.retryable();
            reportedFailure = shouldReport ? failure : reportedFailure;
        }
        Duration minPause = rejected ? REJECTION_PAUSE : Duration.ZERO;
        Backoff backoff = OverloadPauses.applyTo(failure.failure())
                ? new OverloadPauses(requests).backoff(failure.failure().retryAfter())
                : requests.backoff();
        if (shouldReport) {
            LOG.warn("a watch in bucket {} receives no changes and keeps trying: {}", bucket(), failure.getMessage());
            calls.userExecutor().execute(() -> {
                report(failure);
                schedulePoll(backoff, minPause);
            });
        } else {
            schedulePoll(backoff, minPause);
        }
    }

    private String bucket() {
        return Paths.encodeBytes(key.bucket());
    }

    private void report(RuntimeException failure) {
        try {
            if (!isClosed()) {
                onFailure.accept(failure);
            }
        } catch (RuntimeException | Error e) {
            LOG.warn("the failure listener of a watch threw an exception", e);
        }
    }

    private void pollAgain() {
        if (cannotWait()) {
            schedulePoll(requests.backoff(), Duration.ZERO);
        } else {
            poll();
        }
    }

    /** Calls the listener. An exception from it or from the codec is logged, and the watch continues. */
    private void notifyListener(FinalResponse response) {
        if (isClosed()) {
            return;
        }
        try {
            onChange.accept(response);
        } catch (RuntimeException | Error e) {
            LOG.warn("a watch listener threw an exception", e);
            if (e instanceof RuntimeException exception) {
                report(exception);
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized boolean cannotWait() {
        return etag.isEmpty() && ticket == null;
    }

    private void schedulePoll(Backoff backoff, Duration minPause) {
        Duration pause;
        synchronized (this) {
            failingSinceNanos = failures == 0 ? requests.wire().nanos() : failingSinceNanos;
            failures++;
            if (failures % requests.nodes().nodeCount() == 0) {
                failedNodes.clear();
            }
            pause = backoff.delayBefore(failures, requests.wire().random()).plus(minPause);
        }
        requests.wire().after(pause.isZero() ? Duration.ofMillis(1) : pause, this::poll);
    }
}
