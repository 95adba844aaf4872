package io.gramme.client;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds the id of the configured cluster, or else of the first ring, to the headers of every request, so that a node of
 * another cluster refuses them (rule 16 of docs/reference/client-rules.md). Thread-safe.
 */
final class ClusterIdentity implements Supplier<Map<String, String>> {
    private final Supplier<Map<String, String>> credentials;
    private volatile @Nullable String id;
    private volatile @Nullable Combined last;

    private record Combined(Map<String, String> credentials, Map<String, String> headers) {}

    ClusterIdentity(Supplier<Map<String, String>> credentials, String configuredId) {
        this.credentials = credentials;
        this.id = configuredId.isEmpty() ? null : configuredId;
    }

    /** Returns whether a ring with this cluster id, which is empty if it has none, is the client's own. */
    synchronized boolean accepts(String reported) {
        if (id == null && !reported.isEmpty()) {
            id = reported;
        }
        return reported.isEmpty() || reported.equals(id);
    }

    @Override
    public Map<String, String> get() {
        Map<String, String> current = credentials.get();
        String cluster = id;
        if (cluster == null) {
            return current;
        }
        Combined combined = last;
        if (combined == null || !combined.credentials.equals(current)) {
            Map<String, String> headers = new HashMap<>(current);
            headers.put("Gramme-Cluster", cluster);
            combined = new Combined(current, headers);
            last = combined;
        }
        return combined.headers;
    }
}
