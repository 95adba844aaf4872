package io.gramme.backup.store.s3;

import io.gramme.backup.store.S3Settings;
import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The proxy that {@code HTTPS_PROXY} names. TLS runs through its tunnel, and no message quotes its password. The JDK
 * sends that password only if {@code jdk.http.auth.tunneling.disabledSchemes} is cleared, as the CLI does at its start.
 */
final class HttpsProxy extends Authenticator {
    private static final Pattern URL = Pattern.compile(
            "(?i)(?:http://)?(?:([^:/]*)(?::(?!//)(.*))?@)?([\\w.-]+|\\[[\\da-f:.]+])(?::(\\d{1,5}))?/?");
    private static final String IPV4 = "\\d{1,3}(?:\\.\\d{1,3}){3}";
    private static final Pattern NETWORK = Pattern.compile("(" + IPV4 + ")/([12]?\\d|3[0-2])");

    private final InetSocketAddress address;
    private final @Nullable PasswordAuthentication login;

    private HttpsProxy(Matcher url) {
        address = InetSocketAddress.createUnresolved(
                url.group(3), Integer.parseInt(Objects.requireNonNullElse(url.group(4), "80")));
        login = url.group(1) == null
                ? null
                : new PasswordAuthentication(
                        decode(url.group(1)),
                        decode(Objects.toString(url.group(2), "")).toCharArray());
    }

    /**
     * Returns the proxy for a service, or {@code null} if there is none or {@code NO_PROXY} exempts the service. The
     * variables in lower case take precedence, as they do for curl.
     *
     * @throws IllegalArgumentException if the variable is invalid
     */
    static @Nullable HttpsProxy of(S3Settings settings, URI service) {
        String proxy = settings.variable("https_proxy", settings.variable("HTTPS_PROXY", ""));
        String exempt = settings.variable("no_proxy", settings.variable("NO_PROXY", ""));
        if (proxy.isEmpty()
                || !"https".equalsIgnoreCase(service.getScheme())
                || Arrays.stream(exempt.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                        .anyMatch(entry -> exempts(entry, service))) {
            return null;
        }
        Matcher url = URL.matcher(proxy);
        if (!url.matches()) {
            throw new IllegalArgumentException("HTTPS_PROXY must have the form http://[USER:PASSWORD@]HOST:PORT;"
                    + " correct it, or add " + service.getHost() + " to NO_PROXY");
        }
        return new HttpsProxy(url);
    }

    /** An entry is {@code *}, an IPv4 network, or an address or a domain with an optional port. */
    private static boolean exempts(String entry, URI service) {
        String host = Objects.toString(service.getHost(), "").toLowerCase(Locale.ROOT);
        Matcher network = NETWORK.matcher(entry);
        if (network.matches() && host.matches(IPV4)) {
            return (bitsOf(host) ^ bitsOf(network.group(1))) >> (32 - Integer.parseInt(network.group(2))) == 0;
        }
        String suffix = "." + entry.replaceFirst("^\\*?\\.", "");
        return entry.equals("*")
                || host.equals("[" + entry + "]")
                || ("." + host).endsWith(suffix)
                || ("." + host + ":" + (service.getPort() < 0 ? 443 : service.getPort())).endsWith(suffix);
    }

    private static long bitsOf(String ipv4) {
        return Arrays.stream(ipv4.split("\\."))
                .mapToLong(Long::parseLong)
                .reduce(0, (bits, octet) -> bits << 8 | octet);
    }

    /** A plus sign, and a percent sign that begins no escape, stand for themselves. */
    private static String decode(String text) {
        return URLDecoder.decode(
                text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    HttpURLConnection connect(URI uri) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) uri.toURL().openConnection(new Proxy(Proxy.Type.HTTP, address));
        connection.setAuthenticator(this);
        return connection;
    }

    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        return getRequestorType() == RequestorType.PROXY ? login : null;
    }

    @Override
    public String toString() {
        return "the HTTPS_PROXY " + address.getHostString() + ":" + address.getPort();
    }
}
