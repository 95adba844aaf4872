package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.NearCacheCore.Action;
import io.gramme.client.NearCacheCore.Miss;
import io.gramme.client.transport.Wire;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Asynchronous access to a {@link NearCache}. A hit is decoded on the calling thread and returns a completed future.
 * Other reads complete on the callback executor, as for an {@link AsyncBucket}. Thread-safe.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class AsyncNearCache<K, V> implements AutoCloseable {
    private final AsyncBucket<K, V> bucket;
    private final CallExecutor background;
    private final Wire wire;
    private final boolean sharesValues;
    private final NearCacheCore<CachedState<V>> core;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    private AsyncNearCache(AsyncBucket<K, V> bucket, NearCacheOptions options) {
        this.bucket = bucket;
        this.background =
                bucket.callExecutor().on(bucket.callExecutor().nearCaches().background());
        this.wire = background.requests().wire();
        this.sharesValues = options.sharedValues();
        this.core = new NearCacheCore<>(options, wire.nanos());
    }

    /** Opens a cache and starts its feed, without blocking. */
    static <K, V> AsyncNearCache<K, V> open(AsyncBucket<K, V> bucket, NearCacheOptions options) {
        requireNonNull(options, AsyncBucket.NULL_OPTIONS);
        if (bucket.policy().session() != null) {
            throw new IllegalStateException("a near cache cannot give the guarantees of a session: open it on the "
                    + "bucket without in(session); it still sees all writes of this client");
        }
        // Rejects an invalid bucket name now, instead of in the background.
        Key.of(bucket.name(), new byte[1]);
        AsyncNearCache<K, V> cache = new AsyncNearCache<>(bucket, options);
        cache.start(options);
        return cache;
    }

    private void start(NearCacheOptions options) {
        byte[] name = bucket.name();
        RequestDispatcher requests = background.requests();
        String bucketName = new String(name, StandardCharsets.UTF_8);
        Supplier<NearCacheStats> stats = this::stats;
        Runnable unregister = background.nearCaches().add(name, core);
        NearCacheFeed feed = new NearCacheFeed(bucket.on(background.userExecutor()), options.heartbeat(), core);
        requests.listener().onNearCacheOpened(bucketName, stats);
        // The feed of one region does not report when a change becomes visible in another.
        Runnable removeRegionListener = requests.regions().addChangeListener((from, to) -> feed.start());
        feed.start();
        Runnable removeCloseHook = requests.onClose(this::close);
        closed.thenRun(() -> {
            feed.close();
            unregister.run();
            removeRegionListener.run();
            removeCloseHook.run();
            requests.listener().onNearCacheClosed(bucketName, stats);
        });
    }

    AsyncBucket<K, V> bucket() {
        return bucket;
    }

    /** See {@link NearCache#get}. */
    public CompletableFuture<Optional<Versioned<V>>> get(K key) {
        return read(key, state -> bucket.resolve(decode(state)));
    }

    /** See {@link NearCache#getAll}. */
    public CompletableFuture<Siblings<V>> getAll(K key) {
        return read(key, this::decode);
    }

    private <T> CompletableFuture<T> read(K key, Function<CachedState<V>, T> decoder) {
        Key fullKey = bucket.fullKey(key);
        CachedState<V> state = core.lookUp(fullKey, wire.nanos());
        // Each reader has its own future, so that cancelling it does not affect the other readers of a load.
        return (state == null
                        ? bucket.callExecutor().onUserExecutor(fetch(fullKey))
                        : CompletableFuture.completedFuture(state))
                .thenApply(decoder);
    }

    /** Reads a key on the calling thread. */
    Siblings<V> await(K key) {
        Key fullKey = bucket.fullKey(key);
        CachedState<V> state = core.lookUp(fullKey, wire.nanos());
        if (state == null) {
            CallerThread caller = bucket.newCallerThread();
            state = caller.await(bucket.callExecutor().on(caller).onUserExecutor(fetch(fullKey)));
        }
        return decode(state);
    }

    private Siblings<V> decode(CachedState<V> state) {
        return sharesValues ? state.decodeShared(bucket.values()) : state.decode(bucket.values());
    }

    private CompletableFuture<CachedState<V>> fetch(Key key) {
        if (closed.isDone()) {
            return CompletableFuture.failedFuture(
                    new CompletionException(new IllegalStateException("the near cache or its client is closed")));
        }
        // The key's codec may have returned an array of the application.
        Miss<CachedState<V>> miss = core.onMiss(Key.of(key.bucket(), key.name().clone()), wire.nanos());
        if (miss.action() != Action.JOIN) {
            send(miss).whenComplete((state, failure) -> {
                if (miss.action() == Action.LOAD) {
                    core.onNotLoaded(miss);
                }
                if (failure == null) {
                    miss.result().complete(state);
                } else {
                    miss.result().completeExceptionally(failure);
                }
            });
        }
        return miss.result();
    }

    /** Sends a read, and stores its result if it is known to come from a majority of the owners. */
    private CompletableFuture<CachedState<V>> send(Miss<CachedState<V>> miss) {
        Key key = miss.key();
        RingView ring =
                miss.action() == Action.LOAD ? background.requests().nodes().ring() : null;
        ReadOptions options = ring == null
                ? ReadOptions.defaults()
                : ReadOptions.defaults().withPr(ring.owners(key).size() / 2 + 1).withConsistent();
        Call call = bucket.call(key)
                .header("Accept", "*/*")
                .context("Gramme-Read-After", miss.readAfter())
                .options(options)
                .get();
        long startMillis = wire.wallMillis();
        return background.send("get", key.bucket(), call, response -> {
            CachedState<V> state = new CachedState<>(ValueDecoder.siblings(response, Codec.bytes()));
            // In another ring, the key may have more owners.
            if (ring != null && ring.epoch().equals(response.raw().header("gramme-ring-epoch"))) {
                long lifetimeNanos = state.lifetimeNanos(ReplacedVersions.parseTtl(response.raw()), startMillis);
                core.onLoaded(miss, state, state.bytes(), lifetimeNanos);
            }
            return state;
        });
    }

    /** See {@link NearCache#stats}. */
    public NearCacheStats stats() {
        return core.stats(wire.nanos());
    }

    /** See {@link NearCache#close}. */
    @Override
    public void close() {
        closed.complete(true);
    }
}
