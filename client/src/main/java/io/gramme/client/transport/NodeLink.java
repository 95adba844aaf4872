package io.gramme.client.transport;

import io.gramme.client.tls.TlsFault;
import io.gramme.ring.stream.Frame;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The ways to one node: client streams where it offers them, else HTTP, and what is known of that. A node that offers none
 * (an older one, or a proxy before it) is asked again after a while, and soon after it was away, since nodes are upgraded;
 * requests do not wait for that. Thread-safe.
 */
final class NodeLink {
    private static final int MOST_STREAMS = 2;
    private static final long PATIENCE_NANOS = 1_000_000_000L;
    /** Who waits for a connection for longer, as with a node that stands still, has another one opened beside it. */
    private static final long COMPANY_NANOS = 2_000_000_000L;

    /** Who has not answered the question for a stream at all is asked again after this. */
    private static final long SILENCE_NANOS = 5_000_000_000L;

    private static final int SWITCHED = 101;
    private static final int MOST_WAITING = 256;
    private static final byte[] NOTHING = {};

    private final Links links;
    private final URI node;
    private final HttpPool http;
    /** Requests that wait at a node have connections of their own: they must not keep others from theirs. */
    private final HttpPool polls;

    private volatile ClientStream[] streams = {};
    private final Deque<Exchange> unsent = new ArrayDeque<>();
    private boolean opens;
    private long opensSince;
    private boolean isPlain;
    /** When it may be asked for a stream that requests can do without. */
    private long asksAt = System.nanoTime();

    NodeLink(Links links, URI node, int connections) {
        this.links = links;
        this.node = node;
        this.http = new HttpPool(links, node, connections);
        this.polls = new HttpPool(links, node, MOST_WAITING);
    }

    Links links() {
        return links;
    }

    /** Throws nothing: who asks hears of the end of what it is given, and of nothing else. */
    void send(Exchange exchange) {
        try {
            give(exchange);
        } catch (RuntimeException | Error fault) {
            links.end(() -> exchange.fail(fault));
        }
    }

    private void give(Exchange exchange) {
        boolean isGiven = false;
        while (!isGiven) {
            ClientStream stream = lightest();
            isGiven = stream == null ? giveWithoutStream(exchange) : giveTo(stream, exchange);
        }
    }

    /** @return false if that stream has ended */
    private boolean giveTo(ClientStream stream, Exchange exchange) {
        ClientStream.Fate fate = stream.send(exchange);
        switch (fate) {
            case TAKEN -> {
                if (streams.length < MOST_STREAMS && stream.isCrowded() && claimOpening(false)) {
                    startOpening(exchange.request.headers());
                }
            }
            case UNFIT -> sendPlain(exchange);
            case CLOSED -> drop(stream);
        }
        return fate != ClientStream.Fate.CLOSED;
    }

    /** @return false if a stream has opened since the caller looked */
    private boolean giveWithoutStream(Exchange exchange) {
        boolean plain;
        boolean asks;
        synchronized (this) {
            if (streams.length > 0) {
                return false;
            }
            plain = isPlain;
            asks = claimOpening(!plain);
            if (!plain) {
                unsent.add(exchange);
            }
        }
        if (asks) {
            startOpening(exchange.request.headers());
        }
        if (plain) {
            sendPlain(exchange);
        }
        return true;
    }

    /**
     * Whether the caller is to open a stream now. Deciding and claiming are one step: a refusal that came between the two would
     * be overlooked, and the node be asked again at once.
     *
     * @param isNeeded whether requests cannot do without it, so that no pause counts
     */
    private synchronized boolean claimOpening(boolean isNeeded) {
        long now = System.nanoTime();
        boolean isPaused = !isNeeded && now - asksAt < 0;
        boolean hasJustBegun = opens && now - opensSince < COMPANY_NANOS;
        if (isPaused || hasJustBegun || streams.length >= MOST_STREAMS) {
            return false;
        }
        opens = true;
        opensSince = now;
        return true;
    }

    private @Nullable ClientStream lightest() {
        ClientStream[] known = streams;
        if (known.length < 2) {
            return known.length == 0 ? null : known[0];
        }
        return known[0].pending() <= known[1].pending() ? known[0] : known[1];
    }

    /** By HTTP, whatever else the node offers. */
    void sendPlain(Exchange exchange) {
        (exchange.request.headers().containsKey("Prefer") ? polls : http).send(exchange);
    }

