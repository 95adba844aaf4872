package io.gramme.client;

import java.util.Optional;

/**
 * Serves reads of a bucket's plain keys from memory, and follows the bucket's change feed to keep them current. It
 * suits small buckets that are read far more often than they change, such as feature flags. Thread-safe: open one for
 * each bucket, share it, and close it on shutdown.
 *
 * <pre>{@code
 * NearCache<String, Flag> flags = gramme.bucket("flags", Codec.utf8(), Codec.json(Flag.class)).nearCache();
 * Optional<Versioned<Flag>> checkout = flags.get("new-checkout");
 * }</pre>
 *
 * <ul>
 *   <li><b>Loading.</b> The first read of a key, and the first after each change, loads it from a majority of its
 *       owners. Concurrent readers share that request. The absence of a value is cached too.
 *   <li><b>Bounded staleness.</b> A read from memory reflects every change that a majority of the key's owners had
 *       stored {@linkplain NearCacheOptions#withMaxStaleness the bound} ago. While the feed is further behind or is not
 *       running, for example below feature level 4, each read goes to the cluster like {@link Bucket#get}.
 *   <li><b>Own writes.</b> Once a write through the same {@link GrammeClient} has returned or failed, the next read of
 *       its key goes to the cluster. For a minute after a successful write, reads require its context, as in a
 *       {@link Session}.
 *   <li><b>Expiry.</b> A value is loaded again when its TTL ends.
 * </ul>
 *
 * <p>Codecs and resolvers run on the calling thread. A read that needs the cluster throws a {@link GrammeException} if
 * its request fails.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class NearCache<K, V> implements AutoCloseable {
    private final AsyncNearCache<K, V> async;

    NearCache(AsyncNearCache<K, V> async) {
        this.async = async;
    }

    /** Returns the asynchronous view of this cache, which has the same entries. */
    public AsyncNearCache<K, V> async() {
        return async;
    }

    /**
     * Reads the value of a key, resolving any siblings with the bucket's resolver; see {@link AsyncBucket#get(Object,
     * ReadOptions)}.
     *
     * @throws IllegalStateException if the cache or its client is closed
     */
    public Optional<Versioned<V>> get(K key) {
        return async.bucket().resolve(getAll(key));
    }

    /**
     * Reads all siblings of a key; see {@link AsyncBucket#getAll(Object, ReadOptions)}.
     *
     * @throws IllegalStateException if the cache or its client is closed
     */
    public Siblings<V> getAll(K key) {
        return async.await(key);
    }

    /** Returns the current statistics. */
    public NearCacheStats stats() {
        return async.stats();
    }

    /** Stops following the feed and empties the cache. Closing the client does so too. Idempotent. */
    @Override
    public void close() {
        async.close();
    }
}
