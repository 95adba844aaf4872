package io.gramme.common.names;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/** The syntax of host names and IP addresses. No DNS lookup takes place. */
public final class HostSyntax {
    private static final Pattern NAME = Pattern.compile("(?!.*\\.\\.)[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}");
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|[01]?[0-9]{1,2})";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]{2,45}(%[A-Za-z0-9._-]{1,32})?");

    private HostSyntax() {}

    /**
     * Whether the text is a host name, an IPv4 address, or an IPv6 address without brackets. A text of only digits and
     * dots must be an IPv4 address. Digits without a dot are a name, because a container's generated name can be a
     * number.
     */
    public static boolean isValid(String host) {
        if (host.indexOf(':') < 0) {
            boolean dottedNumbers = host.indexOf('.') >= 0 && DnsCache.isIpLiteral(host);
            return (dottedNumbers ? IPV4 : NAME).matcher(host).matches();
        }
        try {
            return IPV6.matcher(host).matches()
                    && new URI("//[" + host.replaceFirst("%.*", "") + "]").getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
