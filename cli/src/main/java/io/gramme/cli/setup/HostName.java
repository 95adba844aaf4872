package io.gramme.cli.setup;

import io.gramme.cli.command.CommandFailure;
import io.gramme.common.names.DnsCache;
import io.gramme.common.names.HostSyntax;
import java.net.IDN;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses a host name or IP address, given without scheme and port. */
final class HostName {
    private static final Pattern NAME = Pattern.compile("[a-z0-9_][a-z0-9_.-]{0,252}");
    private static final Pattern IPV4 = Pattern.compile("((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(\\.(?!$)|$)){4}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-f:.]*:[0-9a-f:.]*");

    private HostName() {}

    /** Returns the canonical form: lower case, and without brackets for an IPv6 address. */
    static String parse(String text) {
        String host = text.strip().toLowerCase(Locale.ROOT);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        if (host.contains("://") || host.matches("[^:]+:[0-9]+")) {
            throw CommandFailure.usage(
                    "'" + text + "' is not a plain host; give the name or address without scheme and port",
                    "use --base-port PORT to choose the ports, which are the same on all machines");
        }
        host = host.equals("localhost") ? "127.0.0.1" : toAscii(host);
        if (host.equals("0.0.0.0") || host.matches("[0:]+")) {
            throw CommandFailure.usage(
                    host + " is the wildcard address; give an address that the other machines can reach");
        }
        boolean matchesPattern = host.indexOf(':') >= 0
                ? IPV6.matcher(host).matches()
                : (DnsCache.isIpLiteral(host) ? IPV4 : NAME).matcher(host).matches();
        if (!matchesPattern || !HostSyntax.isValid(host)) {
            throw CommandFailure.usage("'" + text + "' is not a valid host name or address");
        }
        return host;
    }

    /** Converts an internationalized name to its ASCII form for DNS. */
    private static String toAscii(String host) {
        try {
            return IDN.toASCII(host);
        } catch (IllegalArgumentException invalid) {
            return host;
        }
    }

    /** Formats host and port, with brackets around an IPv6 address. */
    static String withPort(String host, int port) {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
