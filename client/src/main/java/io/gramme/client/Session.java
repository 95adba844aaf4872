package io.gramme.client;

import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Provides read-your-writes and monotonic reads for the 10,000 most recently used keys and items, whichever nodes serve
 * the requests. Each read requires the contexts that the session has seen for the key ({@code
 * Gramme-Read-After}), and fails with {@link StaleReadException} if no reachable replica has it. If the cluster has
 * lost those versions, for example in a restore, reads fail until the key is written again or {@linkplain #forget()
 * forgotten}.
 *
 * <p>Thread-safe. Concurrent writes, and writes without a context, each add a context until the next read. A key keeps
 * the newest 2,000 characters of them. A node of release 0.4.0 or older checks only the newest context.
 */
public final class Session {
    private static final int MAX_KEYS = 10_000;
    /** Also bounds the memory, and stays below the header limits of proxies. */
    private static final int MAX_LIST_CHARS = 2_000;

    private final Map<Key, List<Context>> seenContexts = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, List<Context>> eldest) {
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

    /** Returns the contexts that the next read of a key must cover, oldest first. */
    synchronized List<Context> requiredContexts(Key key) {
        return seenContexts.getOrDefault(key, List.of());
    }

    /**
     * Records a response. Contexts are opaque, so only those that its request sent are known to be covered. A read
     * that returns no context shows that they were purged, so later reads need not search for them either.
     */
    synchronized void onResponse(Key key, List<Context> sent, Context returned) {
        List<Context> contexts = new ArrayList<>(requiredContexts(key));
        contexts.removeIf(context -> context.equals(returned) || sent.contains(context));
        if (!returned.isNone()) {
            contexts.add(returned);
        }
        while (contexts.size() > 1 && headerOf(contexts).length() > MAX_LIST_CHARS) {
            contexts.remove(0);
        }
        if (contexts.isEmpty()) {
            seenContexts.remove(key);
        } else {
            seenContexts.put(key, List.copyOf(contexts));
        }
    }

    static String headerOf(List<Context> contexts) {
        return contexts.stream().map(Context::token).collect(Collectors.joining(","));
    }
}
