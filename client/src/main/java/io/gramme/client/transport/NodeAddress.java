package io.gramme.client.transport;

import io.gramme.common.text.Redaction;
import java.net.URI;
import java.util.Locale;
import java.util.Set;

/**
 * Parses a node's address as users write it: {@code https://10.0.0.1:7070}, {@code node1:7070}, {@code 10.0.0.1} or
 * {@code [::1]:7070}. A path of the API or the console is ignored. Any other path is refused, because a proxy may
 * lead to another cluster without it.
 */
public final class NodeAddress {
    private static final Set<String> SCHEMES = Set.of("http", "https");
    private static final int MAX_PORT = 65_535;

    private NodeAddress() {}

    /**
     * Returns the address as a URI with a scheme, host and port.
     *
     * @param scheme the default scheme
     * @param port the default port for an address without a scheme; an address with a scheme defaults to that scheme's
     *     port
     * @throws IllegalArgumentException if the address is invalid
     */
    public static URI of(String text, String scheme, int port) {
        String stripped = text.strip();
        int colon = stripped.indexOf("://");
        String explicitScheme = colon < 0 ? "" : stripped.substring(0, colon).toLowerCase(Locale.ROOT);
        String afterScheme = colon < 0 ? stripped : stripped.substring(colon + 3);
        String hostPort = hostPort(afterScheme);
        if (!hostPort.startsWith("[") && hostPort.indexOf(':') != hostPort.lastIndexOf(':')) {
            throw invalid(text, "put an IPv6 address in brackets, as in [::1]:7070");
        }
        // Do not mistake http//host or http:/host for a host named http.
        boolean mistyped = colon < 0 && !afterScheme.endsWith(hostPort) && !afterScheme.endsWith(hostPort + "/");
        if (mistyped || (colon >= 0 && !SCHEMES.contains(explicitScheme))) {
            throw invalid(text, "use the form http://127.0.0.1:7070");
        }
        if (afterScheme.matches("[^/?#]*/+(?!(v1|ui|health)([/?#]|$))[^/?#].*")) {
            throw invalid(text, "a path is not supported; give the cluster its own host name or port at the proxy");
        }
        boolean hasPort = hostPort.lastIndexOf(':') > hostPort.lastIndexOf(']');
        try {
            URI address = URI.create((colon < 0 ? scheme : explicitScheme) + "://" + hostPort
                    + (colon < 0 && !hasPort ? ":" + port : ""));
            if (Authority.of(address).port() <= MAX_PORT) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            // Reported below with a better message.
        }
        throw invalid(text, "use the form http://127.0.0.1:7070");
    }

    /** Extracts the host and port, without user information or path. */
    private static String hostPort(String afterScheme) {
        int end = 0;
        while (end < afterScheme.length() && "/?#".indexOf(afterScheme.charAt(end)) < 0) {
            end++;
        }
        return afterScheme.substring(afterScheme.lastIndexOf('@', end) + 1, end);
    }

    private static IllegalArgumentException invalid(String text, String remedy) {
        return new IllegalArgumentException("'" + Redaction.redactUrl(text) + "' is not a valid address: " + remedy);
    }
}
