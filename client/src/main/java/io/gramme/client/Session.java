package io.gramme.client;

import io.gramme.ring.Key;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Provides read-your-writes and monotonic reads for the 10,000 most recently used keys and items, whichever nodes serve
 * the requests. Each read requires at least the last context that the session saw for the key ({@code
 * Gramme-Read-After}), and fails with {@link StaleReadException} if no reachable replica has it. If the cluster has
 * lost those versions, for example in a restore, reads fail until the key is written again or {@linkplain #forget()
 * forgotten}.
 *
 * <p>After a write without a context, reads are guaranteed to see only that write, so pass the context of the preceding
 * read to each write. Thread-safe; the order of concurrent requests is undefined.
 */
public final class Session {
    private static final int MAX_KEYS = 10_000;

    private final Map<Key, Context> seenContexts = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Context> eldest) {
            return size() > MAX_KEYS;
        }
    };

    Session() {}

    /** Forgets what this session has seen of all keys, so that its next reads accept older values. */
    public synchronized void forget() {
        seenContexts.clear();
    }

    /** Forgets what this session has seen of one key, so that its next read accepts an older value. */
    public <K> void forget(Bucket<K, ?> bucket, K key) {
        remove(bucket.async().fullKey(key));
    }

    /** Like {@link #forget(Bucket, Object)}, for an item. */
    public <S> void forget(Items<S, ?> items, S sort) {
        remove(items.async().itemBucket().fullKey(sort));
    }

    /** Like {@link #forget(Bucket, Object)}, for a document. */
    public <K> void forget(Documents<K, ?> documents, K key) {
        remove(documents.async().bucket().fullKey(key));
    }

    private synchronized void remove(Key key) {
        seenContexts.remove(key);
    }

    /**
     * A read without a context shows that the required versions were purged, so later reads need not search for them.
     */
    synchronized void onRead(Key key, Context required, Context returned) {
        if (returned.isNone()) {
            seenContexts.remove(key, required);
        } else {
            seenContexts.put(key, returned);
        }
    }

    synchronized Context seenContext(Key key) {
        return seenContexts.getOrDefault(key, Context.none());
    }

    synchronized void onSeen(Key key, Context context) {
        if (!context.isNone()) {
            seenContexts.put(key, context);
        }
    }
}
