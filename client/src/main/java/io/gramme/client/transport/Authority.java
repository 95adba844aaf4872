package io.gramme.client.transport;

import java.net.URI;

/**
 * The host and port of a node's address, without user information. {@code URI} parses neither if the host name contains
 * an underscore, as container names often do.
 *
 * @param host the host as written; an IPv6 address includes its brackets
 * @param port the scheme's default port if the address has none
 */
public record Authority(String host, int port) {
    private static final int MAX_PORT_DIGITS = 5;

    /** @throws IllegalArgumentException if the address has no host */
    public static Authority of(URI address) {
        String authority = address.getRawAuthority();
        if (address.getScheme() == null || authority == null) {
            throw invalidAddress(address);
        }
        // Parsed by hand, because the first use of a regular expression slows down startup.
        String hostPort = authority.substring(authority.indexOf('@') + 1);
        int end = hostPort.startsWith("[") ? hostPort.indexOf(']') + 1 : hostPort.indexOf(':');
        String host = end < 0 ? hostPort : hostPort.substring(0, end);
        String port = hostPort.substring(host.length());
        if (!isHost(host) || !isPort(port)) {
            throw invalidAddress(address);
        }
        int defaultPort = "https".equalsIgnoreCase(address.getScheme()) ? 443 : 80;
        return new Authority(host, port.length() < 2 ? defaultPort : Integer.parseInt(port.substring(1)));
    }

    private static boolean isHost(String host) {
        if (host.startsWith("[")) {
            return host.length() > 2;
        }
        for (int i = 0; i < host.length(); i++) {
            if ("@/[]".indexOf(host.charAt(i)) >= 0) {
                return false;
            }
        }
        return !host.isEmpty();
    }

    /** Whether the text is empty, or a colon followed by zero or more digits. */
    private static boolean isPort(String port) {
        for (int i = 0; i < port.length(); i++) {
            char c = port.charAt(i);
            if (i == 0 ? c != ':' : c < '0' || c > '9') {
                return false;
            }
        }
        return port.length() <= 1 + MAX_PORT_DIGITS;
    }

    private static IllegalArgumentException invalidAddress(URI address) {
        return new IllegalArgumentException(address + " is not a valid address: use the form http://127.0.0.1:7070");
    }
}
