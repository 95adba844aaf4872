package io.gramme.node.base.traces.zipkin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.gramme.node.base.traces.http.CollectorClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ZipkinSenderIT {
    @Test
    void doesNotWaitForTheRestOfAResponse() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Socket> stalled = CompletableFuture.supplyAsync(() -> acceptAndStall(server));
            URI endpoint = URI.create("http://127.0.0.1:" + server.getLocalPort() + "/api/v2/spans");
            ZipkinSender sender = new ZipkinSender(new CollectorClient(endpoint, Map.of()), "gramme", "n1");
            assertTimeoutPreemptively(Duration.ofSeconds(20), () -> sender.send(List.of()));
            stalled.get().close();
        }
    }

    private static Socket acceptAndStall(ServerSocket server) {
        try {
            Socket socket = server.accept();
            socket.getOutputStream().write("HTTP/1.1 202 Accepted\r\nContent-Length: 5\r\n\r\n".getBytes(US_ASCII));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
