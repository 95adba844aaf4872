package io.gramme.client.transport;

import io.gramme.ring.stream.Fields;
import io.gramme.ring.stream.Frame;
import io.gramme.ring.stream.FrameReader;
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
 * One client stream: requests of all threads on one connection, answers as they are ready. Thread-safe.
 *
 * <p>The thread that opened it reads; {@link StreamWriter} says who writes.
 */
final class ClientStream implements Exchange.Carrier {
    /** With so many under way a second stream helps. */
    private static final int CROWD = 100;

    private static final long QUIET_NANOS = 1_000_000_000L;
    /** So often somebody looks whether anything comes, while requests wait for it. */
    private static final long LOOK_NANOS = 500_000_000L;
    /** A node that has answered none of so many pings in a row is not there. */
    private static final int MOST_PINGS = 2;

    /** An answer that no frame can carry, though HTTP can. */
    private static final int UNFIT_STATUS = 406;

    private static final int READ_BYTES = 64 << 10;
    private static final int MOST_ANSWER_BYTES = 1 << 30;
    /** What a frame has beside texts and body, at most. */
    private static final int FRAME_BYTES = 64;

    private final NodeLink link;
    private final Connection connection;
    private final String token;
    private final StreamWriter out;
    private final Map<Integer, Exchange> underWay = new HashMap<>();
    /** Beyond what the node takes at once. */
    private final Deque<Exchange> held = new ArrayDeque<>();

    private boolean open = true;
    private boolean retired;
    private boolean hasPulse;
    private int lastId;
    private int polls;
    private int mostRequests = Integer.MAX_VALUE;
    private int mostBytes = Integer.MAX_VALUE;
    /** Since when something is asked for and nothing has come; 0 when something has. */
    private volatile long quietSince;

    /** What became of a request that was to be sent. */
    enum Fate {
        TAKEN,
        /** The stream ends. */
        CLOSED,
        /** No stream can carry it, or this one must not. */
        UNFIT
    }

    /** @param token in whose name it was opened: requests in the same name need not say so */
    ClientStream(NodeLink link, Connection connection, String token) throws IOException {
        this.link = link;
        this.token = token;
        this.connection = connection;
        this.out = new StreamWriter(link.links(), connection);
    }

    Fate send(Exchange exchange) {
        RawRequest request = exchange.request;
        synchronized (this) {
            if (!open || retired) {
                return Fate.CLOSED;
            }
            // Who waits for a change must not keep others from their turn.
            if (isTooLong(request) || (isPoll(exchange) && polls >= mostRequests / 2)) {
                return Fate.UNFIT;
            }
            if (underWay.size() >= mostRequests) {
                held.add(exchange);
                return Fate.TAKEN;
            }
            try {
                add(exchange);
            } catch (IllegalArgumentException unfit) {
                return Fate.UNFIT;
            }
        }
        out.flushAsCaller();
        return Fate.TAKEN;
    }

    private static boolean isPoll(Exchange exchange) {
        return exchange.request.headers().containsKey("Prefer");
    }

    private boolean isTooLong(RawRequest request) {
        if (request.body().length < mostBytes / 2) {
            return false;
        }
        long length = FRAME_BYTES + request.target().length() + (long) request.body().length;
        for (Map.Entry<String, String> field : request.headers().entrySet()) {
            length += 4 + field.getKey().length() + field.getValue().length();
        }
        return length > mostBytes;
    }

    private void add(Exchange exchange) {
        RawRequest request = exchange.request;
        Fields fields = new Fields();
        boolean inItsName = token.isEmpty();
        for (Map.Entry<String, String> field : request.headers().entrySet()) {
            if (field.getValue().equals(token) && field.getKey().equalsIgnoreCase("Authorization")) {
                inItsName = true;
            } else {
                fields.add(field.getKey(), field.getValue());
            }
        }
        if (!inItsName && fields.get("Authorization") == null) {
            throw new IllegalArgumentException("a request in nobody's name on a stream in somebody's");
        }
        do {
            lastId = lastId == Integer.MAX_VALUE ? 1 : lastId + 1;
        } while (underWay.containsKey(lastId));
        if (!exchange.beginSend()) {
            return;
        }
        try {
            exchange.endsAt =
                    out.add(new Frame.Request(lastId, request.method(), request.target(), fields, request.body()));
        } catch (IllegalArgumentException unfit) {
            exchange.onUnsent();
            throw unfit;
        }
        exchange.id = lastId;
        underWay.put(lastId, exchange);
        polls += isPoll(exchange) ? 1 : 0;
        if (quietSince == 0) {
            quietSince = System.nanoTime();
        }
        if (!hasPulse && !isPoll(exchange)) {
            hasPulse = true;
            link.links().timers().after(LOOK_NANOS, new Pulse());
        }
        if (!exchange.carriedBy(this)) {
            forget(exchange);
        }
    }

