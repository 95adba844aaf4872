package io.gramme.node.api.http.exchange;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Maps a port's paths and methods to handlers. A path with a trailing slash matches everything under it. */
public final class RouteTable {
    private final Map<String, Entry> exact = new HashMap<>();
    private final TreeMap<String, Entry> prefixes = new TreeMap<>();

    /** The handlers of one path, by method. */
    public static final class Entry {
        private final String pattern;
        private final Map<String, Consumer<HttpExchange>> methods = new TreeMap<>();

        Entry(String pattern) {
            this.pattern = pattern;
        }

        /** Returns the registered path, which is also the label in metrics. */
        public String pattern() {
            return pattern;
        }

        /** Returns a method's handler, or {@code null} if the method is not allowed. HEAD falls back to GET. */
        @Nullable
        public Consumer<HttpExchange> handler(String method) {
            Consumer<HttpExchange> registered = methods.get(method);
            return registered == null && method.equals("HEAD") ? methods.get("GET") : registered;
        }

        /** Returns the value of the {@code Allow} header. */
        public String allowedMethods() {
            String names = String.join(", ", methods.keySet());
            return methods.containsKey("GET") ? names.replace("GET", "GET, HEAD") : names;
        }
    }

    public void on(String method, String path, Consumer<HttpExchange> handler) {
        Map<String, Entry> routes = path.endsWith("/") ? prefixes : exact;
        Consumer<HttpExchange> previous =
                routes.computeIfAbsent(path, Entry::new).methods.put(method, handler);
        if (previous != null) {
            throw new IllegalArgumentException("two handlers for " + method + " " + path);
        }
    }

    /** Returns all registered path patterns. */
    public List<String> patterns() {
        List<String> all = new ArrayList<>(exact.keySet());
        all.addAll(prefixes.keySet());
        return all;
    }

    /** Returns the exact match for a path, else the longest prefix match, else {@code null}. */
    @Nullable
    public Entry find(String path) {
        Entry entry = exact.get(path);
        if (entry != null) {
            return entry;
        }
        for (int slash = path.lastIndexOf('/'); slash >= 0; slash = path.lastIndexOf('/', slash - 1)) {
            Entry prefix = prefixes.get(path.substring(0, slash + 1));
            if (prefix != null) {
                return prefix;
            }
        }
        return null;
    }
}
