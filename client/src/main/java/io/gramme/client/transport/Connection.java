package io.gramme.client.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Collection;

/**
 * A plain or TLS connection to a node. One thread reads, one thread at a time writes, and any thread may close it.
 * Running it as a task closes it.
 */
final class Connection implements Runnable {
    private final Socket socket;
    private final Socket tcpSocket;
    private final Collection<Connection> open;
    /** The host name (without IPv6 brackets) and the address that it resolved to. */
    final String host;

    final String address;

    /**
     * Creates a connection, which is a member of {@code open} until it is closed.
     *
     * @param socket the socket to read and write
     * @param tcpSocket the underlying TCP socket, which may be the same
     */
    Connection(Socket socket, Socket tcpSocket, String host, String address, Collection<Connection> open) {
        this.socket = socket;
        this.tcpSocket = tcpSocket;
        this.host = host;
        this.address = address;
        this.open = open;
        open.add(this);
    }

    Socket socket() {
        return socket;
    }

    InputStream in() throws IOException {
        return socket.getInputStream();
    }

    OutputStream out() throws IOException {
        return socket.getOutputStream();
    }

    /** Whether received data is waiting to be read. */
    boolean hasUnread() {
        try {
            return tcpSocket.getInputStream().available() > 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void run() {
        close();
    }

    /** Closes the TCP socket directly, because closing TLS would block behind a write or a handshake. */
    void close() {
        open.remove(this);
        try {
            tcpSocket.close();
        } catch (IOException e) {
            // The socket is closed regardless.
        }
    }
}
