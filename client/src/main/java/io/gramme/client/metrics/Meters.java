package io.gramme.client.metrics;

import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A bounded cache of lazily created meters. Nodes change and a proxy may return any status, so new keys beyond the
 * bound share one meter. Thread-safe.
 *
 * @param <K> the key that identifies a meter
 */
final class Meters<K, M> {
    static final int MAX_METERS = 1_000;
    static final String OTHER = "other";

    private final Map<K, M> meters = new ConcurrentHashMap<>();
    private final K overflowKey;
    private final Function<K, M> factory;

    /** The key of a request timer. */
    record Request(String operation, String result) {
        static final Request OVERFLOW = new Request(OTHER, OTHER);
    }

    /** The key of an attempt timer: the node and the HTTP status, if any. */
    record Attempt(String node, String status) {
        static final Attempt OVERFLOW = new Attempt(OTHER, OTHER);

        static Attempt of(URI node, int status) {
            return new Attempt(node.getRawAuthority(), status == 0 ? "none" : Integer.toString(status));
        }
    }

    Meters(K overflowKey, Function<K, M> factory) {
        this.overflowKey = overflowKey;
        this.factory = factory;
    }

    M get(K key) {
        M meter = meters.get(key);
        return meter != null ? meter : meters.computeIfAbsent(meters.size() < MAX_METERS ? key : overflowKey, factory);
    }
}
