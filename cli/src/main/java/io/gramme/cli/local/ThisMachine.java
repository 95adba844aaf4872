package io.gramme.cli.local;

import io.gramme.common.names.DnsCache;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/** Inspects the network addresses and ports of the local machine. */
public final class ThisMachine {
    /** Virtual interfaces that only connect this machine to its own containers. */
    private static final Pattern VIRTUAL_INTERFACE =
            Pattern.compile("(docker|br-|veth|virbr|cni|flannel|cali|lxc|podman).*");

    private static final String WILDCARD = "0.0.0.0";

    private ThisMachine() {}

    /** Whether a host is this machine. A name must resolve to a local address, as the peers also require. */
    public static boolean isLocalHost(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException | SocketException unknown) {
            return false;
        }
    }

    /** Whether the host is a loopback address. */
    public static boolean isLoopback(String host) {
        return host.equals("::1") || (host.startsWith("127.") && DnsCache.isIpLiteral(host));
    }

    /** The local addresses that other machines can probably reach. */
    public static List<String> addresses() {
        List<String> addresses = new ArrayList<>();
        try {
            for (NetworkInterface nic : Collections.list(NetworkInterface.getNetworkInterfaces())) {
                if (nic.isUp()
                        && !nic.isLoopback()
                        && !VIRTUAL_INTERFACE.matcher(nic.getName()).matches()) {
                    for (InetAddress address : Collections.list(nic.getInetAddresses())) {
                        if (!address.isLinkLocalAddress()) {
                            addresses.add(address.getHostAddress().replaceFirst("%.*", ""));
                        }
                    }
                }
            }
        } catch (SocketException unavailable) {
            // The interfaces cannot be listed, so the user has to supply an address.
        }
        // List IPv4 addresses first, because they are more familiar.
        addresses.sort((a, b) -> Boolean.compare(a.indexOf(':') >= 0, b.indexOf(':') >= 0));
        return addresses;
    }

    /** The address to bind for a host. A name gets the wildcard address, because its DNS record may change. */
    public static String bindAddress(String host) {
        return DnsCache.isIpLiteral(host) ? host : WILDCARD;
    }

    /** The first port of the range that is in use, or 0. The last port is also checked for UDP. */
    public static int firstUsedPort(String host, int firstPort, int count) {
        InetAddress address;
        try {
            address = InetAddress.getByName(bindAddress(host));
        } catch (UnknownHostException impossible) {
            return 0;
        }
        for (int port = firstPort; port < firstPort + count; port++) {
            if (!isFree(address, port, port == firstPort + count - 1)) {
                return port;
            }
        }
        return 0;
    }

    static boolean isFree(InetAddress host, int port, boolean alsoUdp) {
        InetSocketAddress address = new InetSocketAddress(host, port);
        try (ServerSocket tcp = new ServerSocket()) {
            tcp.setReuseAddress(true);
            tcp.bind(address);
        } catch (IOException inUse) {
            return false;
        }
        if (!alsoUdp) {
            return true;
        }
        try (DatagramSocket udp = new DatagramSocket(address)) {
            return udp.isBound();
        } catch (SocketException inUse) {
            return false;
        }
    }
}
