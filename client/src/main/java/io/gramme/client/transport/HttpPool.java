package io.gramme.client.transport;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A pool of HTTP/1.1 connections to one node, used if it offers no client stream. Each connection carries one request
 * at a time on a blocking thread; further requests are queued. Thread-safe.
 */
final class HttpPool {
    private static final int MAX_QUEUED = 4_096;
    private static final long IDLE_NANOS = 15_000_000_000L;
    /** A connection that has been idle for longer is checked before reuse, because the peer may have closed it. */
    private static final long FRESH_NANOS = 1_000_000_000L;

    private final Links links;
    private final URI node;
    private final int maxConnections;
    private final Deque<Line> idle = new ArrayDeque<>();
    private final Deque<Exchange> queue = new ArrayDeque<>();
    private int busy;
    private boolean sweeps;

    /** @param maxConnections the maximum number of connections */
    HttpPool(Links links, URI node, int maxConnections) {
        this.links = links;
        this.node = node;
        this.maxConnections = maxConnections;
    }

    /** One connection and its current request. */
    private final class Line implements Exchange.Carrier {
        final Connection connection;
        final HttpReader in;
        long idleSince;
        private @Nullable Exchange carried;

        Line(Connection connection) throws IOException {
            this.connection = connection;
            this.in = new HttpReader(connection.in());
        }

        private synchronized void carry(@Nullable Exchange exchange) {
            carried = exchange;
        }

        @Override
        public synchronized void forget(Exchange exchange) {
            if (carried == exchange) {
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
            connection.out().write(bytes);
            return in.readResponse(request.method());
        }

        boolean isOpen(long now) {
            if (now - idleSince < FRESH_NANOS) {
                return true;
            }
            try {
                connection.socket().setSoTimeout(1);
                connection.in().read();
                return false;
            } catch (SocketTimeoutException silent) {
                return hasNoTimeout();
            } catch (IOException broken) {
                return false;
            }
        }

        private boolean hasNoTimeout() {
            try {
                connection.socket().setSoTimeout(0);
                return true;
            } catch (IOException broken) {
                return false;
            }
        }
    }

    void send(Exchange exchange) {
        boolean refused = false;
        synchronized (this) {
            if (busy < maxConnections) {
                busy++;
            } else if (queue.size() < MAX_QUEUED) {
                queue.add(exchange);
                return;
            } else {
                refused = true;
            }
        }
        if (refused) {
            IOException reason = new IOException("too many requests are queued for this node");
            links.end(() -> exchange.fail(reason));
        } else {
            start(exchange);
        }
    }

    /** Sends a request unless it would have to wait for a connection, and returns whether it did. */
    boolean trySend(Exchange exchange) {
        synchronized (this) {
            if (busy == maxConnections) {
                return false;
            }
            busy++;
        }
        start(exchange);
        return true;
    }

    private void start(Exchange exchange) {
        if (!links.run(() -> work(exchange))) {
            synchronized (this) {
                busy--;
            }
            IOException reason = links.noThread();
            links.end(() -> exchange.fail(reason));
        }
    }

    private void work(Exchange first) {
        for (Exchange next = first; next != null; next = next()) {
            carry(next, false);
        }
    }

    private synchronized @Nullable Exchange next() {
        Exchange next = queue.poll();
        if (next == null) {
            busy--;
        }
        return next;
    }

    private void carry(Exchange exchange, boolean isFresh) {
        if (exchange.isDone()) {
            return;
        }
        Line line = isFresh ? null : takeIdle();
        boolean reused = line != null;
        try {
            if (line == null) {
                line = new Line(links.connector().open(node));
            }
            line.carry(exchange);
            if (!exchange.carriedBy(line)) {
                release(line);
                return;
            }
            RawAnswer response = line.exchange(exchange);
            release(line);
            exchange.onResponse(response);
        } catch (IOException | RuntimeException | Error broken) {
            if (line == null) {
                links.to(node).onUnreachable();
            } else {
                line.connection.close();
                links.connector().markSuspect(line.connection);
            }
            // The node may have just closed the idle connection; a read is safe to repeat.
            if (reused
                    && broken instanceof IOException
                    && exchange.request.method().equals("GET")) {
                carry(exchange, true);
            } else {
                exchange.fail(broken);
            }
        }
    }

    private @Nullable Line takeIdle() {
        long now = System.nanoTime();
        while (true) {
            Line last;
            synchronized (this) {
                last = idle.pollLast();
            }
            if (last == null || last.isOpen(now)) {
                return last;
            }
            last.connection.close();
        }
    }

    /** Returns a connection to the pool. Called before its exchange completes, so the next request can reuse it. */
    private void release(Line line) {
        line.carry(null);
        if (!line.in.isReusable()) {
            line.connection.close();
            return;
        }
        line.idleSince = System.nanoTime();
        boolean first;
        synchronized (this) {
            idle.add(line);
            first = !sweeps;
            sweeps = true;
        }
        if (first) {
            links.timers().after(IDLE_NANOS, this::sweep);
        }
    }

    private void sweep() {
        long now = System.nanoTime();
        boolean more;
        synchronized (this) {
            while (!idle.isEmpty() && now - idle.getFirst().idleSince >= IDLE_NANOS) {
                idle.removeFirst().connection.close();
            }
            more = !idle.isEmpty();
            sweeps = more;
        }
        if (more) {
            links.timers().after(IDLE_NANOS, this::sweep);
        }
    }

    synchronized boolean isIdle() {
        return busy == 0 && idle.isEmpty();
    }
}