    /**
     * Reads until the connection ends.
     *
     * @param first what has come already, at most {@value #READ_BYTES} bytes
     */
    void read(byte[] first) {
        new IdleWatch().watch();
        Throwable end = new EOFException("the connection was closed");
        try {
            InputStream in = connection.in();
            FrameReader reader = new FrameReader(MOST_ANSWER_BYTES);
            byte[] chunk = new byte[READ_BYTES];
            System.arraycopy(first, 0, chunk, 0, first.length);
            for (int length = first.length; length >= 0; length = in.read(chunk)) {
                quietSince = 0;
                reader.feed(chunk, length);
                deliver(reader);
            }
        } catch (IOException | RuntimeException | Error broken) {
            // Whatever it is, also that there is no memory for an answer: nobody reads any more.
            Throwable why = out.fault();
            end = why == null ? broken : why;
        }
        close(end);
    }

    /** This thread counts as a waking caller meanwhile, in place of those whom it has yet to wake. */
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
        if (frame instanceof Frame.Answer answer) {
            onAnswer(answer);
        } else if (frame instanceof Frame.Limits limits) {
            synchronized (this) {
                mostRequests = Math.max(1, limits.requests());
                mostBytes = limits.bytes();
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
            throw new IOException("an answer cannot be read: " + malformed.why());
        }
    }

    private void onAnswer(Frame.Answer answer) {
        Exchange exchange;
        boolean isLast;
        boolean wereHeld;
        synchronized (this) {
            wereHeld = !held.isEmpty();
            exchange = underWay.remove(answer.id());
            if (exchange != null) {
                out.onArrived(exchange.endsAt);
                polls -= isPoll(exchange) ? 1 : 0;
            }
            isLast = onRoom();
        }
        if (exchange != null && answer.status() == UNFIT_STATUS) {
            // Header fields, say, of which a frame has no room for as many. A write is known again by its key.
            link.sendPlain(exchange);
        } else if (exchange != null) {
            exchange.answer(new RawAnswer(answer.status(), new AnswerFields(answer.fields()), answer.body()));
        }
        if (isLast) {
            close(new EOFException("the stream is over"));
        } else if (wereHeld) {
            out.flush();
        }
    }

    /** @return whether this was the last request of a stream that takes no more */
    private boolean onRoom() {
        while (underWay.size() < mostRequests && !held.isEmpty()) {
            Exchange next = held.remove();
            try {
                if (!next.isDone()) {
                    add(next);
                }
            } catch (IllegalArgumentException unfit) {
                link.sendPlain(next);
            }
        }
        return retired && underWay.isEmpty();
    }

    /** A connection of which nothing comes may lead nowhere, though nobody has said so. */
    @Override
    public void onLate(Exchange exchange) {
        synchronized (this) {
            long quiet = quietSince;
            if (!open
                    || retired
                    || underWay.get(exchange.id) != exchange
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
            if (!open || underWay.get(exchange.id) != exchange) {
                return;
            }
            underWay.remove(exchange.id);
            polls -= isPoll(exchange) ? 1 : 0;
            out.add(new Frame.Cancel(exchange.id));
            isLast = onRoom();
        }
        if (isLast) {
            close(new EOFException("nothing came over the connection"));
        } else {
            out.flush();
        }
    }

    /**
     * Asks for a sign of life while requests wait and nothing comes. Without one the connection leads nowhere, though nobody has
     * said so: it ends, and what waits may go elsewhere. Not while much is on its way to the node, which may be all that keeps
     * an answer; nor while something has come that the thread that reads has no time for.
     */
    private final class Pulse implements Runnable {
        private int pings;

        @Override
        public void run() {
            boolean isDead;
            synchronized (ClientStream.this) {
                hasPulse = open && underWay.size() > polls;
                if (!hasPulse) {
                    return;
                }
                long now = System.nanoTime();
                long quiet = quietSince;
                if (quiet == 0) {
                    quietSince = now;
                }
                boolean isQuiet =
                        quiet != 0 && now - quiet > LOOK_NANOS / 2 && out.hasRoom() && !connection.hasUnread();
                isDead = isQuiet && pings == MOST_PINGS;
                pings = isQuiet ? pings + 1 : 0;
                if (isQuiet) {
                    out.add(new Frame.Ping(pings));
                }
            }
            if (isDead) {
                out.fail(new IOException("nothing comes over the connection"));
            } else {
                out.flush();
                link.links().timers().after(LOOK_NANOS, this);
            }
        }
    }

    /** Closes it when nothing was asked between two looks. */
    private final class IdleWatch implements Runnable {
        private int lastSeen;

        @Override
        public void run() {
            boolean isIdle;
            synchronized (ClientStream.this) {
                isIdle = underWay.isEmpty() && lastSeen == lastId;
                lastSeen = lastId;
                retired |= isIdle;
                if (!open) {
                    return;
                }
            }
            if (isIdle) {
                close(new EOFException("nobody needed the connection"));
            } else {
                watch();
            }
        }

        void watch() {
            link.links().timers().after(link.links().settings().idleNanos(), this);
        }
    }

    synchronized boolean isCrowded() {
        return underWay.size() >= CROWD;
    }

    synchronized int pending() {
        return underWay.size() + held.size();
    }

    /** Ends it; what is under way fails for this reason. */
    void close(Throwable why) {
        List<Exchange> ended;
        synchronized (this) {
            if (!open) {
                return;
            }
            open = false;
            ended = new ArrayList<>(underWay.values());
            ended.addAll(held);
            underWay.clear();
            held.clear();
        }
        connection.close();
        link.onEnd(this, ended.isEmpty() ? null : connection);
        for (Exchange exchange : ended) {
            exchange.fail(why);
        }
    }
}