    /**
     * Begins to open a stream, unless somebody has just begun.
     *
     * @param headers of a request: the stream is asked for in the same name
     */
    void open(Map<String, String> headers) {
        if (claimOpening(true)) {
            startOpening(headers);
        }
    }

    private void startOpening(Map<String, String> headers) {
        if (!links.run(new Opening(headers))) {
            IOException why = links.noThread();
            links.end(() -> settle(why));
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
        Patience patience = new Patience(connection);
        Runnable cancel = links.timers().after(PATIENCE_NANOS, patience);
        try {
            HttpReader in = new HttpReader(connection.in());
            connection.out().write(question(headers));
            int status = in.answer("GET").status();
            cancel.run();
            if (status == SWITCHED) {
                ClientStream stream = new ClientStream(this, connection, token(headers));
                if (settle(stream)) {
                    stream.read(in.rest());
                }
                return;
            }
            settlePlain(status < 500 ? links.settings().askAgainNanos() : PATIENCE_NANOS);
        } catch (IOException | RuntimeException | Error broken) {
            if (patience.isOver) {
                // Others serve those who wait here. The next ones go by HTTP, in case something between cannot do more.
                settle(new IOException("no answer to the question for a client stream"));
                settlePlain(SILENCE_NANOS);
            } else if (TlsFault.of(broken).isPresent()) {
                settle(broken);
            } else {
                settlePlain(PATIENCE_NANOS);
            }
        } finally {
            cancel.run();
            connection.close();
        }
    }

    /** A node that stands still takes connections too: nobody waits for its word for long. */
    private static final class Patience implements Runnable {
        private final Connection connection;
        volatile boolean isOver;

        Patience(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void run() {
            isOver = true;
            connection.close();
        }
    }

    private byte[] question(Map<String, String> headers) {
        HttpHead head = new HttpHead("GET", Frame.PATH, node);
        head.field("Upgrade", Frame.PROTOCOL).field("Connection", "Upgrade");
        String token = token(headers);
        if (!token.isEmpty()) {
            head.field("Authorization", token);
        }
        return head.with(NOTHING);
    }

    /** What says in whose name a request is sent; empty for nobody's. */
    private static String token(Map<String, String> headers) {
        for (Map.Entry<String, String> field : headers.entrySet()) {
            if (field.getKey().equalsIgnoreCase("Authorization")) {
                return field.getValue();
            }
        }
        return "";
    }

    /** No connection came about. */
    private void settle(Throwable refused) {
        synchronized (this) {
            asksAt = System.nanoTime() + PATIENCE_NANOS;
        }
        for (Exchange exchange : taken()) {
            exchange.fail(refused);
        }
    }

    /** @return whether it is of use: others may have come about meanwhile */
    private boolean settle(ClientStream stream) {
        boolean isUseful;
        synchronized (this) {
            isPlain = false;
            isUseful = streams.length < MOST_STREAMS;
            if (isUseful) {
                ClientStream[] more = new ClientStream[streams.length + 1];
                System.arraycopy(streams, 0, more, 0, streams.length);
                more[streams.length] = stream;
                streams = more;
            }
        }
        for (Exchange exchange : taken()) {
            send(exchange);
        }
        return isUseful;
    }

    private void settlePlain(long pauseNanos) {
        synchronized (this) {
            isPlain = true;
            asksAt = System.nanoTime() + pauseNanos;
        }
        onServing();
        for (Exchange exchange : taken()) {
            sendPlain(exchange);
        }
    }

    private synchronized List<Exchange> taken() {
        opens = false;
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

    /** @param lost what it had when requests were under way */
    void onEnd(ClientStream stream, @Nullable Connection lost) {
        drop(stream);
        if (lost != null) {
            links.connector().doubt(lost);
        }
    }

    void onQuiet(ClientStream stream, Connection connection) {
        onEnd(stream, connection);
    }

    /** It takes no connection by HTTP: when it does again, it may be a newer one. */
    synchronized void onAway() {
        asksAt = System.nanoTime();
    }

    void onRingChanged(String epoch) {
        NodeNews news = links.news();
        if (news != null) {
            news.onRingChanged(node, epoch);
        }
    }

    void onServing() {
        NodeNews news = links.news();
        if (news != null) {
            news.onServing(node);
        }
    }

    void onDraining() {
        NodeNews news = links.news();
        if (news != null) {
            news.onDraining(node);
        }
    }

    synchronized boolean isIdle() {
        return streams.length == 0 && !opens && http.isIdle() && polls.isIdle();
    }
}
