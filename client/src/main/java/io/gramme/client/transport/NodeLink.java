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
final class NodeLink {
    private static final int MAX_STREAMS = 2;
    private static final long UPGRADE_WAIT_NANOS = 1_000_000_000L;
    /** If opening a stream takes longer, as with a paused node, a second attempt starts in parallel. */
    private static final long SLOW_OPEN_NANOS = 2_000_000_000L;

    /** The delay before retrying an upgrade request that got no response. */
    private static final long SILENCE_NANOS = 5_000_000_000L;

    private static final int SWITCHED = 101;
    static final int MAX_WAITING = 256;
    private static final byte[] NOTHING = {};

    private final Links links;
    private final URI node;
    private final HttpPool http;
    /** Long polls have their own connections, so that they cannot starve other requests. */
    private final HttpPool polls;

    private volatile ClientStream[] streams = {};
    private final Deque<Exchange> unsent = new ArrayDeque<>();
    private boolean opening;
    private long openingSince;
    private boolean isPlain;
    /** The earliest time to open a stream that no request depends on. */
    private long nextUpgradeNanos = System.nanoTime();

    NodeLink(Links links, URI node, int connections) {
        this.links = links;
        this.node = node;
        this.http = new HttpPool(links, node, connections);
        this.polls = new HttpPool(links, node, MAX_WAITING);
    }

    Links links() {
        return links;
    }

    /** Sends a request. Never throws: every failure is reported through the exchange. */
    void send(Exchange exchange) {
        try {
            submit(exchange);
        } catch (RuntimeException | Error fault) {
            links.end(() -> exchange.fail(fault));
        }
    }

    private void submit(Exchange exchange) {
        boolean submitted = false;
        while (!submitted) {
            ClientStream stream = lightest();
            submitted = stream == null ? submitWithoutStream(exchange) : submitTo(stream, exchange);
        }
    }

    /** @return false if that stream has ended */
    private boolean submitTo(ClientStream stream, Exchange exchange) {
        ClientStream.SubmitResult result = stream.send(exchange);
        switch (result) {
            case TAKEN -> {
                if (streams.length < MAX_STREAMS && stream.isCrowded() && claimOpening(false)) {
                    startOpening(exchange.request.headers());
                }
            }
            case UNFIT -> sendPlain(exchange);
            case CLOSED -> drop(stream);
        }
        return result != ClientStream.SubmitResult.CLOSED;
    }

