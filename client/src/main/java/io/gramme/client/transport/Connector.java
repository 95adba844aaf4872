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
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Opens connections on the calling thread and tracks the open ones. Thread-safe. */
final class Connector {
    private static final long HANDSHAKE_TIMEOUT_NANOS = 30_000_000_000L;

    private final HostResolver resolver;
    private final ClientTls tls;
    private final TimerWheel timers;
    private final int connectTimeoutMillis;
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;
    private @Nullable SSLSocketFactory socketFactory;

    Connector(HostResolver resolver, ClientTls tls, TimerWheel timers, long connectTimeoutNanos) {
        this.resolver = resolver;
        this.tls = tls;
        this.timers = timers;
        this.connectTimeoutMillis = Math.toIntExact(connectTimeoutNanos / 1_000_000);
    }

    /** Connects to the first of the host's addresses that accepts the connection. */
    Connection open(URI node) throws IOException {
        requireOpen();
        Authority authority = Authority.of(node);
        String host = withoutBrackets(authority.host());
        IOException lastFailure = new UnknownHostException("cannot resolve the host name " + host);
        for (String address : resolver.addresses(host)) {
            // Bypass any SOCKS proxy (-DsocksProxyHost), which is meant for external traffic.
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.setTcpNoDelay(true);
                socket.connect(
                        new InetSocketAddress(InetAddress.getByName(address), authority.port()), connectTimeoutMillis);
            } catch (IOException e) {
                socket.close();
                resolver.markSuspect(host, address);
                lastFailure = e;
                continue;
            }
            resolver.markReachable(host, address);
            Connection tcp = new Connection(socket, socket, host, address, open);
            if (closed) {
                // close() may have missed this connection, and a handshake could block indefinitely.
                tcp.close();
            }
            requireOpen();
            return "https".equalsIgnoreCase(node.getScheme()) ? startTls(tcp, authority.port()) : tcp;
        }
        throw lastFailure;
    }

    /** Returns the addresses of a host as it appears in a URI. May block. */
    List<String> addresses(String host) {
        return resolver.addresses(withoutBrackets(host));
    }

    private static String withoutBrackets(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the client is closed");
        }
    }

    private Connection startTls(Connection tcp, int port) throws IOException {
        // A peer that accepts the connection but stays silent must not block this thread.
        Runnable cancelTimeout = timers.after(HANDSHAKE_TIMEOUT_NANOS, tcp);
        boolean established = false;
        try {
            SSLSocket socket = (SSLSocket) factory().createSocket(tcp.socket(), tcp.host, port, true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            Connection tlsConnection = new Connection(socket, tcp.socket(), tcp.host, tcp.address, open);
            open.remove(tcp);
            established = true;
            return tlsConnection;
        } finally {
            cancelTimeout.run();
            if (!established) {
                tcp.close();
            }
        }
    }

    private synchronized SSLSocketFactory factory() throws IOException {
        SSLSocketFactory cached = socketFactory;
        if (cached == null) {
            try {
                cached = tls.context().getSocketFactory();
            } catch (GeneralSecurityException e) {
                throw new IOException("TLS is not available in this JVM: " + e.getMessage(), e);
            }
            socketFactory = cached;
        }
        return cached;
    }

    /** Records that a connection broke or is unresponsive, so that other addresses of the host are preferred. */
    void markSuspect(Connection connection) {
        resolver.markSuspect(connection.host, connection.address);
    }

    /** Closes all connections, including those being opened. */
    void close() {
        closed = true;
        open.forEach(Connection::close);
    }
}
