package io.gramme.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Synchronous, typed access to one bucket. Immutable and thread-safe.
 *
 * <p>Requests block until they complete and throw a {@link GrammeException} if they fail. Codecs, resolvers and update
 * functions run on the calling thread. Any thread may call these methods, including one that runs a callback of an
 * {@link AsyncBucket}.
 *
 * @param <K> the key type; an encoded key must be 1 to 1024 bytes long
 * @param <V> the value type
 */
public final class Bucket<K, V> {
    private final AsyncBucket<K, V> async;

    Bucket(AsyncBucket<K, V> async) {
        this.async = async;
    }

    /** Returns the asynchronous view of this bucket. */
    public AsyncBucket<K, V> async() {
        return async;
    }

    /** Returns a view of this bucket that merges siblings with the given resolver. */
    public Bucket<K, V> withResolver(Resolver<V> resolver) {
        return new Bucket<>(
                async.with(new AsyncBucket.Policy<>(resolver, async.policy().session())));
    }

    /** Returns a view of this bucket whose reads see everything that the session has read or written. */
    public Bucket<K, V> in(Session session) {
        return new Bucket<>(async.with(new AsyncBucket.Policy<>(async.policy().resolver(), session)));
    }

    /**
     * Returns the collection with the given key, without sending a request. It has this bucket's value codec, resolver
     * and session, and is independent of the plain key with the same name.
     *
     * @param sortCodec encodes the sort keys; items are ordered by the encoded bytes, so use {@link Codec#utf8()} for
     *     text and {@link SortKeys} for numbers and times
     */
    public <S> Items<S, V> items(K key, Codec<S> sortCodec) {
        return new Items<>(async.items(key, sortCodec));
    }

    /** Returns the secondary index with the given name, without sending a request. It uses this bucket's resolver. */
    public Index<K, V> index(String name) {
        return new Index<>(async.index(name));
    }