    /** @return false if a stream has opened since the caller checked */
    private boolean submitWithoutStream(Exchange exchange) {
        boolean plain;
        boolean shouldOpen;
        synchronized (this) {
            if (streams.length > 0) {
                return false;
            }
            plain = isPlain;
            shouldOpen = claimOpening(!plain);
            if (!plain) {
                unsent.add(exchange);
            }
        }
        if (shouldOpen) {
            startOpening(exchange.request.headers());
        }
        if (plain) {
            sendPlain(exchange);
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
        boolean isPaused = !isNeeded && now - nextUpgradeNanos < 0;
        boolean justStarted = opening && now - openingSince < SLOW_OPEN_NANOS;
        if (isPaused || justStarted || streams.length >= MAX_STREAMS) {
            return false;
        }
        opening = true;
        openingSince = now;
        return true;
    }

    private @Nullable ClientStream lightest() {
        ClientStream[] known = streams;
        if (known.length < 2) {
            return known.length == 0 ? null : known[0];
        }
        return known[0].pending() <= known[1].pending() ? known[0] : known[1];
    }

    /** Sends a request over HTTP even if the node offers streams. */
    void sendPlain(Exchange exchange) {
        if (exchange.isPoll()) {
            if (polls.trySend(exchange)) {
                return;
            }
            // In a queue behind other long polls, it would time out without being sent.
            exchange.dropWait();
        }
        http.send(exchange);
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
        if (!links.run(new Opening(headers))) {
            IOException reason = links.noThread();
            links.end(() -> settle(reason));
        }
    }

    private final class Opening implements Runnable {
        private final Map<String, String> headers;

        Opening(Map<String, String> headers) {
            this.headers = headers;
        }

        @Override
        public void run() {
            opened(headers);
        }
    }

    private void opened(Map<String, String> headers) {
        Connection connection;
        try {
            connection = links.connector().open(node);
        } catch (IOException | RuntimeException | Error refused) {
            settle(refused);
            return;
        }
        UpgradeTimeout timeout = new UpgradeTimeout(connection);
        Runnable cancel = links.timers().after(UPGRADE_WAIT_NANOS, timeout);
        try {
            HttpReader in = new HttpReader(connection.in());
            connection.out().write(upgradeRequest(headers));
            int status = in.readResponse("GET").status();
            cancel.run();
            if (status == SWITCHED) {
                ClientStream stream = new ClientStream(this, connection, token(headers));
                if (settle(stream)) {
                    stream.read(in.unreadBytes());
                }
                return;
            }
            settlePlain(status < 500 ? links.settings().upgradeRetryNanos() : UPGRADE_WAIT_NANOS);
        } catch (IOException | RuntimeException | Error broken) {
            if (timeout.isOver) {
                // Waiting requests fail over to other nodes. Later ones use HTTP, in case a proxy blocks the upgrade.
                settle(new IOException("no response to the client stream upgrade request"));
                settlePlain(SILENCE_NANOS);
            } else if (TlsFault.of(broken).isPresent()) {
                settle(broken);
            } else {
                settlePlain(UPGRADE_WAIT_NANOS);
            }
        } finally {
            cancel.run();
            connection.close();
        }
    }

    /** Times out the upgrade request, because a paused node still accepts connections. */
    private static final class UpgradeTimeout implements Runnable {
        private final Connection connection;
        volatile boolean isOver;

        UpgradeTimeout(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void run() {
            isOver = true;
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
        return head.with(NOTHING);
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
    private void settle(Throwable refused) {
        synchronized (this) {
            nextUpgradeNanos = System.nanoTime() + UPGRADE_WAIT_NANOS;
        }
        for (Exchange exchange : takeUnsent()) {
            exchange.fail(refused);
        }
    }

    /** @return false if the stream is not needed because others have opened in the meantime */
    private boolean settle(ClientStream stream) {
        boolean isUseful;
        synchronized (this) {
            isPlain = false;
            isUseful = streams.length < MAX_STREAMS;
            if (isUseful) {
                ClientStream[] more = new ClientStream[streams.length + 1];
                System.arraycopy(streams, 0, more, 0, streams.length);
                more[streams.length] = stream;
                streams = more;
            }
        }
        for (Exchange exchange : takeUnsent()) {
            send(exchange);
        }
        return isUseful;
    }

    private void settlePlain(long pauseNanos) {
        synchronized (this) {
            isPlain = true;
            nextUpgradeNanos = System.nanoTime() + pauseNanos;
        }
        onServing();
        for (Exchange exchange : takeUnsent()) {
            sendPlain(exchange);
        }
    }

    private synchronized List<Exchange> takeUnsent() {
        opening = false;
        List<Exchange> taken = new ArrayList<>(unsent);
        unsent.clear();
        return taken;
    }

    private synchronized void drop(ClientStream stream) {
        List<ClientStream> left = new ArrayList<>(List.of(streams));
        if (left.remove(stream)) {
            streams = left.toArray(new ClientStream[0]);
        }
    }

    /** @param lost the stream's connection if requests were in flight, otherwise {@code null} */
    void onEnd(ClientStream stream, @Nullable Connection lost) {
        drop(stream);
        if (lost != null) {
            links.connector().markSuspect(lost);
        }
    }

    void onQuiet(ClientStream stream, Connection connection) {
        onEnd(stream, connection);
    }

    /** Called when an HTTP connection is refused. The node may return with a newer version, so retry the upgrade. */
    synchronized void onUnreachable() {
        nextUpgradeNanos = System.nanoTime();
    }

    void onRingChanged(String epoch) {
        NodeNews listener = links.nodeListener();
        if (listener != null) {
            listener.onRingChanged(node, epoch);
        }
    }

    void onServing() {
        NodeNews listener = links.nodeListener();
        if (listener != null) {
            listener.onServing(node);
        }
    }

    void onDraining() {
        NodeNews listener = links.nodeListener();
        if (listener != null) {
            listener.onDraining(node);
        }
    }

    synchronized boolean isIdle() {
        return streams.length == 0 && !opening && http.isIdle() && polls.isIdle();
    }
}
