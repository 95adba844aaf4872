package io.gramme.client.transport;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameReader;
import io.gramme.common.stream.FrameWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ServerSocketFactory;

/** As much of a node as a wire sees: HTTP/1.1 and, if it is to, client streams. What it answers is the test's. */
public final class TestNode implements AutoCloseable {
    /** What a node says to the question for a stream: yes, or as an older one, or as a proxy may. */
    public enum Offers {
        STREAMS,
        HTTP,
        PROXY
    }

    final AtomicInteger connections = new AtomicInteger();
    final AtomicInteger plain = new AtomicInteger();
    final AtomicInteger pings = new AtomicInteger();
    final List<String> targets = new CopyOnWriteArrayList<>();
    final List<Stream> streams = new CopyOnWriteArrayList<>();
    final List<Frame> cancels = new CopyOnWriteArrayList<>();
    volatile Offers offers;
    /** Whether it takes new connections and does nothing with them. */
    volatile boolean standsStill;

    volatile Frame.Limits limits = new Frame.Limits(1_000, 1 << 20);
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Function<Frame.Request, Frame.Response> answers;
    private final ServerSocket server;

    /** @param answers gives {@code null} to say nothing; on the connection's thread */
    public TestNode(Offers offers, Function<Frame.Request, Frame.Response> answers) throws IOException {
        this(offers, answers, ServerSocketFactory.getDefault(), "127.0.0.1", 0);
    }

    TestNode(
            Offers offers,
            Function<Frame.Request, Frame.Response> answers,
            ServerSocketFactory sockets,
            String address,
            int port)
            throws IOException {
        this.offers = offers;
        this.answers = request -> {
            targets.add(request.target());
            return answers.apply(request);
        };
        this.server = sockets.createServerSocket(port, 200, InetAddress.getByName(address));
        start(this::accept);
    }

    static Frame.Response answer(Frame.Request request, int status, String body) {
        return new Frame.Response(request.id(), status, new Fields(), body.getBytes(StandardCharsets.UTF_8));
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "test-node");
        thread.setDaemon(true);
        thread.start();
    }

    int port() {
        return server.getLocalPort();
    }

    public URI address() {
        return URI.create("http://127.0.0.1:" + port());
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                socket.setTcpNoDelay(true);
                sockets.add(socket);
                if (server.isClosed()) {
                    socket.close();
                }
                // Read first, so that a test may change the flag once it sees the connection counted.
                boolean ignored = standsStill;
                connections.incrementAndGet();
                if (ignored) {
                    continue;
                }
                start(() -> {
                    try (socket) {
                        serve(socket);
                    } catch (IOException gone) {
                        // the client's affair
                    } finally {
                        sockets.remove(socket);
                    }
                });
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void serve(Socket socket) throws IOException {
        PushbackInputStream in = new PushbackInputStream(socket.getInputStream());
        for (String first = line(in); !first.isEmpty(); first = line(in)) {
            String[] words = first.split(" ");
            Fields fields = new Fields();
            for (String line = line(in); !line.isEmpty(); line = line(in)) {
                int colon = line.indexOf(':');
                fields.add(line.substring(0, colon), line.substring(colon + 1).strip());
            }
            if (words[1].equals(Frame.PATH) && offers != Offers.PROXY) {
                if (offers == Offers.STREAMS) {
                    socket.getOutputStream()
                            .write(
                                    "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: gramme/1\r\n\r\n"
                                            .getBytes(StandardCharsets.US_ASCII));
                    new Stream(socket).serve(in);
                    return;
                }
                write(socket, new Frame.Response(0, 404, new Fields(), new byte[0]));
                continue;
            }
            String length = fields.get("content-length");
            byte[] body = in.readNBytes(length == null ? 0 : Integer.parseInt(length));
            plain.incrementAndGet();
            Frame.Response answer = answers.apply(new Frame.Request(0, words[0], words[1], fields, body));
            if (answer != null) {
                write(socket, answer);
            }
        }
    }

    private static void write(Socket socket, Frame.Response answer) throws IOException {
        StringBuilder head = new StringBuilder("HTTP/1.1 " + answer.status() + " So\r\n");
        answer.fields()
                .forEach((name, value) ->
                        head.append(name).append(": ").append(value).append("\r\n"));
        head.append("Content-Length: ").append(answer.body().length).append("\r\n\r\n");
        OutputStream out = socket.getOutputStream();
        out.write(head.toString().getBytes(StandardCharsets.ISO_8859_1));
        out.write(answer.body());
    }

    private static String line(PushbackInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    /** One client stream as the node has it. */
    final class Stream {
        private final Socket socket;
        private final FrameWriter frames = new FrameWriter();
        /** As when something between has forgotten the connection. */
        volatile boolean isDead;

        Stream(Socket socket) {
            this.socket = socket;
        }

        void serve(PushbackInputStream in) throws IOException {
            send(limits);
            streams.add(this);
            FrameReader reader = new FrameReader(1 << 24);
            byte[] chunk = new byte[1 << 16];
            try {
                for (int length = in.read(chunk); length > 0; length = in.read(chunk)) {
                    reader.feed(chunk, length);
                    for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                        onFrame(frame);
                    }
                }
            } finally {
                streams.remove(this);
            }
        }

        private void onFrame(Frame frame) throws IOException {
            if (isDead) {
                return;
            }
            if (frame instanceof Frame.Ping ping) {
                send(new Frame.Pong(ping.id()));
                pings.incrementAndGet();
            } else if (frame instanceof Frame.Request request) {
                Frame.Response answer = answers.apply(request);
                if (answer != null) {
                    send(answer);
                }
            } else if (frame instanceof Frame.Cancel) {
                cancels.add(frame);
            }
        }

        synchronized void send(Frame frame) throws IOException {
            frames.write(frame);
            socket.getOutputStream().write(frames.take());
        }

        /** As a process that is killed in the middle of its answer. */
        synchronized void sendHalf(Frame frame) throws IOException {
            frames.write(frame);
            byte[] bytes = frames.take();
            socket.getOutputStream().write(bytes, 0, bytes.length / 2);
            socket.close();
        }
    }

    /** Ends all connections and takes none any more. */
    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
