package io.gramme.spring.cache;

import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.WriteOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.AbstractCacheManager;

/**
 * Manages caches in Gramme, each in a bucket named after it. Caches are created on first use. Settings apply only to
 * caches created afterwards, so configure the manager before using it.
 */
public final class GrammeCacheManager extends AbstractCacheManager {
    private final GrammeClient client;
    private final String prefix;
    private final Codec<Object> usual;
    private final Map<String, Codec<?>> codecs = new LinkedHashMap<>();
    private final Map<String, Duration> lives = new LinkedHashMap<>();
    private Duration life = Duration.ofHours(1);

    /**
     * Creates a manager. Applications that use the same prefix share their caches.
     *
     * @param prefix the prefix of the bucket names
     * @param values the default codec for cached values
     */
    public GrammeCacheManager(GrammeClient client, String prefix, Codec<Object> values) {
        this.client = client;
        this.prefix = prefix;
        this.usual = values;
    }

    /** Sets the default TTL of cached values, initially one hour. Zero means no expiry. */
    public GrammeCacheManager setTimeToLive(Duration time) {
        life = checked(time);
        return this;
    }

    /** Sets the TTL of one cache, which is then created at startup. Zero means no expiry. */
    public GrammeCacheManager setTimeToLive(String cache, Duration time) {
        lives.put(cache, checked(time));
        return this;
    }

    private static Duration checked(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("a cache's time to live is " + time.toMillis()
                    + " ms: use a positive duration, or 0 for no expiry");
        }
        return time;
    }

    /** Sets the codec of one cache, such as {@code Codec.json(Book.class)}. All its values must have that type. */
    public <V> GrammeCacheManager setCodec(String cache, Codec<V> values) {
        codecs.put(cache, values);
        return this;
    }

    @Override
    protected Collection<? extends Cache> loadCaches() {
        Collection<Cache> caches = new ArrayList<>();
        lives.keySet().forEach(name -> caches.add(cache(name)));
        return caches;
    }

    @Override
    protected @Nullable Cache getMissingCache(String name) {
        return cache(name);
    }

    @SuppressWarnings("unchecked")
    private GrammeCache cache(String name) {
        Duration time = lives.getOrDefault(name, life);
        WriteOptions options = WriteOptions.defaults();
        return new GrammeCache(
                name,
                codec -> client.bucket(prefix + name, Codec.utf8(), codec),
                (Codec<Object>) codecs.getOrDefault(name, usual),
                time.isZero() ? options : options.withTtl(time));
    }
}
