package io.gramme.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.gramme.backup.S3Bucket.Request;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.S3Settings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** A server on loopback that decides every byte of its responses. It serves one connection and request at a time. */
final class S3Proxy implements AutoCloseable {
    /** Returns the bytes to send before the connection is closed. */
    volatile Function<Request, byte[]> handler;

    final List<String> notices = new CopyOnWriteArrayList<>();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));

    S3Proxy(Function<Request, byte[]> handler) throws IOException {
        this.handler = handler;
        Thread thread = new Thread(this::serve, "s3-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    ObjectStore openStore(Duration timeout) throws IOException {
        S3Settings settings = new S3Settings(
                URI.create("http://127.0.0.1:" + server.getLocalPort()),
                "test",
                null,
                false,
                Map.of("AWS_ACCESS_KEY_ID", "test", "AWS_SECRET_ACCESS_KEY", "dummy"));
        return Stores.open("s3://acme", settings, timeout, notices::add);
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                Request request = read(new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1)));
                socket.getOutputStream().write(handler.apply(request));
            } catch (IOException e) {
                // The client has given up, or the server was closed.
            }
        }
    }

    private static Request read(BufferedReader in) throws IOException {
        String[] start = readLine(in).split(" ");
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            String[] header = line.split(": ?", 2);
            headers.put(header[0], header[1]);
        }
        byte[] body = new byte[Integer.parseInt(headers.getOrDefault("Content-Length", "0"))];
        for (int i = 0; i < body.length; i++) {
            body[i] = (byte) in.read();
        }
        return new Request(start[0], URI.create(start[1]), headers.get("Range"), body);
    }

    private static String readLine(BufferedReader in) throws IOException {
        String line = in.readLine();
        if (line == null) {
            throw new IOException("the request broke off");
        }
        return line;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
