package io.gramme.spring.cache;

import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.WriteOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.cache.Cache;
import org.springframework.cache.support.AbstractCacheManager;

/**
 * Manages caches in Gramme, each in a bucket named after it. Caches are created on first use. Settings apply only to
 * caches created afterwards, so configure the manager before using it.
 */
public final class GrammeCacheManager extends AbstractCacheManager implements DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(GrammeCacheManager.class);
    private static final int SHUTDOWN_TIMEOUT_SECONDS = 10;

    private final GrammeClient client;
    private final String prefix;
    private final Codec<Object> defaultCodec;
    private final Map<String, Codec<?>> codecs = new LinkedHashMap<>();
    private final Map<String, Duration> ttls = new LinkedHashMap<>();
    private final Set<String> initialCacheNames = new LinkedHashSet<>();
    private Duration defaultTtl = Duration.ofHours(1);

    /**
     * Creates a manager. Applications that use the same prefix share their caches.
     *
     * @param prefix the prefix of the bucket names
     * @param valueCodec the default codec for cached values
     */
    public GrammeCacheManager(GrammeClient client, String prefix, Codec<Object> valueCodec) {
        this.client = client;
        this.prefix = prefix;
        this.defaultCodec = valueCodec;
    }

    /** Sets the default TTL of cached values, initially one hour. Zero means no expiry. */
    public GrammeCacheManager setTimeToLive(Duration ttl) {
        defaultTtl = checkTtl(ttl);
        return this;
    }

    /** Sets the TTL of one cache, which is then created at startup. Zero means no expiry. */
    public GrammeCacheManager setTimeToLive(String cache, Duration ttl) {
        ttls.put(cache, checkTtl(ttl));
        return addCache(cache);
    }

    /** Creates a cache at startup instead of on first use, so that Spring Boot publishes its metrics. */
    public GrammeCacheManager addCache(String cache) {
        initialCacheNames.add(cache);
        return this;
    }

    private static Duration checkTtl(Duration ttl) {
        if (ttl.isNegative()) {
            throw new IllegalArgumentException(
                    "a cache's time to live is " + ttl.toMillis() + " ms: use a positive duration, or 0 for no expiry");
        }
        return ttl;
    }

    /** Sets the codec of one cache, such as {@code Codec.json(Book.class)}. All its values must have that type. */
    public <V> GrammeCacheManager setCodec(String cache, Codec<V> valueCodec) {
        codecs.put(cache, valueCodec);
        return this;
    }

    @Override
    protected Collection<? extends Cache> loadCaches() {
        Collection<Cache> caches = new ArrayList<>();
        initialCacheNames.forEach(name -> caches.add(createCache(name)));
        return caches;
    }

    @Override
    protected @Nullable Cache getMissingCache(String name) {
        return createCache(name);
    }

    @SuppressWarnings("unchecked")
    private GrammeCache createCache(String name) {
        Duration ttl = ttls.getOrDefault(name, defaultTtl);
        WriteOptions options =
                ttl.isZero() ? WriteOptions.defaults() : WriteOptions.defaults().withTtl(ttl);
        Codec<Object> valueCodec = (Codec<Object>) codecs.getOrDefault(name, defaultCodec);
        String bucket = prefix + name;
        CacheStore store = new CacheStore.InBucket(
                codec -> client.bucket(bucket, Codec.utf8(), codec), valueCodec.contentType(), options);
        return new GrammeCache(name, bucket, store, valueCodec);
    }

    /** Waits up to ten seconds for background writes, so that a shutdown does not lose evictions. */
    @Override
    public void destroy() throws InterruptedException {
        CompletableFuture<?>[] writes = getCacheNames().stream()
                .map(name -> lookupCache(name) instanceof GrammeCache cache
                        ? cache.pendingWrites().whenFinished()
                        : CompletableFuture.completedFuture(null))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(writes).get(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "some cache writes did not finish within {} s of the shutdown and may be lost",
                    SHUTDOWN_TIMEOUT_SECONDS);
        }
    }
}
