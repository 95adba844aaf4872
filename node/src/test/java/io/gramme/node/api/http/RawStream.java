package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameReader;
import io.gramme.common.stream.FrameWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A client stream that sends exactly the given frames and reads one frame at a time. */
public final class RawStream implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 120_000;

    private final Socket socket;
    private final InputStream in;
    private final FrameWriter writer = new FrameWriter();
    private final FrameReader reader = new FrameReader(1 << 30);
    private final byte[] chunk;

    /** Opens a stream. */
    public RawStream(int port) throws IOException {
        this(connectPlain(port, 0), "", new byte[0]);
    }

    /**
     * Opens a stream.
     *
     * @param headers header lines of the request, each with its line ending
     * @param earlyBytes bytes that immediately follow the request
     */
    RawStream(Socket socket, String headers, byte[] earlyBytes) throws IOException {
        this(socket, headers, earlyBytes, 1 << 16);
    }

    /** @param chunkBytes the number of bytes to read at a time */
    RawStream(Socket socket, String headers, byte[] earlyBytes, int chunkBytes) throws IOException {
        this.socket = socket;
        this.chunk = new byte[chunkBytes];
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = socket.getInputStream();
        byte[] head = ("GET /v1/stream HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: gramme/1\r\n"
                        + headers + "\r\n")
                .getBytes(StandardCharsets.ISO_8859_1);
        byte[] all = new byte[head.length + earlyBytes.length];
        System.arraycopy(head, 0, all, 0, head.length);
        System.arraycopy(earlyBytes, 0, all, head.length, earlyBytes.length);
        write(all);
        StringBuilder response = new StringBuilder();
        while (response.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            assertThat(next).as("the connection closed after: %s", response).isNotNegative();
            response.append((char) next);
        }
        assertThat(response).startsWith("HTTP/1.1 101 ").containsIgnoringCase("upgrade: gramme/1");
    }

    /** @param receiveBufferBytes the size of the socket's receive buffer; 0 for the default */
    static Socket connectPlain(int port, int receiveBufferBytes) throws IOException {
        Socket socket = new Socket();
        if (receiveBufferBytes > 0) {
            socket.setReceiveBufferSize(receiveBufferBytes);
        }
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
        return socket;
    }

    static byte[] encode(Frame... frames) {
        FrameWriter writer = new FrameWriter();
        for (Frame frame : frames) {
            writer.write(frame);
        }
        return writer.drain();
    }

    static Frame.Request request(int id, String method, String target, String body) {
        return new Frame.Request(id, method, target, new Fields(), body.getBytes(StandardCharsets.UTF_8));
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getOutputStream().flush();
    }

    /** Sets how long later reads wait for a frame. */
    void setTimeoutMillis(int millis) throws IOException {
        socket.setSoTimeout(millis);
    }

    /** Sends frames in one write. */
    public void send(Frame... frames) throws IOException {
        for (Frame frame : frames) {
            writer.write(frame);
        }
        write(writer.drain());
    }

    /** Returns the next frame, or {@code null} at the end of the stream. */
    @Nullable
    Frame next() throws IOException {
        while (true) {
            Frame frame = reader.next();
            if (frame != null) {
                return frame;
            }
            int length = in.read(chunk);
            if (length < 0) {
                return null;
            }
            reader.feed(chunk, length);
        }
    }

    /** Returns the next matching frame, and skips those before it. */
    Frame await(Predicate<Frame> condition) throws IOException {
        while (true) {
            Frame frame = next();
            assertThat(frame).as("the stream has ended").isNotNull();
            if (condition.test(frame)) {
                return frame;
            }
        }
    }

    /** Waits for the response to a request. */
    Frame.Response awaitResponse(int id) throws IOException {
        return (Frame.Response) await(frame -> frame instanceof Frame.Response response && response.id() == id);
    }

    /** Sends a request and waits for its response. */
    public Frame.Response call(String method, String target, String body) throws IOException {
        send(request(77, method, target, body));
        return awaitResponse(77);
    }

    static String text(Frame.Response response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
