package io.gramme.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A loopback port that refuses connections. It stays bound, so no other process can listen on it. */
public final class ClosedPort {
    private static final Socket BOUND_SOCKET = bind();

    public static final String ADDRESS = "127.0.0.1:" + BOUND_SOCKET.getLocalPort();

    private ClosedPort() {}

    private static Socket bind() {
        try {
            Socket socket = new Socket();
            socket.bind(new InetSocketAddress("127.0.0.1", 0));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
