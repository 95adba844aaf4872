package io.gramme.testkit;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.Locale;

/**
 * Allocates local ports for nodes. The range is below the ephemeral ports, so that a killed node's ports are still free
 * when it restarts. {@code -Dgramme.testkit.ports=9600-9899} selects another range.
 */
final class FreePorts {
    private static final String RANGE = System.getProperty("gramme.testkit.ports", "20000-29999");

    private final int first;
    private final int last;
    private int next;

    /** @param start any number; selects the first port, so that concurrent test JVMs start at different ports */
    FreePorts(long start) {
        String[] bounds = RANGE.split("-", 2);
        this.first = Integer.parseInt(bounds[0]);
        this.last = Integer.parseInt(bounds[1]);
        this.next = first + (int) Math.floorMod(start, (long) last - first + 1);
    }

    /**
     * Returns the next port in the range that is free for both TCP and UDP.
     *
     * @throws IllegalStateException if the whole range is in use
     */
    int allocate() {
        for (int i = first; i <= last; i++) {
            int port = next;
            next = next == last ? first : next + 1;
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException(String.format(Locale.ROOT, "no free port in the range %d-%d", first, last));
    }

    private static boolean isFree(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (ServerSocket tcp = new ServerSocket();
                DatagramSocket udp = new DatagramSocket(address)) {
            tcp.setReuseAddress(true);
            tcp.bind(address);
            return udp.isBound();
        } catch (SocketException inUse) {
            return false;
        } catch (IOException e) {
            throw new IllegalStateException("cannot look for free ports", e);
        }
    }
}
