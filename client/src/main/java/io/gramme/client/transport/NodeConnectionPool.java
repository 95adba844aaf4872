package io.gramme.client.transport;

import io.gramme.client.tls.TlsFault;
import io.gramme.common.stream.Frame;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one node: client streams if it offers them, and HTTP otherwise. Thread-safe.
 *
 * <p>If a node offers no streams (an older version, or one behind a proxy), the upgrade is retried periodically and
 * soon after an outage, because the node may have been upgraded. Requests do not wait for these retries.
 */
final class NodeConnectionPool {
    private static final int MAX_STREAMS = 2;
    private static final long UPGRADE_WAIT_NANOS = 1_000_000_000L;
    /** If opening a stream takes longer, as with a paused node, a second attempt starts in parallel. */
    private static final long SLOW_OPEN_NANOS = 2_000_000_000L;

    /** The delay before retrying an upgrade request that got no response. */
    private static final long NO_RESPONSE_RETRY_NANOS = 5_000_000_000L;

    private static final int SWITCHING_PROTOCOLS = 101;
    static final int MAX_LONG_POLLS = 256;
    private static final byte[] NO_BODY = {};

    private final NodeConnectionPools pools;
    private final URI node;
    private final HttpPool httpPool;
    /** Long polls have their own connections, so that they cannot starve other requests. */
    private final HttpPool longPollPool;

    private volatile ClientStream[] streams = {};
    private final Deque<Exchange> unsent = new ArrayDeque<>();
    private boolean opening;
    private long openingSinceNanos;
    private boolean isHttpOnly;
    /** The earliest time to open a stream that no request depends on. */
    private long nextUpgradeNanos = System.nanoTime();

    NodeConnectionPool(NodeConnectionPools pools, URI node, int maxConnections) {
        this.pools = pools;
        this.node = node;
        this.httpPool = new HttpPool(pools, node, maxConnections);
        this.longPollPool = new HttpPool(pools, node, MAX_LONG_POLLS);
    }

    NodeConnectionPools pools() {
        return pools;
    }

    /** Sends a request. Never throws: every failure is reported through the exchange. */
    void send(Exchange exchange) {
        try {
            submit(exchange);
        } catch (RuntimeException | Error e) {
            pools.deliverFailure(() -> exchange.fail(e));
        }
    }

    private void submit(Exchange exchange) {
        boolean submitted = false;
        while (!submitted) {
            ClientStream stream = leastLoadedStream();
            submitted = stream == null ? submitWithoutStream(exchange) : submitTo(stream, exchange);
        }
    }

    /** @return false if that stream has ended */
    private boolean submitTo(ClientStream stream, Exchange exchange) {
        ClientStream.SubmitResult result = stream.send(exchange);
        switch (result) {
            case ACCEPTED -> {
                if (streams.length < MAX_STREAMS && stream.isBusy() && claimOpening(false)) {
                    startOpening(exchange.request.headers());
                }
            }
            case UNSUITABLE -> sendOverHttp(exchange);
            case CLOSED -> drop(stream);
        }
        return result != ClientStream.SubmitResult.CLOSED;
    }

    /** @return false if a stream has opened since the caller checked */
    private boolean submitWithoutStream(Exchange exchange) {
        boolean useHttp;
        boolean shouldOpen;
        synchronized (this) {
            if (streams.length > 0) {
                return false;
            }
            useHttp = isHttpOnly;
            shouldOpen = claimOpening(!useHttp);
            if (!useHttp) {
                unsent.add(exchange);
            }
        }
        if (shouldOpen) {
            startOpening(exchange.request.headers());
        }
        if (useHttp) {
            sendOverHttp(exchange);
        }
        return true;
    }

    /**
     * Returns whether the caller should open a stream now. Checking and claiming are atomic; otherwise a rejection
     * between the two would be missed and the upgrade retried immediately.
     *
     * @param isNeeded whether requests depend on the stream, in which case the backoff is ignored
     */
    private synchronized boolean claimOpening(boolean isNeeded) {
        long now = System.nanoTime();
        boolean isBackingOff = !isNeeded && now - nextUpgradeNanos < 0;
        boolean justStarted = opening && now - openingSinceNanos < SLOW_OPEN_NANOS;
        if (isBackingOff || justStarted || streams.length >= MAX_STREAMS) {
            return false;
        }
        opening = true;
        openingSinceNanos = now;
        return true;
    }

    private @Nullable ClientStream leastLoadedStream() {
        ClientStream[] snapshot = streams;
        if (snapshot.length < 2) {
            return snapshot.length == 0 ? null : snapshot[0];
        }
        return snapshot[0].pendingCount() <= snapshot[1].pendingCount() ? snapshot[0] : snapshot[1];
    }

    /** Sends a request over HTTP even if the node offers streams. */
    void sendOverHttp(Exchange exchange) {
        if (exchange.isLongPoll()) {
            if (longPollPool.trySend(exchange)) {
                return;
            }
            // In a queue behind other long polls, it would time out without being sent.
            exchange.disableLongPoll();
        }
        httpPool.send(exchange);
    }

    /**
     * Starts opening a stream, unless another thread has just started.
     *
     * @param headers a request's headers, which supply the stream's credentials
     */
    void open(Map<String, String> headers) {
        if (claimOpening(true)) {
            startOpening(headers);
        }
    }

    private void startOpening(Map<String, String> headers) {
        if (!pools.tryExecute(new OpenStreamTask(headers))) {
            IOException reason = pools.noThreadException();
            pools.deliverFailure(() -> failOpening(reason));
        }
    }

    private final class OpenStreamTask implements Runnable {
        private final Map<String, String> headers;

