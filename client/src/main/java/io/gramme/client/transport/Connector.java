package io.gramme.client.transport;

import io.gramme.client.tls.ClientTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Opens connections on the calling thread and tracks the open ones. Thread-safe. */
final class Connector {
    private static final int CONNECT_MILLIS = 1_000;
    private static final long HANDSHAKE_NANOS = 30_000_000_000L;

    private final HostNames names;
    private final ClientTls tls;
    private final TimerWheel timers;
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;
    private @Nullable SSLSocketFactory secured;

    Connector(HostNames names, ClientTls tls, TimerWheel timers) {
        this.names = names;
        this.tls = tls;
        this.timers = timers;
    }

    /** Connects to the first of the host's addresses that accepts the connection. */
    Connection open(URI node) throws IOException {
        requireOpen();
        Authority at = Authority.of(node);
        String host =
                at.host().startsWith("[") ? at.host().substring(1, at.host().length() - 1) : at.host();
        IOException refused = new UnknownHostException("cannot resolve the host name " + host);
        for (String address : names.addresses(host)) {
            // Bypass any SOCKS proxy (-DsocksProxyHost), which is meant for external traffic.
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.setTcpNoDelay(true);
                socket.connect(new InetSocketAddress(InetAddress.getByName(address), at.port()), CONNECT_MILLIS);
            } catch (IOException unreachable) {
                socket.close();
                names.markSuspect(host, address);
                refused = unreachable;
                continue;
            }
            names.markReachable(host, address);
            Connection plain = new Connection(socket, socket, host, address, open);
            if (closed) {
                // close() may have missed this connection, and a handshake could block indefinitely.
                plain.close();
            }
            requireOpen();
            return "https".equalsIgnoreCase(node.getScheme()) ? secured(plain, at.port()) : plain;
        }
        throw refused;
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the client is closed");
        }
    }

    private Connection secured(Connection plain, int port) throws IOException {
        // A peer that accepts the connection but stays silent must not block this thread.
        Runnable late = timers.after(HANDSHAKE_NANOS, plain);
        boolean done = false;
        try {
            SSLSocket socket = (SSLSocket) factory().createSocket(plain.socket(), plain.host, port, true);
            SSLParameters checked = socket.getSSLParameters();
            checked.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(checked);
            socket.startHandshake();
            Connection secured = new Connection(socket, plain.socket(), plain.host, plain.address, open);
            open.remove(plain);
            done = true;
            return secured;
        } finally {
            late.run();
            if (!done) {
                plain.close();
            }
        }
    }

    private synchronized SSLSocketFactory factory() throws IOException {
        SSLSocketFactory known = secured;
        if (known == null) {
            try {
                known = tls.context().getSocketFactory();
            } catch (GeneralSecurityException missing) {
                throw new IOException("TLS is not available in this JVM: " + missing.getMessage(), missing);
            }
            secured = known;
        }
        return known;
    }

    /** Records that a connection broke or is unresponsive, so that other addresses of the host are preferred. */
    void markSuspect(Connection connection) {
        names.markSuspect(connection.host, connection.address);
    }

    /** Closes all connections, including those being opened. */
    void close() {
        closed = true;
        open.forEach(Connection::close);
    }
}
