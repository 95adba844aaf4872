package io.gramme.client.transport;

import java.io.IOException;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** A {@link ResponseStream} on an HTTP/1.1 connection of its own. It occupies a thread unless it is paused. */
final class HttpStream implements ResponseStream {
    private static final int BUFFER_BYTES = 64 << 10;

    private final NodeConnectionPools pools;
    private final URI node;
    private final RawRequest request;
    private final Listener listener;
    /** Used only by the thread that is reading. */
    private @Nullable HttpReader reader;

    private @Nullable Connection connection;
    private boolean reading;
    private boolean paused;
    private boolean closed;

    /** Creates a stream that sends its request when it is first {@linkplain #resume resumed}. */
    HttpStream(NodeConnectionPools pools, URI node, RawRequest request, Listener listener) {
        this.pools = pools;
        this.node = node;
        this.request = request;
        this.listener = listener;
    }

    @Override
    public synchronized void pause() {
        paused = true;
    }

    @Override
    public synchronized void resume() {
        paused = false;
        if (reading || closed) {
            return;
        }
        reading = true;
        if (!pools.tryExecute(this::read)) {
            IOException reason = pools.noThreadException();
            pools.deliverFailure(() -> end(reason));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (connection != null) {
            connection.close();
        }
    }

    private void read() {
        Throwable failure = null;
        try {
            boolean more = true;
            while (more) {
                if (!continueReading()) {
                    return;
                }
                more = reader == null ? sendRequest() : reader.readSome(listener);
            }
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
        }
        end(failure);
    }

    private synchronized boolean continueReading() {
        reading = !paused && !closed;
        return reading;
    }

    /** Sends the request and delivers the head of the response. Returns whether a body follows. */
    private boolean sendRequest() throws IOException {
        Connection opened = pools.connector().open(node);
        synchronized (this) {
            connection = opened;
            if (closed) {
                return false;
            }
        }
        HttpHead head = new HttpHead(request.method(), request.target(), node).fields(request.headers());
        opened.out().write(head.with(request.body()));
        HttpReader in = new HttpReader(opened.in(), BUFFER_BYTES);
        reader = in;
        RawAnswer response = in.beginStream();
        listener.onHead(response);
        return response.status() == 200;
    }

    private void end(@Nullable Throwable failure) {
        close();
        listener.onEnd(failure == null ? null : WireException.of(node, failure, true));
    }
}
