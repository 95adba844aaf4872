package io.gramme.spring.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.spring.cache.CacheStore.Encoded;
import java.util.Arrays;
import java.util.Comparator;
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
 * <p>Puts, evictions and clears return once the cluster has applied them, and pass failures to Spring's
 * {@code CacheErrorHandler}. For methods that return a future or a publisher, and on Reactor's non-blocking threads,
 * they run in the background instead, and failures are logged. In both cases, this process applies them in order and
 * its reads see them at once.
 *
 * <p>Of concurrent puts, one wins. A value that can no longer be decoded, for example because its class has changed, is
 * logged and treated as a miss. With {@code sync = true}, a process computes a given value only once at a time, and
 * returns it even if it cannot be stored.
 */
public final class GrammeCache extends AbstractValueAdaptingCache {
    private static final Logger LOG = LoggerFactory.getLogger(GrammeCache.class);
    private static final Encoded ENCODED_NULL = new Encoded(new byte[0], "application/x-gramme-null");

    private static final Comparator<Sibling<byte[]>> BY_LAST_MODIFIED = Comparator.comparing(
                    (Sibling<byte[]> sibling) -> sibling.lastModified())
            .thenComparing(Sibling::value, Arrays::compare);

    private final String name;
    private final CacheStore store;
    private final Codec<Object> codec;
    private final CacheCounts counts = new CacheCounts();
    private final CacheWriter writer;
    private final PendingWrites pending;
    private final ConcurrentMap<LoadKey, Load> loads = new ConcurrentHashMap<>();

    /** Blocking and asynchronous loads are separate, because one may call the other for the same key. */
    private record LoadKey(String key, boolean blocking) {}

    /** A value that one caller is loading while others wait for it. */
    private record Load(LoadKey id, Thread thread, CompletableFuture<@Nullable Object> value) {
        Load(String key, boolean blocking) {
            this(new LoadKey(key, blocking), Thread.currentThread(), new CompletableFuture<>());
        }
    }

    GrammeCache(String name, String bucket, CacheStore store, Codec<Object> codec) {
        super(true);
        this.name = name;
        this.store = store;
        this.codec = codec;
        this.writer = new CacheWriter(name, bucket, store, counts);
        this.pending = new PendingWrites(name, writer);
    }

    @Override
    public String getName() {
        return name;
    }

    /** Returns the underlying bucket, with values in their encoded form. */
    @Override
    public Bucket<String, byte[]> getNativeCache() {
        return store.bucket();
    }

    CacheCounts counts() {
        return counts;
    }

    PendingWrites pendingWrites() {
        return pending;
    }

    @Override
    protected @Nullable Object lookup(Object key) {
        return counts.onLookup(read(CacheKeys.storedKey(key)));
    }

    private @Nullable Object read(String key) {
        PendingWrites.Latest latest = pending.latest(key);
        return decode(key, latest != null ? latest.value() : newest(key, store.read(key)));
    }

    private CompletableFuture<@Nullable ValueWrapper> readAsync(String key) {
        PendingWrites.Latest latest = pending.latest(key);
        return latest != null
                ? completedFuture(toValueWrapper(decode(key, latest.value())))
                : store.readAsync(key).thenApply(siblings -> toValueWrapper(decode(key, newest(key, siblings))));
    }

    private @Nullable Encoded newest(String key, Siblings<byte[]> siblings) {
        writer.discardExcessSiblings(key, siblings);
        return siblings.all().stream()
                .max(BY_LAST_MODIFIED)
                .map(sibling -> new Encoded(sibling.value(), sibling.contentType()))
                .orElse(null);
    }

    private @Nullable Object decode(String key, @Nullable Encoded stored) {
        if (stored == null) {
            return null;
        }
        if (stored.contentType().equals(ENCODED_NULL.contentType())) {
            return NullValue.INSTANCE;
        }
        try {
            return codec.decode(stored.bytes(), stored.contentType());
        } catch (RuntimeException e) {
            LOG.warn(
                    "cannot decode the value of {} in cache {}; treating it as a cache miss: {}",
                    key,
                    name,
                    e.getMessage());
            return null;
        }
    }

    private Encoded encode(@Nullable Object value) {
        return value == null ? ENCODED_NULL : new Encoded(codec.encode(value), codec.contentType());
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        String storedKey = CacheKeys.storedKey(key);
        Object found = counts.onLookup(read(storedKey));
        if (found != null) {
            return (T) fromStoreValue(found);
        }
        Load newLoad = new Load(storedKey, true);
        Load existing = loads.putIfAbsent(newLoad.id, newLoad);
        if (existing != null) {
            return (T) waitFor(key, loader, existing);
        }
        try {
            // Another thread may have loaded it in the meantime.
            Object stored = read(storedKey);
            T value = stored == null ? load(key, loader, newLoad) : (T) fromStoreValue(stored);
            newLoad.value.complete(value);
            return value;
        } catch (RuntimeException | Error failure) {
            newLoad.value.completeExceptionally(failure);
            throw failure;
        } finally {
            loads.remove(newLoad.id, newLoad);
        }
    }

    private <T> @Nullable T load(Object key, Callable<T> loader, Load load) {
        T value;
        try {
            value = loader.call();
        } catch (Exception failure) {
            throw new ValueRetrievalException(key, loader, failure);
        }
        CompletableFuture<?> stored = storeLoaded(load, value);
        await(stored);
        return value;
    }

