package io.gramme.spring.cache;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.KeyQuery;
import io.gramme.client.PreconditionFailedException;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.client.WriteOptions;
import io.gramme.client.WriteResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.cache.support.NullValue;

/**
 * A Spring cache stored in its own bucket. Thread-safe.
 *
 * <p>If values are put concurrently, the newest wins. A value that can no longer be decoded, for example because its
 * class has changed, is logged and treated as a miss, so it is recomputed. With {@code sync = true}, only one thread
 * per process computes a given value at a time. Failures of the store are passed to Spring's {@code CacheErrorHandler}.
 */
public final class GrammeCache extends AbstractValueAdaptingCache {
    private static final Logger LOG = LoggerFactory.getLogger(GrammeCache.class);
    private static final byte[] NOTHING = new byte[0];
    private static final int TOGETHER = 100;

    private static final Comparator<Sibling<byte[]>> NEWEST = Comparator.comparing(
                    (Sibling<byte[]> sibling) -> sibling.lastModified())
            .thenComparing(Sibling::value, Arrays::compare);

    private final String name;
    private final Codec<Object> codec;
    private final WriteOptions options;
    private final Bucket<String, byte[]> values;
    private final Bucket<String, byte[]> nulls;
    private final ConcurrentMap<String, LoadInProgress> making = new ConcurrentHashMap<>();
    private final CacheCounts counts = new CacheCounts();

    /** A value that one thread is loading while others wait for it. */
    private record LoadInProgress(Thread maker, CompletableFuture<@Nullable Object> value) {}

    /** A pass-through codec with a content type; the cache decodes the bytes itself. */
    private record Typed(String contentType) implements Codec<byte[]> {
        static final Typed NULL = new Typed("application/x-gramme-null");

        @Override
        public byte[] encode(byte[] value) {
            return value;
        }

        @Override
        public byte[] decode(byte[] bytes, String type) {
            return bytes;
        }
    }

    GrammeCache(String name, BucketOpener buckets, Codec<Object> codec, WriteOptions options) {
        super(true);
        this.name = name;
        this.codec = codec;
        this.options = options;
        this.values = buckets.open(new Typed(codec.contentType()));
        this.nulls = buckets.open(Typed.NULL);
    }

    /** Opens the cache's bucket with a codec. */
    interface BucketOpener {
        Bucket<String, byte[]> open(Codec<byte[]> codec);
    }

    @Override
    public String getName() {
        return name;
    }

    /** Returns the underlying bucket, with values in their encoded form. */
    @Override
    public Bucket<String, byte[]> getNativeCache() {
        return values;
    }

    CacheCounts counts() {
        return counts;
    }

    @Override
    protected @Nullable Object lookup(Object key) {
        String text = CacheKeys.text(key);
        return counts.lookedUp(value(text, values.getAll(text)));
    }

    private @Nullable Object value(String key, Siblings<byte[]> found) {
        Optional<Sibling<byte[]>> newest = found.all().stream().max(NEWEST);
        if (newest.isEmpty()) {
            return null;
        }
        Sibling<byte[]> stored = newest.get();
        if (stored.contentType().equals(Typed.NULL.contentType())) {
            return NullValue.INSTANCE;
        }
        try {
            return codec.decode(stored.value(), stored.contentType());
        } catch (RuntimeException unreadable) {
            LOG.warn(
                    "cannot decode the value of {} in cache {}; treating it as a cache miss: {}",
                    key,
                    name,
                    unreadable.getMessage());
            return null;
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        ValueWrapper found = get(key);
        if (found != null) {
            return (T) found.get();
        }
        String text = CacheKeys.text(key);
        LoadInProgress mine = new LoadInProgress(Thread.currentThread(), new CompletableFuture<>());
        LoadInProgress other = making.putIfAbsent(text, mine);
        if (other != null) {
            return (T) waitFor(key, loader, other);
        }
        try {
            // Another thread may have loaded it in the meantime.
            Object stored = value(text, values.getAll(text));
            T value = stored == null ? make(key, loader) : (T) fromStoreValue(stored);
            mine.value.complete(value);
            return value;
        } catch (RuntimeException | Error failure) {
            mine.value.completeExceptionally(failure);
            throw failure;
        } finally {
            making.remove(text, mine);
        }
    }

    private <T> @Nullable T make(Object key, Callable<T> loader) {
        T value;
        try {
            value = loader.call();
        } catch (Exception failure) {
            throw new ValueRetrievalException(key, loader, failure);
        }
        put(key, value);
        return value;
    }

    private static @Nullable Object waitFor(Object key, Callable<?> loader, LoadInProgress other) {
        if (other.maker == Thread.currentThread()) {
            throw new IllegalStateException("recursive load: the cached value of " + key + " depends on itself");
        }
        try {
            return await(other.value);
        } catch (ValueRetrievalException failed) {
            throw new ValueRetrievalException(key, loader, failed.getCause());
        }
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException known ? known : failed;
        }
    }

    @Override
    public CompletableFuture<?> retrieve(Object key) {
        String text = CacheKeys.text(key);
        return values.async().getAll(text).thenApply(found -> toValueWrapper(counts.lookedUp(value(text, found))));
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        return retrieve(key)
                .thenCompose(found -> found instanceof ValueWrapper wrapper
                        ? CompletableFuture.completedFuture((T) wrapper.get())
                        : loader.get().thenCompose(value -> store(key, value).thenApply(done -> value)));
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        await(store(key, value));
    }

    /** Stores a value, replacing all existing siblings. */
    private CompletableFuture<WriteResult> store(Object key, @Nullable Object value) {
        String text = CacheKeys.text(key);
        AsyncBucket<String, byte[]> bucket = bucket(value).async();
        byte[] bytes = bytes(value);
        counts.onPut();
        return bucket.getAll(text).thenCompose(found -> bucket.put(text, bytes, found.context(), options));
    }

    private Bucket<String, byte[]> bucket(@Nullable Object value) {
        return value == null ? nulls : values;
    }

    private byte[] bytes(@Nullable Object value) {
        return value == null ? NOTHING : codec.encode(value);
    }

    /** Not atomic: two processes may both find the key absent, in which case the newer value wins. */
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        try {
            bucket(value).create(CacheKeys.text(key), bytes(value), options);
            counts.onPut();
            return null;
        } catch (PreconditionFailedException there) {
            ValueWrapper found = get(key);
            if (found == null) {
                // The value has since been removed or can no longer be decoded.
                put(key, value);
            }
            return found;
        }
    }

    @Override
    public void evict(Object key) {
        evictIfPresent(key);
    }

    @Override
    public boolean evictIfPresent(Object key) {
        return await(delete(CacheKeys.text(key)));
    }

    private CompletableFuture<Boolean> delete(String key) {
        return values.async().getAll(key).thenCompose(found -> {
            if (found.isEmpty()) {
                return CompletableFuture.completedFuture(false);
            }
            counts.onEviction();
            return values.async().delete(key, found.context()).thenApply(done -> true);
        });
    }

    /** Lists the keys and deletes them in groups. Values that are put concurrently may survive. */
    @Override
    public void clear() {
        Iterator<String> keys =
                values.allKeys(KeyQuery.all().withLimit(TOGETHER)).iterator();
        List<CompletableFuture<Boolean>> deletes = new ArrayList<>();
        while (keys.hasNext()) {
            deletes.add(delete(keys.next()));
            if (deletes.size() == TOGETHER || !keys.hasNext()) {
                deletes.forEach(GrammeCache::await);
                deletes.clear();
            }
        }
    }
}
