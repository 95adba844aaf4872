package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node that receives a request and disconnects before responding may have executed it. Java's HTTP client resends
 * such a request once unless configured not to, but a mutating request must arrive only once.
 */
class SentOnceIT {
    private final List<String> receivedMethods = Collections.synchronizedList(new ArrayList<>());
    private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread serverThread = new Thread(this::serve, "goes-away");
        serverThread.setDaemon(true);
        serverThread.start();
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                InputStream in = socket.getInputStream();
                StringBuilder head = new StringBuilder();
                while (!head.toString().endsWith("\r\n\r\n")) {
                    int next = in.read();
                    if (next < 0) {
                        throw new EOFException();
                    }
                    head.append((char) next);
                }
                String[] requestLine = head.toString().split(" ", 3);
                if (requestLine[1].equals("/x")) { // excludes the request for a client stream
                    receivedMethods.add(requestLine[0]);
                }
            } catch (IOException e) {
                // A client that closes may leave a connection without a request. The loop ends when the server closes.
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELETE", "POST", "PUT", "PATCH"})
    void mutatingRequestsAreNotResentAutomatically(String method) {
        URI base = URI.create("http://127.0.0.1:" + server.getLocalPort());
        for (byte[] body : new byte[][] {null, new byte[0], "{}".getBytes(StandardCharsets.UTF_8)}) {
            receivedMethods.clear();
            CommandFailure failure = null;
            try {
                new NodeHttp(Duration.ofSeconds(30))
                        .send(List.of(base, base), new CliRequest(method, "/x", Map.of(), body));
            } catch (CommandFailure e) {
                failure = e;
            }
            assertThat(receivedMethods).containsExactly(method);
            assertThat(failure).isNotNull();
            assertThat(failure.exitCode()).as("whether it happened is unknown").isEqualTo(ExitCodes.TIMEOUT);
        }
    }
}
