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

/** A fake node that serves HTTP/1.1 and, optionally, client streams. The test supplies its responses. */
public final class TestNode implements AutoCloseable {
    /** How the node responds to a stream upgrade: it accepts, or responds like an older node or a proxy. */
    public enum UpgradeMode {
        STREAMS,
        HTTP,
        PROXY
    }

    /** As on a real node. The kernel drops connection attempts beyond it, and repeats them only after a second. */
    private static final int BACKLOG = 1_024;

    final AtomicInteger connections = new AtomicInteger();
    final AtomicInteger httpRequests = new AtomicInteger();
    final AtomicInteger pings = new AtomicInteger();
    final List<String> targets = new CopyOnWriteArrayList<>();
    final List<Stream> streams = new CopyOnWriteArrayList<>();
    final List<Frame> cancels = new CopyOnWriteArrayList<>();
    volatile UpgradeMode upgradeMode;
    /** Whether the node accepts new connections but never serves them. */
    volatile boolean paused;

    volatile Frame.Limits limits = new Frame.Limits(1_000, 1 << 20);
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Function<Frame.Request, Frame.Response> handler;
    private final ServerSocket server;

    /** @param handler returns {@code null} to send no response; runs on the connection's thread */
    public TestNode(UpgradeMode upgradeMode, Function<Frame.Request, Frame.Response> handler) throws IOException {
        this(upgradeMode, handler, ServerSocketFactory.getDefault(), "127.0.0.1", 0);
    }

    TestNode(
            UpgradeMode upgradeMode,
            Function<Frame.Request, Frame.Response> handler,
            ServerSocketFactory socketFactory,
            String address,
            int port)
            throws IOException {
        this.upgradeMode = upgradeMode;
        this.handler = request -> {
            targets.add(request.target());
            return handler.apply(request);
        };
        this.server = socketFactory.createServerSocket(port, BACKLOG, InetAddress.getByName(address));
        start(this::accept);
    }

    static Frame.Response response(Frame.Request request, int status, String body) {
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
                boolean ignored = paused;
                connections.incrementAndGet();
                if (ignored) {
                    continue;
                }
                start(() -> {
                    try (socket) {
                        serve(socket);
                    } catch (IOException e) {
                        // The client handles the broken connection.
                    } finally {
                        sockets.remove(socket);
                    }
                });
            } catch (IOException e) {
                return;
            }
        }
    }

    private void serve(Socket socket) throws IOException {
        PushbackInputStream in = new PushbackInputStream(socket.getInputStream());
        for (String requestLine = readLine(in); !requestLine.isEmpty(); requestLine = readLine(in)) {
            String[] parts = requestLine.split(" ");
            Fields fields = new Fields();
            for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
                int colon = line.indexOf(':');
                fields.add(line.substring(0, colon), line.substring(colon + 1).strip());
            }
            if (parts[1].equals(Frame.PATH) && upgradeMode != UpgradeMode.PROXY) {
                if (upgradeMode == UpgradeMode.STREAMS) {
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
            httpRequests.incrementAndGet();
            Frame.Response response = handler.apply(new Frame.Request(0, parts[0], parts[1], fields, body));
            if (response != null) {
                write(socket, response);
            }
        }
    }

    private static void write(Socket socket, Frame.Response response) throws IOException {
        StringBuilder head = new StringBuilder("HTTP/1.1 " + response.status() + " So\r\n");
        response.fields()
                .forEach((name, value) ->
                        head.append(name).append(": ").append(value).append("\r\n"));
        head.append("Content-Length: ").append(response.body().length).append("\r\n\r\n");
        OutputStream out = socket.getOutputStream();
        out.write(head.toString().getBytes(StandardCharsets.ISO_8859_1));
        out.write(response.body());
    }

    private static String readLine(PushbackInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    /** The node's side of one client stream. */
    final class Stream {
        private final Socket socket;
        private final FrameWriter frames = new FrameWriter();
        /** Simulates a firewall or proxy that has silently dropped the connection. */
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
                Frame.Response response = handler.apply(request);
                if (response != null) {
                    send(response);
                }
            } else if (frame instanceof Frame.Cancel) {
                cancels.add(frame);
            }
        }

        synchronized void send(Frame frame) throws IOException {
            frames.write(frame);
            socket.getOutputStream().write(frames.drain());
        }

        /** Simulates a process that is killed in the middle of a response. */
        synchronized void sendHalf(Frame frame) throws IOException {
            frames.write(frame);
            byte[] bytes = frames.drain();
            socket.getOutputStream().write(bytes, 0, bytes.length / 2);
            socket.close();
        }
    }

    /** Closes all connections and stops accepting new ones. */
    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
