package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.json.Json;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.ResponseStream;
import io.gramme.client.transport.Wire;
import io.gramme.client.transport.WireException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a change feed from one node at a time into a bounded queue of pages, for {@link Changes} or a
 * {@link FeedSubscription}. Thread-safe. The consumer is notified without this object's lock.
 *
 * <p>Only complete pages enter the queue, and a new connection continues from the cursor of the last one, so a broken
 * connection loses nothing. While the queue is full, the connection is not read, and TCP slows the node down.
 *
 * <p>The reader leaves a node that fails, that sends nothing for three heartbeats, or that is cut off from most members
 * and has fallen that far behind. It gives up if a node rejects the feed, or if the feed has not started once every
 * known node has been tried and the request timeout has elapsed. A feed that has started is retried indefinitely.
 *
 * <p>A cursor belongs to the logs of one region, so a feed that has started stays there when the client fails over.
 */
final class FeedReader<K, V> {
    /** The queue is full when its pages have this size. The read that fills it can add further pages. */
    static final int MAX_QUEUED_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Changes.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(25), Duration.ofSeconds(2));
    private static final int MAX_MISSED_HEARTBEATS = 3;
    /** Far above the largest page of a node; protects the heap from a response that is not a feed. */
    private static final long MAX_PAGE_BYTES = 256L << 20;

    private final AsyncBucket<K, V> bucket;
    private final RequestDispatcher requests;
    private final Wire wire;
    private final String path;
    private final ChangeOptions options;
    private final long idleTimeoutNanos;
    private final Runnable onReady;
    private final Queue<ChangePage<K, V>> pages = new ArrayDeque<>();
    private final Set<Node> triedNodes = new HashSet<>();
    private final long createdNanos;
    private volatile RegionNodes nodes;
    private From position;
    private long queuedBytes;
    private @Nullable Attempt currentAttempt;
    private Runnable cancelTimer = () -> {};
    private Runnable unregister = () -> {};
    private boolean started;
    private boolean ended;
    private @Nullable GrammeException fatalFailure;

    /** The failed attempts since a connection last delivered more than its opening cursor. */
    private int failures;

    private int failuresSincePage;
    private long failingSinceNanos;
    private @Nullable GrammeException reportedFailure;

    /** @param onReady called when a page has been queued or the feed has ended; must not block */
    FeedReader(AsyncBucket<K, V> bucket, From from, ChangeOptions options, Runnable onReady) {
        this.bucket = bucket;
        this.requests = bucket.callExecutor().requests();
        this.wire = requests.wire();
        this.path = Paths.CHANGES + Paths.encodeBytes(bucket.name());
        this.nodes = requests.nodes();
        this.createdNanos = wire.nanos();
        this.position = from;
        this.options = options;
        this.idleTimeoutNanos = MAX_MISSED_HEARTBEATS * options.heartbeat().toNanos();
        this.onReady = onReady;
    }

    static void checkArguments(From from, ChangeOptions options) {
        requireNonNull(from, "from is null: use From.now(), From.start() or From.cursor(saved)");
        requireNonNull(options, AsyncBucket.NULL_OPTIONS);
    }

    void start() {
        Runnable removeCloseHook = requests.onClose(() ->
                stop(new TransportException(Failure.local("no-answer", "the client is closed", Outcome.NONE, false))));
        synchronized (this) {
            unregister = removeCloseHook;
            if (ended) {
                removeCloseHook.run();
                return;
            }
        }
        connect();
    }

    /** Removes and returns the next page, or returns {@code null} if none is queued. */
    synchronized @Nullable ChangePage<K, V> poll() {
        ChangePage<K, V> page = pages.poll();
        if (page != null) {
            boolean wasFull = isFull();
            queuedBytes -= page.sizeBytes();
            if (wasFull && !isFull() && currentAttempt != null) {
                currentAttempt.receivedNanos = wire.nanos();
                currentAttempt.stream.resume();
            }
        }
        return page;
    }

    /** Whether no further page will be returned. */
    synchronized boolean isFinished() {
        return ended && pages.isEmpty();
    }

    /** Returns the failure that ended the feed, or {@code null}. */
    synchronized @Nullable GrammeException fatalFailure() {
        return fatalFailure;
    }

    /** Returns the failure that ended the feed or has interrupted it for the request timeout, or {@code null}. */
    synchronized @Nullable GrammeException failure() {
        return fatalFailure == null ? reportedFailure : fatalFailure;
    }

    /** Ends the feed and discards the queued pages. Idempotent. */
    void close() {
        stop(null);
    }

    private void stop(@Nullable GrammeException failure) {
        synchronized (this) {
            if (ended && failure != null) {
                return;
            }
            end(failure);
            pages.clear();
            queuedBytes = 0;
        }
        onReady.run();
    }

    private void end(@Nullable GrammeException failure) {
        ended = true;
        fatalFailure = failure;
        reportedFailure = null;
        disconnect();
        unregister.run();
    }

    private void disconnect() {
        cancelTimer.run();
        if (currentAttempt != null) {
            currentAttempt.stream.close();
            currentAttempt = null;
        }
    }

    private boolean isFull() {
        return queuedBytes >= MAX_QUEUED_BYTES;
    }

    private void connect() {
        RegionNodes current = updateRegionNodes();
        current.refresh();
        CompletableFuture<?> check = current.checkProxies();
        if (check != null) {
            check.thenRun(this::openOrEnd);
        } else {
            openOrEnd();
        }
    }

    private void openOrEnd() {
        if (!open()) {
            onReady.run();
        }
    }

    private synchronized RegionNodes updateRegionNodes() {
        nodes = started ? nodes : requests.nodes();
        return nodes;
    }

    /**
     * Opens a connection, or waits until the region's nodes are known. Returns {@code false} if that ended the feed.
     */
    private synchronized boolean open() {
        if (ended) {
            return true;
        }
        GrammeException refusal = started ? null : nodes.refusal();
        if (refusal == null) {
            Attempt attempt = new Attempt(nodes.chooseIgnoringLimit(null, triedNodes));
            currentAttempt = attempt;
            if (isFull()) {
                attempt.stream.pause();
            }
            cancelTimer = wire.after(Duration.ofNanos(idleTimeoutNanos), attempt::checkHeartbeat);
        } else if (refusal.retryable()
                && wire.nanos() - createdNanos
                        < requests.settings().requestTimeout().toNanos()) {
            cancelTimer = wire.after(BACKOFF.delayBefore(1, wire.random()).plusMillis(1), this::connect);
        } else {
            requests.regions().onFailure(nodes);
            end(refusal);
        }
        return !ended;
    }

    private RawRequest buildRequest(Map<String, String> credentials) {
        Map<String, String> headers = new HashMap<>(credentials);
        headers.put("Accept", "application/x-ndjson");
        return RawRequest.of("GET", path + "?" + position.toQueryString() + "&" + options.toQueryString(), headers);
    }

    private synchronized void enqueue(Attempt attempt, ChangePage<K, V> page) {
        if (attempt != currentAttempt) {
            return;
        }
        pages.add(page);
        queuedBytes += page.sizeBytes();
        position = From.cursor(page.cursor());
        started = true;
        failuresSincePage = 0;
        if (reportedFailure != null) {
            LOG.info("the change feed {} has recovered", path);
            reportedFailure = null;
        }
        if (page.caughtUp() && !options.follows()) {
            end(null);
        } else if (isCutOff(attempt, page)) {
            String detail = "the node cannot reach the members " + page.silent();
            retryOrEnd(
                    attempt,
                    new UnavailableException(Failure.local("quorum-failed", detail, Outcome.NONE, true)
                            .withNode(attempt.node.address())));
        } else if (attempt.hasDelivered && nodes.isDetour(attempt.node) && !nodes.permits(attempt.node)) {
            // A proxy that was down responds again, and may lead to another cluster by now.
            disconnect();
            triedNodes.clear();
            cancelTimer = wire.after(Duration.ZERO, this::connect);
        } else {
            // The opening cursor does not reset the backoff, because a node may fail right after it every time.
            if (attempt.hasDelivered) {
                failures = 0;
                triedNodes.clear();
            }
            attempt.hasDelivered = true;
            if (isFull()) {
                attempt.stream.pause();
            }
        }
    }

    /** Whether the node seems to be on the minority side of a network partition, where its feed stalls. */
    private boolean isCutOff(Attempt attempt, ChangePage<K, V> page) {
        return 2 * page.silent().size() > nodes.memberCount()
                && page.behind().compareTo(Duration.ofNanos(idleTimeoutNanos)) >= 0
                && wire.nanos() - attempt.startNanos >= idleTimeoutNanos;
    }

    /** Returns {@code false} if the attempt had already ended. */
    private synchronized boolean retryOrEnd(Attempt attempt, GrammeException failure) {
        if (attempt != currentAttempt) {
            return false;
        }
        long nowNanos = wire.nanos();
        failures++;
        if (failuresSincePage++ == 0) {
            failingSinceNanos = started ? nowNanos : attempt.startNanos;
        }
        boolean hasExceededTimeout = nowNanos - failingSinceNanos
                >= requests.settings().requestTimeout().toNanos();
        int status = failure.failure().status();
        boolean hasNewToken =
                status == 401 && !attempt.credentials.equals(requests.settings().commonHeaders());
        boolean isMisdirected = status == ErrorMapper.WRONG_CLUSTER
                && !requests.regions().guard().leadsToAnotherCluster();
        boolean rejected =
                status > 0 && status < 500 && status != ErrorMapper.RATE_LIMITED && !hasNewToken && !isMisdirected;
        if (rejected || (!started && hasExceededTimeout && failures >= nodes.nodeCount())) {
            end(failure);
            return true;
        }
        if (started && hasExceededTimeout) {
            if (reportedFailure == null) {
                LOG.warn("the change feed {} is interrupted and keeps trying: {}", path, failure.getMessage());
            }
            reportedFailure = failure;
        }
        disconnect();
        avoid(attempt.node);
        Duration pause = BACKOFF.delayBefore(failures, wire.random());
        Duration retryAfter = failure.failure().retryAfter();
        boolean isRateLimited = status == ErrorMapper.RATE_LIMITED && retryAfter != null;
        cancelTimer = wire.after(isRateLimited ? pause.plus(retryAfter) : pause, this::connect);
        return true;
    }

    private void avoid(Node node) {
        triedNodes.add(node);
        if (triedNodes.size() >= nodes.nodeCount()) {
            triedNodes.retainAll(Set.of(node));
        }
        nodes.onUnavailable();
    }

    /** One connection. It is created under the reader's lock, and ignored once it is no longer the current one. */
    private final class Attempt implements ResponseStream.Listener, FeedParser.Listener<K, V> {
        final Node node;
        final ResponseStream stream;
        final Map<String, String> credentials = requests.settings().commonHeaders();
        final long startNanos = wire.nanos();
        volatile long receivedNanos = startNanos;
        boolean hasDelivered;
        private final SendTimes sendTimes = new SendTimes(startNanos);
        private final FeedParser<K, V> parser = new FeedParser<>(bucket, MAX_PAGE_BYTES, this);
        private Map<String, String> headers = Map.of();

        Attempt(Node node) {
            this.node = node;
            this.stream = wire.stream(node.address(), buildRequest(credentials), this);
        }

        @Override
        public void onHead(RawAnswer head) {
            headers = head.headers();
            nodes.onResult(node, head);
            WireException foreignFailure = ErrorMapper.detectForeignResponse(head);
            if (foreignFailure != null) {
                onEnd(foreignFailure);
            } else if (head.status() != 200) {
                fail(toFinalResponse(head).exception());
            }
        }

        @Override
        public void onBytes(byte[] bytes, int from, int to) {
            receivedNanos = wire.nanos();
            try {
                parser.accept(bytes, from, to);
            } catch (IOException e) {
                RawAnswer head = new RawAnswer(200, headers, new byte[0]);
                fail(ValueDecoder.parseFailure(toFinalResponse(head), String.valueOf(e.getMessage())));
            }
        }

        @Override
        public void onPage(ChangePage<K, V> page) {
            enqueue(this, page.withSendTime(sendTimes, wire.nanos()));
            onReady.run();
            // A client that only follows a feed must still discover the nodes to which it can move.
            nodes.refresh();
        }

        @Override
        public void onProblem(Json problem) {
            fail(toFinalResponse(new RawAnswer(problem.at("status").number(500), headers, problem.raw()))
                    .exception());
        }

        @Override
        public void onEnd(@Nullable WireException failure) {
            WireException cause =
                    failure == null ? new WireException("the node ended the feed", false, false) : failure;
            GrammeException noResponse = ErrorMapper.noResponse(node.address(), cause);
            // Reading has no effect, whatever became of the request.
            GrammeException withoutEffect = RequestDispatcher.withOutcome(noResponse, Outcome.NONE);
            withoutEffect.initCause(noResponse.getCause());
            fail(withoutEffect);
        }

        void checkHeartbeat() {
            synchronized (FeedReader.this) {
                if (this != currentAttempt) {
                    return;
                }
                long remainingNanos = isFull() ? idleTimeoutNanos : receivedNanos + idleTimeoutNanos - wire.nanos();
                if (remainingNanos > 0) {
                    cancelTimer = wire.after(Duration.ofNanos(remainingNanos), this::checkHeartbeat);
                    return;
                }
            }
            onEnd(new WireException("the node sent nothing for " + idleTimeoutNanos / 1_000_000 + " ms", false, true));
        }

        private FinalResponse toFinalResponse(RawAnswer raw) {
            return new FinalResponse(raw, Outcome.NONE, node.address(), path);
        }

        private void fail(GrammeException failure) {
            if (retryOrEnd(this, failure)) {
                bucket.callExecutor().report("changes", bucket.name(), failure);
            }
            onReady.run();
        }
    }
}
