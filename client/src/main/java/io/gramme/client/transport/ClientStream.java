package io.gramme.client.transport;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A client stream: one connection that multiplexes all threads' requests, with responses in any order. Thread-safe.
 *
 * <p>The thread that opened the stream reads from it. See {@link StreamWriter} for writing.
 */
final class ClientStream implements Exchange.Carrier {
    /** The number of requests in flight at which a second stream is opened. */
    private static final int CROWDED_REQUESTS = 100;

    private static final long QUIET_NANOS = 1_000_000_000L;
    /** The interval of the liveness check while requests are in flight. */
    private static final long LIVENESS_NANOS = 500_000_000L;
    /** The number of consecutive unanswered pings after which the connection is considered dead. */
    private static final int MAX_PINGS = 2;

    /** The status for a response that fits in HTTP but not in a frame. */
    private static final int NEEDS_HTTP_STATUS = 406;

    private static final int READ_BYTES = 64 << 10;
    private static final int MAX_RESPONSE_BYTES = 1 << 30;
    /** The maximum overhead of a frame, excluding its strings and body. */
    private static final int FRAME_BYTES = 64;

    private final NodeLink link;
    private final Connection connection;
    private final String token;
    private final StreamWriter out;
    private final Map<Integer, Exchange> inFlight = new HashMap<>();
    /** Requests that exceed the node's concurrency limit. */
    private final Deque<Exchange> queued = new ArrayDeque<>();

    private boolean open = true;
    private boolean retired;
    private boolean checksLiveness;
    private int lastId;
    private int polls;
    private int maxRequests = Integer.MAX_VALUE;
    private int maxBytes = Integer.MAX_VALUE;
    /** The time since which requests have been waiting with no data received; 0 after data arrives. */
    private volatile long quietSince;

    /** The result of submitting a request. */
    enum SubmitResult {
        TAKEN,
        /** The stream is closed or closing. */
        CLOSED,
        /** The request cannot, or must not, be sent on this stream. */
        UNFIT
    }

    /** @param token the credentials that opened the stream; requests with the same credentials omit them */
    ClientStream(NodeLink link, Connection connection, String token) throws IOException {
        this.link = link;
        this.token = token;
        this.connection = connection;
        this.out = new StreamWriter(link.links(), connection);
    }

    SubmitResult send(Exchange exchange) {
        RawRequest request = exchange.request;
        synchronized (this) {
            if (!open || retired) {
                return SubmitResult.CLOSED;
            }
            if (isTooLong(request)) {
                return SubmitResult.UNFIT;
            }
            if (inFlight.size() >= maxRequests) {
                queued.add(exchange);
                return SubmitResult.TAKEN;
            }
            try {
                add(exchange);
            } catch (IllegalArgumentException invalid) {
                return SubmitResult.UNFIT;
            }
        }
        out.flushAsCaller();
        return SubmitResult.TAKEN;
    }

    private boolean isTooLong(RawRequest request) {
        if (request.body().length < maxBytes / 2) {
            return false;
        }
        long length = FRAME_BYTES + request.target().length() + (long) request.body().length;
        for (Map.Entry<String, String> field : request.headers().entrySet()) {
            length += 4 + field.getKey().length() + field.getValue().length();
        }
        return length > maxBytes;
    }

