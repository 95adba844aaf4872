package io.gramme.bench.ycsb;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import javax.net.SocketFactory;

/**
 * A minimal client for one keep-alive HTTP/1.1 connection, which takes little CPU time from the servers on the same
 * machine. It supports only responses that have a {@code Content-Length} or no body. Not thread-safe: it runs one
 * exchange at a time.
 */
final class KeepAliveConnection implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;
    /** A connection that has been idle for longer may have been closed by the server. */
    private static final long IDLE_CHECK_NANOS = 1_000_000_000L;

    private final String host;
    private final String token;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private byte[] body = {};
    private long lastUsedNanos = System.nanoTime();

    /** @param token the bearer token, or empty for none */
    KeepAliveConnection(String address, SocketFactory socketFactory, String token) throws IOException {
        int colon = address.lastIndexOf(':');
        this.host = address;
        this.token = token.isEmpty() ? "" : "\r\nAuthorization: Bearer " + token;
        this.socket =
                socketFactory.createSocket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        this.in = new BufferedInputStream(socket.getInputStream(), 16 << 10);
        this.out = socket.getOutputStream();
    }

    /** Returns the body of the last response. */
    byte[] body() {
        return body;
    }

    /** Returns whether the connection is still usable; nodes close idle connections. */
    boolean isOpen() throws IOException {
        if (System.nanoTime() - lastUsedNanos < IDLE_CHECK_NANOS) {
            return true;
        }
        socket.setSoTimeout(1);
        try {
            in.read();
            return false;
        } catch (SocketTimeoutException timeout) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Sends a request and waits for the response.
     *
     * @return the status code
     */
    int exchange(String method, String path, byte[] content) throws IOException {
        String head = method + ' ' + path + " HTTP/1.1\r\nHost: " + host + token
                + (method.equals("PUT") ? "\r\nContent-Length: " + content.length : "") + "\r\n\r\n";
        byte[] headBytes = head.getBytes(StandardCharsets.ISO_8859_1);
        byte[] request = new byte[headBytes.length + content.length];
        System.arraycopy(headBytes, 0, request, 0, headBytes.length);
        System.arraycopy(content, 0, request, headBytes.length, content.length);
        out.write(request);
        int status = readResponse();
        lastUsedNanos = System.nanoTime();
        return status;
    }

    private int readResponse() throws IOException {
        String statusLine = readLine();
        int length = 0;
        for (String header = readLine(); !header.isEmpty(); header = readLine()) {
            if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length = Integer.parseInt(
                        header.substring("content-length:".length()).strip());
            }
        }
        body = in.readNBytes(length);
        if (body.length < length) {
            throw new EOFException(host + " closed the connection in the middle of a response");
        }
        return Integer.parseInt(statusLine.substring("HTTP/1.1 ".length(), "HTTP/1.1 ".length() + 3));
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder(64);
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException(host + " closed the connection");
            }
            if (c != '\r') {
                line.append((char) c);
            }
        }
        return line.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
