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
    private static final int BUSY_THRESHOLD = 100;

    /** The number of consecutive unanswered pings after which the connection is considered dead. */
    private static final int MAX_PINGS = 2;

    /** The status for a response that fits in HTTP but not in a frame. */
    private static final int NEEDS_HTTP_STATUS = 406;

    private static final int READ_BYTES = 64 << 10;
    private static final int MAX_RESPONSE_BYTES = 1 << 30;
    /** The maximum overhead of a frame, excluding its strings and body. */
    private static final int FRAME_OVERHEAD_BYTES = 64;

    private final NodeConnectionPool pool;
    private final Connection connection;
    private final String token;
    private final StreamWriter writer;
    private final long maxSilenceNanos;
    /** The interval of the liveness check while requests are in flight. */
    private final long livenessIntervalNanos;

    private final Map<Integer, Exchange> inFlight = new HashMap<>();
    /** Requests that exceed the node's concurrency limit. */
    private final Deque<Exchange> queued = new ArrayDeque<>();

    private boolean open = true;
    private boolean retired;
    private boolean livenessCheckScheduled;
    private int lastId;
    private int pollsInFlight;
    private int maxRequests = Integer.MAX_VALUE;
    private int maxBytes = Integer.MAX_VALUE;
    /** The time since which requests have been waiting with no data received; 0 after data arrives. */
    private volatile long silentSinceNanos;

    /** The result of submitting a request. */
    enum SubmitResult {
        ACCEPTED,
        /** The stream is closed or closing. */
        CLOSED,
        /** The request cannot, or must not, be sent on this stream. */
        UNSUITABLE
    }

    /** @param token the credentials that opened the stream; requests with the same credentials omit them */
    ClientStream(NodeConnectionPool pool, Connection connection, String token) throws IOException {
        this.pool = pool;
        this.token = token;
        this.connection = connection;
        this.writer = new StreamWriter(pool.pools(), connection);
        this.maxSilenceNanos = pool.pools().settings().maxSilenceNanos();
        this.livenessIntervalNanos = maxSilenceNanos / MAX_PINGS;
    }

    SubmitResult send(Exchange exchange) {
        RawRequest request = exchange.request;
        synchronized (this) {
            if (!open || retired) {
                return SubmitResult.CLOSED;
            }
            if (isTooLong(request)) {
                return SubmitResult.UNSUITABLE;
            }
            if (inFlight.size() >= maxRequests) {
                queued.add(exchange);
                return SubmitResult.ACCEPTED;
            }
            try {
                add(exchange);
            } catch (IllegalArgumentException e) {
                return SubmitResult.UNSUITABLE;
            }
        }
        writer.flushAsCaller();
        return SubmitResult.ACCEPTED;
    }

    private boolean isTooLong(RawRequest request) {
        if (request.body().length < maxBytes / 2) {
            return false;
        }
        long length = FRAME_OVERHEAD_BYTES + request.target().length() + (long) request.body().length;
        for (Map.Entry<String, String> field : request.headers().entrySet()) {
            length += 4 + field.getKey().length() + field.getValue().length();
        }
        return length > maxBytes;
    }

    private void add(Exchange exchange) {
        RawRequest request = exchange.request;
        if (exchange.isLongPoll() && pollsInFlight >= maxRequests / 2) {
            // Long polls must not starve other requests, and over HTTP each would occupy a thread.
            exchange.disableLongPoll();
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
            exchange.frameEndPosition =
                    writer.add(new Frame.Request(lastId, request.method(), request.target(), fields, request.body()));
        } catch (IllegalArgumentException e) {
            exchange.onUnsent();
            throw e;
        }
        exchange.id = lastId;
        inFlight.put(lastId, exchange);
        pollsInFlight += exchange.isLongPoll() ? 1 : 0;
        if (silentSinceNanos == 0) {
            silentSinceNanos = System.nanoTime();
        }
        if (!livenessCheckScheduled && !exchange.isLongPoll()) {
            livenessCheckScheduled = true;
            pool.pools().timers().after(livenessIntervalNanos, new LivenessCheck());
        }
        if (!exchange.attachTo(this)) {
            abandon(exchange);
        }
    }

    /**
     * Reads until the connection ends.
     *
     * @param initialBytes bytes that were already received, at most {@value #READ_BYTES}
     */
    void read(byte[] initialBytes) {
        new IdleCheck().schedule();
        Throwable closeReason = new EOFException("the connection was closed");
        try {
            InputStream in = connection.in();
            FrameReader reader = new FrameReader(MAX_RESPONSE_BYTES);
            byte[] chunk = new byte[READ_BYTES];
            System.arraycopy(initialBytes, 0, chunk, 0, initialBytes.length);
            for (int length = initialBytes.length; length >= 0; length = in.read(chunk)) {
                silentSinceNanos = 0;
                reader.feed(chunk, length);
                deliver(reader);
            }
        } catch (IOException | RuntimeException | Error e) {
            // Any failure, even an OutOfMemoryError, ends the only reader, so the stream must close.
            Throwable writeFailure = writer.writeFailure();
            closeReason = writeFailure == null ? e : writeFailure;
        }
        close(closeReason);
    }

    /** Delivers frames. Meanwhile this thread counts as a waking caller, for the callers that it has yet to wake. */
    private void deliver(FrameReader reader) throws IOException {
        WriteCoalescer coalescer = pool.pools().coalescer();
        coalescer.onCallerWoken();
        try {
            for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                onFrame(frame);
            }
        } finally {
            coalescer.onCallerRunning();
        }
    }

    private void onFrame(Frame frame) throws IOException {
        if (frame instanceof Frame.Response response) {
            onResponse(response);
        } else if (frame instanceof Frame.Limits limits) {
            synchronized (this) {
                maxRequests = Math.max(1, limits.maxRequests());
                maxBytes = limits.bytes();
            }
            pool.onServing();
        } else if (frame instanceof Frame.RingChanged ring) {
            pool.onRingChanged(ring.epoch());
        } else if (frame instanceof Frame.Draining) {
            pool.onDraining();
        } else if (frame instanceof Frame.Ping ping) {
            writer.add(new Frame.Pong(ping.id()));
            writer.flush();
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
                writer.onFrameAcknowledged(exchange.frameEndPosition);
                pollsInFlight -= exchange.isLongPoll() ? 1 : 0;
            }
            isLast = onSlotFreed();
        }
        if (exchange != null && response.status() == NEEDS_HTTP_STATUS) {
            // For example, too many headers for a frame. The idempotency key makes resending a write safe.
            pool.sendOverHttp(exchange);
        } else if (exchange != null) {
            exchange.onResponse(
                    new RawAnswer(response.status(), new ResponseHeaderMap(response.fields()), response.body()));
        }
        if (isLast) {
            close(new EOFException("the stream has ended"));
        } else if (hadQueued) {
            writer.flush();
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
            } catch (IllegalArgumentException e) {
                pool.sendOverHttp(next);
            }
        }
        return retired && inFlight.isEmpty();
    }

    /** Accepts no more requests, and closes the stream once those in flight have ended. */
    void retire() {
        boolean isIdle;
        synchronized (this) {
            retired = true;
            isIdle = inFlight.isEmpty();
        }
        if (isIdle) {
            close(new EOFException("the stream has ended"));
        }
    }

    /** Retires the stream if no data has arrived for a while, because the connection may be silently dead. */
    @Override
    public void onTimeout(Exchange exchange) {
        synchronized (this) {
            long sinceNanos = silentSinceNanos;
            if (!open
                    || retired
                    || inFlight.get(exchange.id) != exchange
                    || sinceNanos == 0
                    || System.nanoTime() - sinceNanos <= maxSilenceNanos) {
                return;
            }
            retired = true;
        }
        pool.onStreamUnresponsive(this, connection);
    }

    @Override
    public void abandon(Exchange exchange) {
        boolean isLast;
        synchronized (this) {
            if (!open || inFlight.get(exchange.id) != exchange) {
                return;
            }
            inFlight.remove(exchange.id);
            pollsInFlight -= exchange.isLongPoll() ? 1 : 0;
            writer.add(new Frame.Cancel(exchange.id));
            isLast = onSlotFreed();
        }
        if (isLast) {
            close(new EOFException("no data was received on the connection"));
        } else {
            writer.flush();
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
                livenessCheckScheduled = open && inFlight.size() > pollsInFlight;
                if (!livenessCheckScheduled) {
                    return;
                }
                long now = System.nanoTime();
                long sinceNanos = silentSinceNanos;
                if (sinceNanos == 0) {
                    silentSinceNanos = now;
                }
                boolean isSilent = sinceNanos != 0
                        && now - sinceNanos > livenessIntervalNanos / 2
                        && writer.fitsSocketBuffer()
                        && !connection.hasUnread();
                isDead = isSilent && pings == MAX_PINGS;
                pings = isSilent ? pings + 1 : 0;
                if (isSilent) {
                    writer.add(new Frame.Ping(pings));
                }
            }
            if (isDead) {
                writer.fail(new IOException("the node did not respond to pings on the connection"));
            } else {
                writer.flush();
                pool.pools().timers().after(livenessIntervalNanos, this);
            }
        }
    }

    /** Closes the stream if no request was sent between two checks. */
    private final class IdleCheck implements Runnable {
        private int idAtLastCheck;

        @Override
        public void run() {
            boolean isIdle;
            synchronized (ClientStream.this) {
                isIdle = inFlight.isEmpty() && idAtLastCheck == lastId;
                idAtLastCheck = lastId;
                retired |= isIdle;
                if (!open) {
                    return;
                }
            }
            if (isIdle) {
                close(new EOFException("the connection was idle"));
            } else {
                schedule();
            }
        }

        void schedule() {
            pool.pools().timers().after(pool.pools().settings().idleNanos(), this);
        }
    }

    synchronized boolean isBusy() {
        return inFlight.size() >= BUSY_THRESHOLD;
    }

    synchronized int pendingCount() {
        return inFlight.size() + queued.size();
    }

    /** Closes the stream and fails all its requests with the given cause. */
    void close(Throwable reason) {
        List<Exchange> aborted;
        synchronized (this) {
            if (!open) {
                return;
            }
            open = false;
            aborted = new ArrayList<>(inFlight.values());
            aborted.addAll(queued);
            inFlight.clear();
            queued.clear();
        }
        connection.close();
        pool.onEnd(this, aborted.isEmpty() ? null : connection);
        for (Exchange exchange : aborted) {
            exchange.fail(reason);
        }
    }
}