    private void add(Exchange exchange) {
        RawRequest request = exchange.request;
        if (exchange.isPoll() && polls >= maxRequests / 2) {
            // Long polls must not starve other requests, and over HTTP each would occupy a thread.
            exchange.dropWait();
        }
        Fields fields = new Fields();
        boolean matchesToken = token.isEmpty();
        for (Map.Entry<String, String> field : exchange.headers().entrySet()) {
            if (field.getValue().equals(token) && field.getKey().equalsIgnoreCase("Authorization")) {
                matchesToken = true;
            } else {
                fields.add(field.getKey(), field.getValue());
            }
        }
        if (!matchesToken && fields.get("Authorization") == null) {
            throw new IllegalArgumentException("an anonymous request cannot use an authenticated stream");
        }
        do {
            lastId = lastId == Integer.MAX_VALUE ? 1 : lastId + 1;
        } while (inFlight.containsKey(lastId));
        if (!exchange.beginSend()) {
            return;
        }
        try {
            exchange.endsAt =
                    out.add(new Frame.Request(lastId, request.method(), request.target(), fields, request.body()));
        } catch (IllegalArgumentException invalid) {
            exchange.onUnsent();
            throw invalid;
        }
        exchange.id = lastId;
        inFlight.put(lastId, exchange);
        polls += exchange.isPoll() ? 1 : 0;
        if (quietSince == 0) {
            quietSince = System.nanoTime();
        }
        if (!checksLiveness && !exchange.isPoll()) {
            checksLiveness = true;
            link.links().timers().after(LIVENESS_NANOS, new LivenessCheck());
        }
        if (!exchange.carriedBy(this)) {
            forget(exchange);
        }
    }

    /**
     * Reads until the connection ends.
     *
     * @param first bytes that were already received, at most {@value #READ_BYTES}
     */
    void read(byte[] first) {
        new IdleWatch().watch();
        Throwable end = new EOFException("the connection was closed");
        try {
            InputStream in = connection.in();
            FrameReader reader = new FrameReader(MAX_RESPONSE_BYTES);
            byte[] chunk = new byte[READ_BYTES];
            System.arraycopy(first, 0, chunk, 0, first.length);
            for (int length = first.length; length >= 0; length = in.read(chunk)) {
                quietSince = 0;
                reader.feed(chunk, length);
                deliver(reader);
            }
        } catch (IOException | RuntimeException | Error broken) {
            // Any failure, even an OutOfMemoryError, ends the only reader, so the stream must close.
            Throwable reason = out.fault();
            end = reason == null ? broken : reason;
        }
        close(end);
    }

