package io.gramme.node.api.http.exchange;

import io.vertx.core.http.HttpHeaders;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps foreign web pages out of a cluster that has no access tokens. Any page can make a browser send requests to the
 * addresses that the browser reaches, including loopback. Immutable.
 *
 * <p>A page has two ways in. It can address the node as another origin, which the browser reports in {@code Origin} or
 * {@code Sec-Fetch-Site} (W3C Fetch Metadata). Or it can point its own name at the node (DNS rebinding), and only
 * {@code Host} gives it away. Programs and proxies may send any {@code Host}, so that check applies only to browsers.
 *
 * <p>Browsers send the {@code Sec-Fetch} headers only over HTTPS and to loopback, and scripts cannot set them.
 */
final class WebPageGuard {
    private static final String FETCH_SITE = "Sec-Fetch-Site";
    private static final String NO_TOKENS = "this cluster has no access tokens, so ";
    private static final Pattern PORT = Pattern.compile(":\\d*$");
    private static final Pattern ADDRESS_OR_LOCALHOST = Pattern.compile("[\\d.]+|\\[.*]|(.*\\.)?localhost");

    private final List<String> allowedOrigins;
    private final boolean anyOrigin;
    private final Set<String> trustedNames = new HashSet<>();

    WebPageGuard(HttpSettings settings) {
        allowedOrigins = settings.allowedOrigins();
        anyOrigin = allowedOrigins.contains("*");
        settings.hostNames().forEach(name -> trustedNames.add(name.toLowerCase(Locale.ROOT)));
        if (!anyOrigin) {
            allowedOrigins.forEach(origin -> trustedNames.add(URI.create(origin).getHost()));
        }
    }

    /** Returns {@code false} after responding with 403. */
    boolean admits(HttpExchange exchange) {
        // The request that opened a client stream has been checked.
        if (anyOrigin || !exchange.isHttp() || !isFromBrowser(exchange)) {
            return true;
        }
        String origin = exchange.header(HttpHeaders.ORIGIN);
        if (origin != null && allowedOrigins.contains(origin.toLowerCase(Locale.ROOT))) {
            return true;
        }
        // The request for an image, a script or a frame names its page only in Referer.
        String referer = header(exchange, HttpHeaders.REFERER);
        boolean forAllowedPage =
                origin == null && allowedOrigins.stream().anyMatch(allowed -> referer.startsWith(allowed + "/"));
        String host = header(exchange, HttpHeaders.HOST);
        if (!forAllowedPage && isFromAnotherOrigin(exchange, origin, host)) {
            String page = origin == null || origin.equals("null") ? "the page's origin" : origin;
            return reject(exchange, "web pages of other origins may not use it; add " + page);
        }
        if (mayBeRebound(exchange, host)) {
            return reject(
                    exchange,
                    "a browser may not use it under an unknown name, which could be DNS rebinding;"
                            + " use an IP address or localhost, let any proxy pass Host on, or add http://" + host);
        }
        // Without Sec-Fetch-Site, an embedded value looks like a followed link, and only the browser can block it.
        exchange.setHeader("Cross-Origin-Resource-Policy", forAllowedPage ? "cross-origin" : "same-origin");
        if (!forAllowedPage) {
            exchange.setHeader("X-Frame-Options", "SAMEORIGIN");
        }
        return true;
    }

    /**
     * Recognises a browser by what a script cannot hide. A script can replace {@code Accept-Language}, and in some
     * browsers {@code User-Agent}, but it can neither remove them nor change {@code Accept-Encoding}.
     */
    private static boolean isFromBrowser(HttpExchange exchange) {
        if (exchange.header(HttpHeaders.ORIGIN) != null
                || exchange.header(FETCH_SITE) != null
                || header(exchange, HttpHeaders.USER_AGENT).contains("Gecko")) {
            return true;
        }
        // Node.js and Deno send Accept-Language too. They add Sec-Fetch-Mode or offer Brotli, which a browser does
        // only where it also sends Sec-Fetch-Site.
        return exchange.header(HttpHeaders.ACCEPT_LANGUAGE) != null
                && exchange.header("Sec-Fetch-Mode") == null
                && !header(exchange, HttpHeaders.ACCEPT_ENCODING).contains("br");
    }

    /** A followed link does not count, because the page that it came from cannot read the response. */
    private static boolean isFromAnotherOrigin(HttpExchange exchange, @Nullable String origin, String host) {
        String site = exchange.header(FETCH_SITE);
        if (site == null) {
            return origin != null && !origin.endsWith("://" + host);
        }
        boolean isLink = origin == null && header(exchange, "Sec-Fetch-Dest").equals("document");
        return !isLink && !site.equals("same-origin") && !site.equals("none");
    }

    /** With HTTPS, to this node or to a proxy, the certificate proves the name. */
    private boolean mayBeRebound(HttpExchange exchange, String host) {
        if (exchange.header(FETCH_SITE) != null || exchange.request().sslSession() != null) {
            return false;
        }
        String name = PORT.matcher(host).replaceFirst("").toLowerCase(Locale.ROOT);
        return !trustedNames.contains(name)
                && !ADDRESS_OR_LOCALHOST.matcher(name).matches();
    }

    private static String header(HttpExchange exchange, CharSequence name) {
        return Objects.requireNonNullElse(exchange.header(name), "");
    }

    private static boolean reject(HttpExchange exchange, String reasonAndOrigin) {
        exchange.problem(Problem.of(403, "forbidden", NO_TOKENS + reasonAndOrigin + " to listen.allowedOrigins"));
        return false;
    }
}
