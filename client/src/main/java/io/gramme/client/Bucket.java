package io.gramme.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Typed access to one bucket, waiting for each answer; every method throws a {@link GrammeException}. Codecs, resolvers and
 * changes run on the calling thread, which may be any, also one that runs what is chained to an {@link AsyncBucket}'s
 * futures. Immutable and thread-safe.
 */
public final class Bucket<K, V> {
    private final AsyncBucket<K, V> async;

    Bucket(AsyncBucket<K, V> async) {
        this.async = async;
    }

    /** The same bucket with futures. */
    public AsyncBucket<K, V> async() {
        return async;
    }

    /** The same bucket, whose siblings become one by this resolver. */
    public Bucket<K, V> withResolver(Resolver<V> resolver) {
        return new Bucket<>(
                async.with(new AsyncBucket.Policy<>(resolver, async.policy().session())));
    }

    /** The same bucket, whose reads do not fall behind the session. */
    public Bucket<K, V> in(Session session) {
        return new Bucket<>(async.with(new AsyncBucket.Policy<>(async.policy().resolver(), session)));
    }

    /** See {@link AsyncBucket#get(Object, ReadOptions)}. */
    public Optional<Versioned<V>> get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /** See {@link AsyncBucket#get(Object, ReadOptions)}. */
    public Optional<Versioned<V>> get(K key, ReadOptions options) {
        CallerThread caller = async.caller();
        return caller.await(async.on(caller).get(key, options));
    }

    /** See {@link AsyncBucket#getAll(Object, ReadOptions)}. */
    public Siblings<V> getAll(K key) {
        return getAll(key, ReadOptions.defaults());
    }

    /** See {@link AsyncBucket#getAll(Object, ReadOptions)}. */
    public Siblings<V> getAll(K key, ReadOptions options) {
        CallerThread caller = async.caller();
        return caller.await(async.on(caller).getAll(key, options));
    }

    /** See {@link AsyncBucket#put(Object, Object, Context, WriteOptions)}. */
    public WriteResult put(K key, V value, Context context) {
        return put(key, value, context, WriteOptions.defaults());
    }

    /** See {@link AsyncBucket#put(Object, Object, Context, WriteOptions)}. */
    public WriteResult put(K key, V value, Context context, WriteOptions options) {
        CallerThread caller = async.caller();
        return caller.await(async.on(caller).put(key, value, context, options));
    }

    /** See {@link AsyncBucket#create(Object, Object, WriteOptions)}. */
    public WriteResult create(K key, V value) {
        return create(key, value, WriteOptions.defaults());
    }

    /** See {@link AsyncBucket#create(Object, Object, WriteOptions)}. */
    public WriteResult create(K key, V value, WriteOptions options) {
        CallerThread caller = async.caller();
        return caller.await(async.on(caller).create(key, value, options));
    }

    /** See {@link AsyncBucket#delete(Object, Context, WriteOptions)}. */
    public WriteResult delete(K key, Context context) {
        return delete(key, context, WriteOptions.defaults());
    }

    /** See {@link AsyncBucket#delete(Object, Context, WriteOptions)}. */
    public WriteResult delete(K key, Context context, WriteOptions options) {
        CallerThread caller = async.caller();
        return caller.await(async.on(caller).delete(key, context, options));
    }

    /** See {@link AsyncBucket#update(Object, Supplier, UnaryOperator, WriteOptions)}. */
    public V update(K key, Supplier<V> initial, UnaryOperator<V> change) {
        return update(key, initial, change, WriteOptions.defaults());
    }

    /** See {@link AsyncBucket#update(Object, Supplier, UnaryOperator, WriteOptions)}. */
    public V update(K key, Supplier<V> initial, UnaryOperator<V> change, WriteOptions options) {
        CallerThread caller = async.caller();
        return caller.await(async.on(caller).update(key, initial, change, options));
    }

    /** See {@link AsyncBucket#keys(KeyQuery)}. */
    public KeyPage<K> keys(KeyQuery query) {
        CallerThread caller = async.caller();
        return caller.await(async.on(caller).keys(query));
    }

    /**
     * Every key that the query asks for, page after page, asked for as they are read.
     *
     * @throws UnavailableException while it is read, when keys are missing from a page
     */
    public Stream<K> allKeys(KeyQuery query) {
        return Stream.iterate(
                        Optional.of(page(query)),
                        Optional::isPresent,
                        page -> page.get().next().map(next -> page(query.from(next))))
                .flatMap(page -> page.get().keys().stream());
    }

    private KeyPage<K> page(KeyQuery query) {
        return keys(query).whole();
    }

    /** See {@link AsyncBucket#watch}. */
    public Watch watch(K key, Consumer<Siblings<V>> listener) {
        return async.watch(key, listener);
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** The result of a future; the request's own deadline ends the wait for it. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException failed) {
            Throwable cause = cause(failed);
            if (cause instanceof RuntimeException known) {
                known.addSuppressed(new CallerTrace());
                throw known;
            }
            if (cause instanceof Error error) {
                throw error;
            }
            throw failed;
        }
    }

    /** Where the caller waited: the failure itself may have been made on another thread. */
    private static final class CallerTrace extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CallerTrace() {
            super("waited for here");
        }
    }
}