    /** Delivers frames. Meanwhile this thread counts as a waking caller, for the callers that it has yet to wake. */
    private void deliver(FrameReader reader) throws IOException {
        WakingCallers callers = link.links().callers();
        callers.onWoken();
        try {
            for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                onFrame(frame);
            }
        } finally {
            callers.onRunning();
        }
    }

    private void onFrame(Frame frame) throws IOException {
        if (frame instanceof Frame.Response response) {
            onResponse(response);
        } else if (frame instanceof Frame.Limits limits) {
            synchronized (this) {
                maxRequests = Math.max(1, limits.requests());
                maxBytes = limits.bytes();
            }
            link.onServing();
        } else if (frame instanceof Frame.RingChanged ring) {
            link.onRingChanged(ring.epoch());
        } else if (frame instanceof Frame.Draining) {
            link.onDraining();
        } else if (frame instanceof Frame.Ping ping) {
            out.add(new Frame.Pong(ping.id()));
            out.flush();
        } else if (frame instanceof Frame.Malformed malformed) {
            throw new IOException("the response cannot be parsed: " + malformed.reason());
        }
    }

    private void onResponse(Frame.Response response) {
        Exchange exchange;
        boolean isLast;
        boolean hadQueued;
        synchronized (this) {
            hadQueued = !queued.isEmpty();
            exchange = inFlight.remove(response.id());
            if (exchange != null) {
                out.onArrived(exchange.endsAt);
                polls -= exchange.isPoll() ? 1 : 0;
            }
            isLast = onSlotFreed();
        }
        if (exchange != null && response.status() == NEEDS_HTTP_STATUS) {
            // For example, too many headers for a frame. The idempotency key makes resending a write safe.
            link.sendPlain(exchange);
        } else if (exchange != null) {
            exchange.onResponse(
                    new RawAnswer(response.status(), new ResponseHeaderMap(response.fields()), response.body()));
        }
        if (isLast) {
            close(new EOFException("the stream has ended"));
        } else if (hadQueued) {
            out.flush();
        }
    }

    /** @return whether the stream is retired and its last request has ended */
    private boolean onSlotFreed() {
        while (inFlight.size() < maxRequests && !queued.isEmpty()) {
            Exchange next = queued.remove();
            try {
                if (!next.isDone()) {
                    add(next);
                }
            } catch (IllegalArgumentException invalid) {
                link.sendPlain(next);
            }
        }
        return retired && inFlight.isEmpty();
    }

    /** Retires the stream if no data has arrived for a while, because the connection may be silently dead. */
    @Override
    public void onLate(Exchange exchange) {
        synchronized (this) {
            long quiet = quietSince;
            if (!open
                    || retired
                    || inFlight.get(exchange.id) != exchange
                    || quiet == 0
                    || System.nanoTime() - quiet <= QUIET_NANOS) {
                return;
            }
            retired = true;
        }
        link.onQuiet(this, connection);
    }

    @Override
    public void forget(Exchange exchange) {
        boolean isLast;
        synchronized (this) {
            if (!open || inFlight.get(exchange.id) != exchange) {
                return;
            }
            inFlight.remove(exchange.id);
            polls -= exchange.isPoll() ? 1 : 0;
            out.add(new Frame.Cancel(exchange.id));
            isLast = onSlotFreed();
        }
        if (isLast) {
            close(new EOFException("no data was received on the connection"));
        } else {
            out.flush();
        }
    }

    /**
     * Pings the node while requests are waiting and no data arrives. If the pings go unanswered, it closes the
     * connection so that the requests can be retried elsewhere. The check is skipped while a large upload is in flight,
     * which may explain the delay, and while received data is still unread.
     */
    private final class LivenessCheck implements Runnable {
        private int pings;

        @Override
        public void run() {
            boolean isDead;
            synchronized (ClientStream.this) {
                checksLiveness = open && inFlight.size() > polls;
                if (!checksLiveness) {
                    return;
                }
                long now = System.nanoTime();
                long quiet = quietSince;
                if (quiet == 0) {
                    quietSince = now;
                }
                boolean isQuiet = quiet != 0
                        && now - quiet > LIVENESS_NANOS / 2
                        && out.fitsSocketBuffer()
                        && !connection.hasUnread();
                isDead = isQuiet && pings == MAX_PINGS;
                pings = isQuiet ? pings + 1 : 0;
                if (isQuiet) {
                    out.add(new Frame.Ping(pings));
                }
            }
            if (isDead) {
                out.fail(new IOException("the node did not respond to pings on the connection"));
            } else {
                out.flush();
                link.links().timers().after(LIVENESS_NANOS, this);
            }
        }
    }

    /** Closes the stream if no request was sent between two checks. */
    private final class IdleWatch implements Runnable {
        private int lastSeen;

        @Override
        public void run() {
            boolean isIdle;
            synchronized (ClientStream.this) {
                isIdle = inFlight.isEmpty() && lastSeen == lastId;
                lastSeen = lastId;
                retired |= isIdle;
                if (!open) {
                    return;
                }
            }
            if (isIdle) {
                close(new EOFException("the connection was idle"));
            } else {
                watch();
            }
        }

        void watch() {
            link.links().timers().after(link.links().settings().idleNanos(), this);
        }
    }

    synchronized boolean isCrowded() {
        return inFlight.size() >= CROWDED_REQUESTS;
    }

    synchronized int pending() {
        return inFlight.size() + queued.size();
    }

    /** Closes the stream and fails all its requests with the given cause. */
    void close(Throwable reason) {
        List<Exchange> ended;
        synchronized (this) {
            if (!open) {
                return;
            }
            open = false;
            ended = new ArrayList<>(inFlight.values());
            ended.addAll(queued);
            inFlight.clear();
            queued.clear();
        }
        connection.close();
        link.onEnd(this, ended.isEmpty() ? null : connection);
        for (Exchange exchange : ended) {
            exchange.fail(reason);
        }
    }
}