    /** Lists the secondary indexes of this bucket. */
    public List<IndexStatus> indexes() {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).indexes());
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public Optional<Versioned<V>> get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /** Reads the value of a key, resolving any siblings; see {@link AsyncBucket#get(Object, ReadOptions)}. */
    public Optional<Versioned<V>> get(K key, ReadOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).get(key, options));
    }

    /** Calls {@link #getAll(Object, ReadOptions)} with the bucket's default settings. */
    public Siblings<V> getAll(K key) {
        return getAll(key, ReadOptions.defaults());
    }

    /** Reads all siblings of a key; see {@link AsyncBucket#getAll(Object, ReadOptions)}. */
    public Siblings<V> getAll(K key, ReadOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).getAll(key, options));
    }

    /** Calls {@link #put(Object, Object, Context, WriteOptions)} with the bucket's default settings. */
    public WriteResult put(K key, V value, Context context) {
        return put(key, value, context, WriteOptions.defaults());
    }

    /**
     * Writes a value, replacing the versions that the context covers; see {@link AsyncBucket#put(Object, Object,
     * Context, WriteOptions)}.
     */
    public WriteResult put(K key, V value, Context context, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).put(key, value, context, options));
    }

    /** Calls {@link #create(Object, Object, WriteOptions)} with the bucket's default settings. */
    public WriteResult create(K key, V value) {
        return create(key, value, WriteOptions.defaults());
    }

    /** Writes a value only if the key has none; see {@link AsyncBucket#create(Object, Object, WriteOptions)}. */
    public WriteResult create(K key, V value, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).create(key, value, options));
    }

    /** Deletes whatever the key holds; see {@link AsyncBucket#delete(Object)}. */
    public WriteResult delete(K key) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).delete(key));
    }

    /** Calls {@link #delete(Object, Context, WriteOptions)} with the bucket's default settings. */
    public WriteResult delete(K key, Context context) {
        return delete(key, context, WriteOptions.defaults());
    }

    /** Deletes the versions that the context covers; see {@link AsyncBucket#delete(Object, Context, WriteOptions)}. */
    public WriteResult delete(K key, Context context, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).delete(key, context, options));
    }

    /** Calls {@link #update(Object, Supplier, UnaryOperator, WriteOptions)} with the bucket's default settings. */
    public V update(K key, Supplier<V> initial, UnaryOperator<V> change) {
        return update(key, initial, change, WriteOptions.defaults());
    }

    /** Performs a read-modify-write; see {@link AsyncBucket#update(Object, Supplier, UnaryOperator, WriteOptions)}. */
    public V update(K key, Supplier<V> initial, UnaryOperator<V> change, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).update(key, initial, change, options));
    }

    /** Lists one page of keys; see {@link AsyncBucket#keys(KeyQuery)}. */
    public KeyPage<K> keys(KeyQuery query) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).keys(query));
    }

    /**
     * Returns a stream of all plain keys that match the query. Further pages are fetched as the stream is consumed.
     *
     * @throws UnavailableException if a page would omit keys; also thrown while the stream is consumed
     */
    public Stream<K> allKeys(KeyQuery query) {
        return streamPages(query, this::keys);
    }

    /** Lists one page of plain keys and items; see {@link AsyncBucket#keysAndItems}. */
    public KeyPage<ListedKey<K>> keysAndItems(KeyQuery query) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).keysAndItems(query));
    }

    /** Like {@link #allKeys}, but also lists the items of each collection whose key matches. */
    public Stream<ListedKey<K>> allKeysAndItems(KeyQuery query) {
        return streamPages(query, this::keysAndItems);
    }

    static <T> Stream<T> streamPages(KeyQuery query, Function<KeyQuery, KeyPage<T>> fetch) {
        return Stream.iterate(
                        Optional.of(fetch.apply(query)),
                        Optional::isPresent,
                        page -> page.get().next().map(next -> fetch.apply(query.from(next))))
                .flatMap(page -> page.get().keys().stream());
    }

    /** Calls {@link #clear(KeySelection, Consumer)} without progress reports. */
    public Cleared clear(KeySelection selection) {
        return clear(selection, progress -> {});
    }

    /**
     * Deletes the selected plain keys and items; see {@link AsyncBucket#clear(KeySelection, Consumer)}.
     * An interrupt stops it after the current step, with a {@link java.util.concurrent.CancellationException}.
     */
    public Cleared clear(KeySelection selection, Consumer<? super Cleared> onProgress) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).clear(selection, caller.interruptible(onProgress, Cleared::next)));
    }

    /** Calls {@link #count(KeySelection, Consumer)} without progress reports. */
    public Count count(KeySelection selection) {
        return count(selection, progress -> {});
    }

    /**
     * Counts the selected plain keys and items; see {@link AsyncBucket#count(KeySelection, Consumer)}.
     * An interrupt stops it after the current step, with a {@link java.util.concurrent.CancellationException}.
     */
    public Count count(KeySelection selection, Consumer<? super Count> onProgress) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).count(selection, caller.interruptible(onProgress, Count::next)));
    }

    /** Calls a listener with a key's current siblings and after each change; see {@link AsyncBucket#watch}. */
    public Watch watch(K key, Consumer<Siblings<V>> listener) {
        return async.watch(key, listener);
    }

    /** Watches a key and reports failures; see {@link AsyncBucket#watch(Object, Consumer, Consumer)}. */
    public Watch watch(K key, Consumer<Siblings<V>> listener, Consumer<? super RuntimeException> onFailure) {
        return async.watch(key, listener, onFailure);
    }

    /** Calls {@link #changes(From, ChangeOptions)} with the default options. */
    public Changes<K, V> changes(From from) {
        return changes(from, ChangeOptions.defaults());
    }

    /**
     * Opens the bucket's change feed, which the caller must close. Returns once a node has sent the first cursor, so a
     * feed from {@link From#now()} covers every write that begins afterwards. Needs release 0.4.0 and read permission.
     *
     * @throws CursorTooOldException if the feed cannot continue from the cursor
     * @throws GrammeException if a node rejects the feed, or if none has accepted it after all known nodes have been
     *     tried and the request timeout has elapsed
     */
    public Changes<K, V> changes(From from, ChangeOptions options) {
        return Changes.open(async, from, options);
    }

    /** Calls {@link #nearCache(NearCacheOptions)} with the default options. */
    public NearCache<K, V> nearCache() {
        return nearCache(NearCacheOptions.defaults());
    }

    /**
     * Opens a near cache of this bucket, with its codecs and resolver. The caller must close it. This method neither
     * blocks nor fails if the cluster is unreachable; reads go to the cluster until the change feed has started.
     *
     * @throws IllegalStateException if this bucket is {@linkplain #in in a session}
     */
    public NearCache<K, V> nearCache(NearCacheOptions options) {
        return new NearCache<>(AsyncNearCache.open(async, options));
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Waits for a future and unwraps its failure. The request's own deadline bounds the wait. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            Throwable cause = cause(e);
            if (cause instanceof RuntimeException unchecked) {
                unchecked.addSuppressed(new CallerTrace());
                throw unchecked;
            }
            if (cause instanceof Error error) {
                throw error;
            }
            throw e;
        }
    }

    /** Records the caller's stack trace, because the failure may have been created on another thread. */
    private static final class CallerTrace extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CallerTrace() {
            super("waited for here");
        }
    }
}
