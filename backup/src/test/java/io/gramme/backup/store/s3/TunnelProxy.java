package io.gramme.backup.store.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP proxy that connects every tunnel to one port on loopback, whatever its target. */
final class TunnelProxy implements AutoCloseable {
    final List<String> targets = new CopyOnWriteArrayList<>();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final int port;
    private final String login;

    /** @param login the required {@code USER:PASSWORD}, or {@code null} */
    TunnelProxy(int port, String login) throws IOException {
        this.port = port;
        this.login = login;
        threads.submit(() -> {
            while (true) {
                Socket client = server.accept();
                threads.submit(() -> tunnel(client));
            }
        });
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private long tunnel(Socket client) throws IOException {
        try (client) {
            List<String> head = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            if (login != null
                    && head.stream()
                            .noneMatch(("Proxy-Authorization: Basic "
                                    + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)))::equalsIgnoreCase)) {
                client.getOutputStream()
                        .write(
                                "HTTP/1.1 407 Log in\r\nProxy-Authenticate: Basic realm=\"p\"\r\nConnection: close\r\n\r\n"
                                        .getBytes(UTF_8));
                return 0;
            }
            targets.add(head.get(0).split(" ")[1]);
            try (Socket service = new Socket(server.getInetAddress(), port)) {
                client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
                threads.submit(() -> client.getInputStream().transferTo(service.getOutputStream()));
                return service.getInputStream().transferTo(client.getOutputStream());
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
    }
}