    private static @Nullable Object waitFor(Object key, Callable<?> loader, Load existing) {
        if (existing.thread == Thread.currentThread()) {
            throw new IllegalStateException("recursive load: the cached value of " + key + " depends on itself");
        }
        try {
            return await(existing.value);
        } catch (ValueRetrievalException e) {
            throw new ValueRetrievalException(key, loader, e.getCause());
        }
    }

    /**
     * Stores a loaded value, unless a put or an eviction has invalidated it. A failure is only logged, because Spring's
     * error handling would call the method again.
     */
    private CompletableFuture<?> storeLoaded(Load load, @Nullable Object value) {
        String key = load.id.key;
        return completedFuture(key)
                .thenCompose(ignored -> {
                    Encoded encoded = encode(value);
                    if (!isCurrent(load)) {
                        return completedFuture(false);
                    }
                    counts.onPut();
                    CompletableFuture<Boolean> written = pending.write(key, encoded);
                    // An eviction between the check and the write would be ordered before the write.
                    return isCurrent(load) ? written : pending.write(key, null);
                })
                .exceptionally(failure -> {
                    LOG.warn(
                            "cannot put a value into the cache {}: {}",
                            name,
                            CacheStore.unwrap(failure).getMessage());
                    return false;
                });
    }

    private boolean isCurrent(Load load) {
        return load.equals(loads.get(load.id));
    }

    /** Prevents the loads in progress from storing their values, and later callers from waiting for them. */
    private void invalidateLoads(String key) {
        loads.remove(new LoadKey(key, true));
        loads.remove(new LoadKey(key, false));
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public CompletableFuture<?> retrieve(Object key) {
        return lookupAsync(CacheKeys.storedKey(key));
    }

    private CompletableFuture<@Nullable ValueWrapper> lookupAsync(String key) {
        return readAsync(key).thenApply(found -> {
            counts.onLookup(found);
            return found;
        });
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        String storedKey = CacheKeys.storedKey(key);
        // Each caller gets its own future, so cancelling one does not affect the others.
        return (CompletableFuture<T>) lookupAsync(storedKey)
                .thenCompose(found -> found != null ? completedFuture(found.get()) : loadOnce(storedKey, loader));
    }

    private <T> CompletableFuture<@Nullable Object> loadOnce(String key, Supplier<CompletableFuture<T>> loader) {
        Load newLoad = new Load(key, false);
        Load existing = loads.putIfAbsent(newLoad.id, newLoad);
        if (existing != null) {
            return existing.value;
        }
        // Another caller may have loaded it in the meantime.
        completedFuture(key)
                .thenCompose(this::readAsync)
                .thenCompose(found -> found != null ? completedFuture(found.get()) : loadAsync(loader, newLoad))
                .whenComplete((value, failure) -> {
                    loads.remove(newLoad.id, newLoad);
                    if (failure == null) {
                        newLoad.value.complete(value);
                    } else {
                        newLoad.value.completeExceptionally(failure);
                    }
                });
        return newLoad.value;
    }

    private <T> CompletableFuture<@Nullable Object> loadAsync(Supplier<CompletableFuture<T>> loader, Load load) {
        return loader.get().thenCompose(value -> storeLoaded(load, value).thenApply(done -> value));
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        String storedKey = CacheKeys.storedKey(key);
        Encoded encoded = null;
        try {
            encoded = encode(value);
        } finally {
            // A value that cannot be encoded still makes the previous one outdated, which is then evicted.
            write(storedKey, encoded);
        }
        counts.onPut();
    }

    /** Returns whether the key is known to have had a value. */
    private boolean write(String key, @Nullable Encoded value) {
        invalidateLoads(key);
        if (Callers.mustNotBlock()) {
            pending.writeInBackground(key, value);
            return false;
        }
        return await(pending.write(key, value));
    }

    /** Always blocks. While nodes are failing, two processes may both find the key absent; one value then wins. */
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        String storedKey = CacheKeys.storedKey(key);
        Encoded encoded = encode(value);
        await(pending.whenFinished(storedKey));
        CacheStore.Result result = await(store.create(storedKey, encoded));
        if (result instanceof CacheStore.TooLarge rejection) {
            throw writer.tooLarge(encoded, rejection);
        }
        ValueWrapper found = result instanceof CacheStore.Contended ? get(key) : null;
        if (found == null) {
            invalidateLoads(storedKey);
            if (result instanceof CacheStore.Contended) {
                // The value has since been removed or can no longer be decoded.
                await(pending.write(storedKey, encoded));
            }
            counts.onPut();
        }
        return found;
    }

    @Override
    public void evict(Object key) {
        evictIfPresent(key);
    }

    @Override
    public boolean evictIfPresent(Object key) {
        return write(CacheKeys.storedKey(key), null);
    }

    /** Deletes all keys but those that this process puts in the meantime. Other processes' puts may survive too. */
    @Override
    public void clear() {
        loads.clear();
        boolean background = Callers.mustNotBlock();
        CompletableFuture<?> cleared = pending.clear(background);
        if (!background) {
            await(cleared);
        }
    }
}
