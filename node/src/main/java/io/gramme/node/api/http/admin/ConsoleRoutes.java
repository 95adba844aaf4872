package io.gramme.node.api.http.admin;

import io.gramme.node.api.http.exchange.Etags;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * {@code /ui/}: serves the console's static files from the jar. The files need no access token; the console's API calls
 * do. Confined to the control loop.
 */
public final class ConsoleRoutes implements AdminRoutes {
    /** The resource directory of the files. */
    public static final String DIRECTORY = "/ui/";

    /** Allows only same-origin scripts, styles and connections, and no inline code. */
    static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final String PATH = "/ui/";
    private static final String INDEX_FILE = "index.html";
    private static final Pattern VALID_FILE_NAME = Pattern.compile("(?:lib/)?[a-z0-9-]+(?:\\.[a-z0-9-]+)+");
    private static final Map<String, String> CONTENT_TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");
    private static final int ETAG_DIGITS = 16;

    private final Map<String, File> files = new HashMap<>();

    private record File(String etag, byte[] body) {
        static File of(byte[] bytes) {
            try {
                byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
                String tag = HexFormat.of().formatHex(hash).substring(0, ETAG_DIGITS);
                return new File('"' + tag + '"', bytes);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", PATH, this::get);
        routes.on("GET", "/ui", ConsoleRoutes::redirectToConsole);
    }

    /** Redirects to the console. The location is relative, because a proxy may add a path prefix. */
    static void redirectToConsole(HttpExchange exchange) {
        exchange.setHeader(HttpHeaders.LOCATION, "ui/");
        exchange.empty(307);
    }

    private void get(HttpExchange exchange) {
        String relativePath = exchange.path().substring(PATH.length());
        String name = relativePath.isEmpty() ? INDEX_FILE : relativePath;
        String type = CONTENT_TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        File file = type == null ? null : loadFile(name);
        if (type == null || file == null) {
            exchange.problem(Problem.of(404, "no-such-route", "the console has no such file; its start page is /ui/"));
            return;
        }
        exchange.setHeader(HttpHeaders.CONTENT_TYPE, type);
        exchange.setHeader(HttpHeaders.ETAG, file.etag);
        // Browsers cache the files but always revalidate, so they never mix files of two releases.
        exchange.setHeader(HttpHeaders.CACHE_CONTROL, "no-cache");
        exchange.setHeader("Content-Security-Policy", CONTENT_SECURITY_POLICY);
        exchange.setHeader("X-Content-Type-Options", "nosniff");
        exchange.setHeader("Referrer-Policy", "no-referrer");
        String ifNoneMatch = exchange.header(HttpHeaders.IF_NONE_MATCH);
        if (ifNoneMatch != null && Etags.matchesWeakly(ifNoneMatch, file.etag)) {
            exchange.empty(304);
        } else {
            exchange.send(200, file.body);
        }
    }

    /** Loads a file. Only plain names are accepted, which prevents path traversal. */
    private @Nullable File loadFile(String name) {
        if (!VALID_FILE_NAME.matcher(name).matches()) {
            return null;
        }
        File cached = files.get(name);
        if (cached != null) {
            return cached;
        }
        try (InputStream in = ConsoleRoutes.class.getResourceAsStream(DIRECTORY + name)) {
            if (in == null) {
                return null;
            }
            File loaded = File.of(in.readAllBytes());
            files.put(name, loaded);
            return loaded;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