        OpenStreamTask(Map<String, String> headers) {
            this.headers = headers;
        }

        @Override
        public void run() {
            openStream(headers);
        }
    }

    private void openStream(Map<String, String> headers) {
        Connection connection;
        try {
            connection = pools.connector().open(node);
        } catch (IOException | RuntimeException | Error connectFailure) {
            failOpening(connectFailure);
            return;
        }
        UpgradeTimeout timeout = new UpgradeTimeout(connection);
        Runnable cancelTimeout = pools.timers().after(pools.settings().maxSilenceNanos(), timeout);
        try {
            HttpReader in = new HttpReader(connection.in());
            connection.out().write(upgradeRequest(headers));
            int status = in.readResponse("GET").status();
            cancelTimeout.run();
            if (status == SWITCHING_PROTOCOLS) {
                ClientStream stream = new ClientStream(this, connection, token(headers));
                if (finishOpening(stream)) {
                    stream.read(in.unreadBytes());
                }
                return;
            }
            fallBackToHttp(status < 500 ? pools.settings().upgradeRetryNanos() : UPGRADE_WAIT_NANOS);
        } catch (IOException | RuntimeException | Error e) {
            if (timeout.hasFired) {
                // Waiting requests fail over to other nodes. Later ones use HTTP, in case a proxy blocks the upgrade.
                failOpening(new IOException("no response to the client stream upgrade request"));
                fallBackToHttp(NO_RESPONSE_RETRY_NANOS);
            } else if (TlsFault.of(e).isPresent()) {
                failOpening(e);
            } else {
                fallBackToHttp(UPGRADE_WAIT_NANOS);
            }
        } finally {
            cancelTimeout.run();
            connection.close();
        }
    }

    /** Times out the upgrade request, because a paused node still accepts connections. */
    private static final class UpgradeTimeout implements Runnable {
        private final Connection connection;
        volatile boolean hasFired;

        UpgradeTimeout(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void run() {
            hasFired = true;
            connection.close();
        }
    }

    private byte[] upgradeRequest(Map<String, String> headers) {
        HttpHead head = new HttpHead("GET", Frame.PATH, node);
        head.field("Upgrade", Frame.PROTOCOL).field("Connection", "Upgrade");
        String token = token(headers);
        if (!token.isEmpty()) {
            head.field("Authorization", token);
        }
        return head.with(NO_BODY);
    }

    /** Returns the {@code Authorization} header, or an empty string if there is none. */
    private static String token(Map<String, String> headers) {
        for (Map.Entry<String, String> field : headers.entrySet()) {
            if (field.getKey().equalsIgnoreCase("Authorization")) {
                return field.getValue();
            }
        }
        return "";
    }

    /** Fails the waiting requests because the connection could not be opened. */
    private void failOpening(Throwable failure) {
        synchronized (this) {
            nextUpgradeNanos = System.nanoTime() + UPGRADE_WAIT_NANOS;
        }
        for (Exchange exchange : takeUnsent()) {
            exchange.fail(failure);
        }
    }

    /** @return false if the stream is not needed because others have opened in the meantime */
    private boolean finishOpening(ClientStream stream) {
        boolean isNeeded;
        synchronized (this) {
            isHttpOnly = false;
            isNeeded = streams.length < MAX_STREAMS;
            if (isNeeded) {
                ClientStream[] extended = new ClientStream[streams.length + 1];
                System.arraycopy(streams, 0, extended, 0, streams.length);
                extended[streams.length] = stream;
                streams = extended;
            }
        }
        for (Exchange exchange : takeUnsent()) {
            send(exchange);
        }
        return isNeeded;
    }

    private void fallBackToHttp(long pauseNanos) {
        synchronized (this) {
            isHttpOnly = true;
            nextUpgradeNanos = System.nanoTime() + pauseNanos;
        }
        onServing();
        for (Exchange exchange : takeUnsent()) {
            sendOverHttp(exchange);
        }
    }

    private synchronized List<Exchange> takeUnsent() {
        opening = false;
        List<Exchange> exchanges = new ArrayList<>(unsent);
        unsent.clear();
        return exchanges;
    }

    void retireStreams() {
        for (ClientStream stream : streams) {
            drop(stream);
            stream.retire();
        }
    }

    private synchronized void drop(ClientStream stream) {
        List<ClientStream> remaining = new ArrayList<>(List.of(streams));
        if (remaining.remove(stream)) {
            streams = remaining.toArray(new ClientStream[0]);
        }
    }

    /** @param lostConnection the stream's connection if requests were in flight, otherwise {@code null} */
    void onEnd(ClientStream stream, @Nullable Connection lostConnection) {
        drop(stream);
        if (lostConnection != null) {
            pools.connector().markSuspect(lostConnection);
        }
    }

    void onStreamUnresponsive(ClientStream stream, Connection connection) {
        onEnd(stream, connection);
    }

    /** Called when an HTTP connection is refused. The node may return with a newer version, so retry the upgrade. */
    synchronized void onUnreachable() {
        nextUpgradeNanos = System.nanoTime();
    }

    void onRingChanged(String epoch) {
        NodeNews listener = pools.nodeListener();
        if (listener != null) {
            listener.onRingChanged(node, epoch);
        }
    }

    void onServing() {
        NodeNews listener = pools.nodeListener();
        if (listener != null) {
            listener.onServing(node);
        }
    }

    void onDraining() {
        NodeNews listener = pools.nodeListener();
        if (listener != null) {
            listener.onDraining(node);
        }
    }

    synchronized boolean isIdle() {
        return streams.length == 0 && !opening && httpPool.isIdle() && longPollPool.isIdle();
    }
}
