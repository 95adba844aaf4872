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

/** A client stream that sends what it is told and reads frame by frame. */
public final class RawStream implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 120_000;

    private final Socket socket;
    private final InputStream in;
    private final FrameWriter writer = new FrameWriter();
    private final FrameReader reader = new FrameReader(1 << 30);
    private final byte[] chunk;

    /** Opens one. */
    public RawStream(int port) throws IOException {
        this(plain(port, 0), "", new byte[0]);
    }

    /**
     * Opens one.
     *
     * @param headers lines of the request, each with its end
     * @param more bytes that follow the request at once
     */
    RawStream(Socket socket, String headers, byte[] more) throws IOException {
        this(socket, headers, more, 1 << 16);
    }

    /** @param chunkBytes read at a time */
    RawStream(Socket socket, String headers, byte[] more, int chunkBytes) throws IOException {
        this.socket = socket;
        this.chunk = new byte[chunkBytes];
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = socket.getInputStream();
        byte[] head = ("GET /v1/stream HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: gramme/1\r\n"
                        + headers + "\r\n")
                .getBytes(StandardCharsets.ISO_8859_1);
        byte[] all = new byte[head.length + more.length];
        System.arraycopy(head, 0, all, 0, head.length);
        System.arraycopy(more, 0, all, head.length, more.length);
        write(all);
        StringBuilder answer = new StringBuilder();
        while (answer.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            assertThat(next).as("the end after: %s", answer).isNotNegative();
            answer.append((char) next);
        }
        assertThat(answer).startsWith("HTTP/1.1 101 ").containsIgnoringCase("upgrade: gramme/1");
    }

    /** @param receiveBytes the system takes so much for it while it reads nothing; 0 for the usual */
    static Socket plain(int port, int receiveBytes) throws IOException {
        Socket socket = new Socket();
        if (receiveBytes > 0) {
            socket.setReceiveBufferSize(receiveBytes);
        }
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
        return socket;
    }

    static byte[] encoded(Frame... frames) {
        FrameWriter writer = new FrameWriter();
        for (Frame frame : frames) {
            writer.write(frame);
        }
        return writer.take();
    }

    static Frame.Request request(int id, String method, String target, String body) {
        return new Frame.Request(id, method, target, new Fields(), body.getBytes(StandardCharsets.UTF_8));
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getOutputStream().flush();
    }

    /** Waits so long for a frame from now on. */
    void patience(int millis) throws IOException {
        socket.setSoTimeout(millis);
    }

    /** Sends frames in one piece. */
    public void send(Frame... frames) throws IOException {
        for (Frame frame : frames) {
            writer.write(frame);
        }
        write(writer.take());
    }

    /** The next frame, {@code null} at the end. */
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

    /** The next frame that fits; those before it are passed over. */
    Frame await(Predicate<Frame> wanted) throws IOException {
        while (true) {
            Frame frame = next();
            assertThat(frame).as("the stream has ended").isNotNull();
            if (wanted.test(frame)) {
                return frame;
            }
        }
    }

    /** The answer to a request. */
    Frame.Response answer(int id) throws IOException {
        return (Frame.Response) await(frame -> frame instanceof Frame.Response answer && answer.id() == id);
    }

    /** Asks and waits for the answer. */
    public Frame.Response ask(String method, String target, String body) throws IOException {
        send(request(77, method, target, body));
        return answer(77);
    }

    static String text(Frame.Response answer) {
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
