package io.gramme.client;

import io.gramme.ring.Key;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Provides read-your-writes and monotonic reads for the 10,000 most recently used keys and items, whichever nodes serve the
 * requests. Each read requires at least the last context that the session saw for the key ({@code Gramme-Read-After}),
 * and fails with {@link StaleReadException} if no reachable replica has it.
 *
 * <p>After a write without a context, reads are guaranteed to see only that write, so pass the context of the preceding
 * read to each write. Thread-safe; the order of concurrent requests is undefined.
 */
public final class Session {
    private static final int KEPT = 10_000;

    private final Map<Key, Context> seen = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Context> eldest) {
            return size() > KEPT;
        }
    };

    Session() {}

    synchronized Context seen(Key key) {
        return seen.getOrDefault(key, Context.none());
    }

    synchronized void onSeen(Key key, Context context) {
        if (!context.isNone()) {
            seen.put(key, context);
        }
    }
}
