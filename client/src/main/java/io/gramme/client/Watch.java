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
 * Watches one key, item or strong key by long polling, until {@link #close} is called or the client is closed. Thread-safe.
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
    private static final Duration WAIT = Duration.ofSeconds(WAIT_SECONDS);
    /** The pause after a rejection, such as an expired access token, which a quick retry would not resolve. */
    private static final Duration AFTER_REJECTION = Duration.ofSeconds(2);
    /** The least time between polls without a change. Beyond the node's or the wire's limit, long polls do not wait. */
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

    private final Calls calls;
    private final Requests requests;
    private final Key key;
    private final String path;
    private final Consumer<FinalResponse> onChange;
    private final Consumer<? super RuntimeException> onFailure;
    private final Set<Node> failed = new HashSet<>();
    private String etag = "";
    private int failures;
    private long failingSinceNanos;
    private @Nullable GrammeException reported;
    private boolean closed;
    private @Nullable CompletableFuture<RawAnswer> asked;

    /** @param onChange receives each response that shows a change: 200, 300 or 404 */
    Watch(
            Calls calls,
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

    /** Returns the reason why the listener may be missing changes, or empty while the watch is working. */
    public synchronized Optional<GrammeException> failure() {
        return Optional.ofNullable(reported);
    }

    /** Stops the watch. A listener call in progress may finish, but no new one starts. Idempotent. */
    @Override
    public void close() {
        CompletableFuture<RawAnswer> last;
        synchronized (this) {
            closed = true;
            last = asked;
        }
        if (last != null) {
            // Cancel the long poll on the node.
            last.cancel(false);
        }
    }

    private void poll() {
        Nodes nodes = requests.nodes();
        GrammeException refusal;
        Node node;
        Map<String, String> headers;
        synchronized (this) {
            if (closed || requests.isClosed()) {
                return;
            }
            nodes.refresh();
            refusal = nodes.refusal();
            node = nodes.choose(key, failed);
            headers = new HashMap<>(requests.settings().commonHeaders());
            headers.put("Accept", "*/*");
            if (!etag.isEmpty()) {
                headers.put("If-None-Match", etag);
            }
            // After a failure, an immediate response shows that the watch has recovered.
            if (!etag.isEmpty() && failures == 0) {
                headers.put("Prefer", "wait=" + WAIT_SECONDS);
            }
        }
        if (refusal != null) {
            onFailed(null, refusal);
            return;
        }
        if (node == null) {
            schedulePoll(Duration.ZERO);
            return;
        }
        // Not counted against the node's in-flight limit, because a waiting poll causes no load.
        Duration timeout = WAIT.plus(requests.settings().attemptTimeout());
        long nextPollNanos = requests.wire().nanos() + (headers.containsKey("Prefer") ? MIN_INTERVAL.toNanos() : 0);
        CompletableFuture<RawAnswer> poll =
                requests.wire().send(node.address(), RawRequest.of("GET", path, headers), timeout);
        boolean late;
        synchronized (this) {
            asked = poll;
            late = closed;
        }
        if (late) {
            poll.cancel(false);
        }
        poll.whenComplete((raw, failure) -> onEnd(node, raw, failure, nextPollNanos));
    }

    /** @param nextPollNanos the earliest time for the next poll if nothing has changed */
    private void onEnd(Node node, @Nullable RawAnswer raw, @Nullable Throwable failure, long nextPollNanos) {
        if (isClosed()) {
            return;
        }
        FinalResponse response = raw == null || Problems.foreign(raw) != null
                ? null
                : new FinalResponse(raw, Outcome.NONE, node.address(), path);
        boolean unchanged = response != null && response.raw().status() == 304;
        if (response == null || !(unchanged || response.raw().status() < 304 || response.isNotFound())) {
            Throwable cause = raw == null ? failure : Problems.foreign(raw);
            onFailed(node, response == null ? Problems.noResponse(node.address(), cause) : response.exception());
            return;
        }
        boolean changed;
        synchronized (this) {
            if (reported != null) {
                LOG.info("a watch in bucket {} has recovered", bucket());
                reported = null;
            }
            failures = 0;
            failed.clear();
            String named = response.raw().header("etag");
            String now = unchanged || named == null ? etag : named;
            changed = !unchanged && !closed && !now.equals(etag);
            etag = now;
        }
        long pauseNanos = nextPollNanos - requests.wire().nanos();
        if (changed) {
            calls.userExecutor().execute(() -> {
                notifyListener(response);
                next();
            });
        } else if (unchanged && pauseNanos > 0) {
            requests.wire().after(Duration.ofNanos(pauseNanos), this::poll);
        } else {
            next();
        }
    }

    private void onFailed(@Nullable Node node, GrammeException failure) {
        requests.regions().onFailure(requests.nodes());
        boolean rejected = !failure.retryable();
        boolean report;
        synchronized (this) {
            if (node != null) {
                failed.add(node);
            }
            long now = requests.wire().nanos();
            boolean lasting = failures > 0
                    && now - failingSinceNanos
                            >= requests.settings().requestTimeout().toNanos();
            // A rejection replaces a report of unavailability, but not the reverse, so that reports do not alternate.
            report = reported == null ? rejected || lasting : rejected && reported.retryable();
            reported = report ? failure : reported;
        }
        Duration minPause = rejected ? AFTER_REJECTION : Duration.ZERO;
        if (report) {
            LOG.warn("a watch in bucket {} receives no changes and keeps trying: {}", bucket(), failure.getMessage());
            calls.userExecutor().execute(() -> {
                report(failure);
                schedulePoll(minPause);
            });
        } else {
            schedulePoll(minPause);
        }
    }

    private String bucket() {
        return Paths.segment(key.bucket());
    }

    private void report(RuntimeException failure) {
        try {
            if (!isClosed()) {
                onFailure.accept(failure);
            }
        } catch (RuntimeException | Error fault) {
            LOG.warn("the failure listener of a watch threw an exception", fault);
        }
    }

    private void next() {
        if (isUnnamed()) {
            schedulePoll(Duration.ZERO);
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
        } catch (RuntimeException | Error fault) {
            LOG.warn("a watch listener threw an exception", fault);
            if (fault instanceof RuntimeException exception) {
                report(exception);
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized boolean isUnnamed() {
        return etag.isEmpty();
    }

    private void schedulePoll(Duration minPause) {
        Duration pause;
        synchronized (this) {
            failingSinceNanos = failures == 0 ? requests.wire().nanos() : failingSinceNanos;
            failures++;
            if (failures % requests.nodes().count() == 0) {
                failed.clear();
            }
            pause = requests.backoff()
                    .before(failures, requests.wire().random())
                    .plus(minPause);
        }
        requests.wire().after(pause.isZero() ? Duration.ofMillis(1) : pause, this::poll);
    }
}
