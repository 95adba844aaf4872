package io.gramme.node.base.config;

import io.gramme.common.names.HostSyntax;
import java.util.Locale;

/**
 * A host and port, written {@code host:port} with IPv6 addresses in brackets. Host names are not resolved here.
 *
 * @param host a name or a literal address, without brackets
 * @param port 0 to 65535; 0 lets the system choose
 */
public record Address(String host, int port) {
    /** @throws IllegalArgumentException if the host or port is invalid */
    public Address {
        checkHost(host);
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("port " + port + " is outside 0 to 65535");
        }
    }

    /**
     * Parses {@code host:port}.
     *
     * @throws IllegalArgumentException with the reason, if the text is not a valid address
     */
    public static Address parse(String text) {
        if (text.contains("://")) {
            throw new IllegalArgumentException("write the address without http://");
        }
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? text : text.substring(0, colon);
        String port = text.substring(colon + 1);
        if (colon < 0 || !port.matches("[0-9]{1,5}")) {
            throw new IllegalArgumentException("the port is missing");
        }
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw new IllegalArgumentException("an IPv6 address must be in brackets, as in [::1]:7070");
        }
        return new Address(host, Integer.parseInt(port));
    }

    static void checkHost(String host) {
        if (!HostSyntax.isValid(host)) {
            throw new IllegalArgumentException("\"" + host + "\" is not a valid host name or address");
        }
    }

    /** Whether only this machine can reach the address: localhost, 127.0.0.0/8 or ::1. */
    public boolean isLoopback() {
        String name = host.toLowerCase(Locale.ROOT);
        return name.equals("localhost")
                || name.matches("127\\.[0-9]{1,3}\\.[0-9]{1,3}\\.[0-9]{1,3}")
                || name.matches("(0{0,4}:){2,7}0{0,3}1");
    }

    /** Whether both name the same host, as far as that is known without a DNS lookup. */
    boolean hasSameHost(Address other) {
        return canonicalHost().equals(other.canonicalHost());
    }

    private String canonicalHost() {
        return host.equalsIgnoreCase("localhost") ? "127.0.0.1" : host.toLowerCase(Locale.ROOT);
    }

    /** Whether this is a wildcard address: 0.0.0.0 or ::. */
    public boolean isWildcard() {
        return host.equals("0.0.0.0") || host.matches("(0{0,4}:){2,7}0{0,4}");
    }

    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
