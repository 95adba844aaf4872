package io.gramme.client.transport;

import io.gramme.client.tls.TlsFault;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A pool of HTTP/1.1 connections to one node, used if it offers no client stream. Each connection carries one request
 * at a time on a blocking thread; further requests are queued. Thread-safe.
 */
final class HttpPool {
    private static final int MAX_QUEUED = 4_096;
    private static final long IDLE_TIMEOUT_NANOS = 15_000_000_000L;
    /** A connection that has been idle for longer is checked before reuse, because the peer may have closed it. */
    private static final long CHECK_AFTER_IDLE_NANOS = 1_000_000_000L;

    private final NodeConnectionPools pools;
    private final URI node;
    private final int maxConnections;
    private final Deque<PooledConnection> idle = new ArrayDeque<>();
    private final Deque<Exchange> queue = new ArrayDeque<>();
    private int busyConnections;
    private boolean evictionScheduled;

    /** @param maxConnections the maximum number of connections */
    HttpPool(NodeConnectionPools pools, URI node, int maxConnections) {
        this.pools = pools;
        this.node = node;
        this.maxConnections = maxConnections;
    }

    /** One connection and its current request. */
    private final class PooledConnection implements Exchange.Carrier {
        final Connection connection;
        final HttpReader in;
        long idleSinceNanos;
        private @Nullable Exchange current;

        PooledConnection(Connection connection) throws IOException {
            this.connection = connection;
            this.in = new HttpReader(connection.in());
        }

        private synchronized void assign(@Nullable Exchange exchange) {
            current = exchange;
        }

        @Override
        public synchronized void abandon(Exchange exchange) {
            if (current == exchange) {
                connection.close();
            }
        }

        RawAnswer exchange(Exchange exchange) throws IOException {
            RawRequest request = exchange.request;
            HttpHead head = new HttpHead(request.method(), request.target(), node).fields(exchange.headers());
            if (request.body().length > 0 || request.method().startsWith("P")) {
                head.field("Content-Length", String.valueOf(request.body().length));
            }
            byte[] bytes = head.with(request.body());
            if (!exchange.beginSend()) {
                throw new IOException("the request was abandoned");
            }
            try {
                connection.out().write(bytes);
            } catch (IOException unsent) {
                throw connection.socket() instanceof SSLSocket ? pendingAlertOr(unsent) : unsent;
            }
            return in.readResponse(request.method());
        }

        /** In TLS 1.3, a server rejects a client's certificate after the handshake, so a write can fail first. */
        private IOException pendingAlertOr(IOException unsent) {
            try {
                connection.socket().setSoTimeout(1);
                connection.in().read();
                return unsent;
            } catch (IOException e) {
                return TlsFault.isRejection(e) ? e : unsent;
            }
        }

        boolean isOpen(long nowNanos) {
            if (nowNanos - idleSinceNanos < CHECK_AFTER_IDLE_NANOS) {
                return true;
            }
            try {
                connection.socket().setSoTimeout(1);
                connection.in().read();
                return false;
            } catch (SocketTimeoutException timeout) {
                return clearReadTimeout();
            } catch (IOException e) {
                return false;
            }
        }

        private boolean clearReadTimeout() {
            try {
                connection.socket().setSoTimeout(0);
                return true;
            } catch (IOException e) {
                return false;
            }
        }
    }

    void send(Exchange exchange) {
        boolean refused = false;
        synchronized (this) {
            if (busyConnections < maxConnections) {
                busyConnections++;
            } else if (queue.size() < MAX_QUEUED) {
                queue.add(exchange);
                return;
            } else {
                refused = true;
            }
        }
        if (refused) {
            IOException reason = new IOException("too many requests are queued for this node");
            pools.deliverFailure(() -> exchange.fail(reason));
        } else {
            start(exchange);
        }
    }

    /** Sends a request unless it would have to wait for a connection, and returns whether it did. */
    boolean trySend(Exchange exchange) {
        synchronized (this) {
            if (busyConnections == maxConnections) {
                return false;
            }
            busyConnections++;
        }
        start(exchange);
        return true;
    }

    private void start(Exchange exchange) {
        if (!pools.tryExecute(() -> executeUntilQueueEmpty(exchange))) {
            synchronized (this) {
                busyConnections--;
            }
            IOException reason = pools.noThreadException();
            pools.deliverFailure(() -> exchange.fail(reason));
        }
    }

    private void executeUntilQueueEmpty(Exchange first) {
        for (Exchange next = first; next != null; next = nextQueued()) {
            // The result of a probe must concern the address, and not an idle connection that has since broken.
            execute(next, next.request.method().equals("OPTIONS"));
        }
    }

    private synchronized @Nullable Exchange nextQueued() {
        Exchange next = queue.poll();
        if (next == null) {
            busyConnections--;
        }
        return next;
    }

    private void execute(Exchange exchange, boolean needsNewConnection) {
        if (exchange.isDone()) {
            return;
        }
        PooledConnection pooled = needsNewConnection ? null : takeIdle();
        boolean reused = pooled != null;
        try {
            if (pooled == null) {
                pooled = new PooledConnection(pools.connector().open(node));
            }
            pooled.assign(exchange);
            if (!exchange.attachTo(pooled)) {
                release(pooled);
                return;
            }
            RawAnswer response = pooled.exchange(exchange);
            release(pooled);
            exchange.onResponse(response);
        } catch (IOException | RuntimeException | Error e) {
            if (pooled == null) {
                pools.poolFor(node).onUnreachable();
            } else {
                pooled.connection.close();
                pools.connector().markSuspect(pooled.connection);
            }
            // The node may have just closed the idle connection; a read is safe to repeat.
            if (reused && e instanceof IOException && exchange.request.method().equals("GET")) {
                execute(exchange, true);
            } else {
                exchange.fail(e);
            }
        }
    }

    private @Nullable PooledConnection takeIdle() {
        long nowNanos = System.nanoTime();
        while (true) {
            PooledConnection newest;
            synchronized (this) {
                newest = idle.pollLast();
            }
            if (newest == null || newest.isOpen(nowNanos)) {
                return newest;
            }
            newest.connection.close();
        }
    }

    /** Returns a connection to the pool. Called before its exchange completes, so the next request can reuse it. */
    private void release(PooledConnection pooled) {
        pooled.assign(null);
        if (!pooled.in.isReusable()) {
            pooled.connection.close();
            return;
        }
        pooled.idleSinceNanos = System.nanoTime();
        boolean shouldSchedule;
        synchronized (this) {
            idle.add(pooled);
            shouldSchedule = !evictionScheduled;
            evictionScheduled = true;
        }
        if (shouldSchedule) {
            pools.timers().after(IDLE_TIMEOUT_NANOS, this::evictIdle);
        }
    }

    private void evictIdle() {
        long nowNanos = System.nanoTime();
        boolean hasIdle;
        synchronized (this) {
            while (!idle.isEmpty() && nowNanos - idle.getFirst().idleSinceNanos >= IDLE_TIMEOUT_NANOS) {
                idle.removeFirst().connection.close();
            }
            hasIdle = !idle.isEmpty();
            evictionScheduled = hasIdle;
        }
        if (hasIdle) {
            pools.timers().after(IDLE_TIMEOUT_NANOS, this::evictIdle);
        }
    }

    synchronized boolean isIdle() {
        return busyConnections == 0 && idle.isEmpty();
    }
}
