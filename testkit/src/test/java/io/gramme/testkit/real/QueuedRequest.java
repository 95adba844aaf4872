package io.gramme.testkit.real;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gramme.client.transport.RawRequest;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;

/**
 * A request on a connection of its own, which stays open. Unlike an HTTP client, {@link #send} returns only when the
 * kernel has the whole request, so the request is known to be waiting if the node is paused.
 */
record QueuedRequest(Socket socket) {
    private static final int RESPONSE_TIMEOUT_MILLIS = 90_000;

    static QueuedRequest send(URI address, RawRequest request) throws IOException {
        StringBuilder head = new StringBuilder(request.method() + " " + request.target() + " HTTP/1.1\r\n")
                .append("Host: " + address.getAuthority() + "\r\nConnection: close\r\n")
                .append("Content-Length: " + request.body().length + "\r\n");
        request.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        Socket socket = new Socket(address.getHost(), address.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(RESPONSE_TIMEOUT_MILLIS);
        socket.getOutputStream().write((head + "\r\n").getBytes(UTF_8));
        socket.getOutputStream().write(request.body());
        return new QueuedRequest(socket);
    }

    boolean hasResponse() throws IOException {
        return socket.getInputStream().available() > 0;
    }

    /** Waits for the response, closes the connection, and returns the status, a space and the body. */
    String response() throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .replaceFirst("(?s)^HTTP/1.1 (\\d+ ).*?\r\n\r\n", "$1");
        }
    }
}
