package io.gramme.client;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Synchronous, typed access to the strong keys of one bucket, with the guarantees of {@link AsyncStrongBucket}.
 * Immutable and thread-safe.
 *
 * <p>Requests block until they complete and throw a {@link GrammeException} if they fail. Codecs and update functions
 * run on the calling thread.
 *
 * <pre>{@code
 * StrongBucket<String, Long> visits = gramme.strongBucket("visits", Codec.utf8(), Codec.decimal());
 * long total = visits.add("home", 1);
 * }</pre>
 *
 * @param <K> the key type; an encoded key must be 1 to 1024 bytes long
 * @param <V> the value type
 */
public final class StrongBucket<K, V> {
    private final AsyncStrongBucket<K, V> async;

    StrongBucket(AsyncStrongBucket<K, V> async) {
        this.async = async;
    }

    /** Returns the asynchronous view of this bucket. */
    public AsyncStrongBucket<K, V> async() {
        return async;
    }

    /** Reads the current value of a key; see {@link AsyncStrongBucket#get(Object)}. */
    public Optional<StrongValue<V>> get(K key) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).get(key));
    }

    /** Reads a key and ends the writes in flight at its proposers; see {@link AsyncStrongBucket#settle(Object)}. */
    public Optional<StrongValue<V>> settle(K key) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).settle(key));
    }

    /** Calls {@link #put(Object, Object, StrongOptions)} with the default options. */
    public StrongValue<V> put(K key, V value) {
        return put(key, value, StrongOptions.defaults());
    }

    /** Writes a value; see {@link AsyncStrongBucket#put(Object, Object, StrongOptions)}. */
    public StrongValue<V> put(K key, V value, StrongOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).put(key, value, options));
    }

    /** Calls {@link #create(Object, Object, StrongOptions)} with the default options. */
    public StrongValue<V> create(K key, V value) {
        return create(key, value, StrongOptions.defaults());
    }

    /** Writes a value only if the key has none; see {@link AsyncStrongBucket#create(Object, Object, StrongOptions)}. */
    public StrongValue<V> create(K key, V value, StrongOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).create(key, value, options));
    }

    /** Calls {@link #compareAndSet(Object, StrongValue, Object, StrongOptions)} with the default options. */
    public StrongValue<V> compareAndSet(K key, StrongValue<V> read, V value) {
        return compareAndSet(key, read, value, StrongOptions.defaults());
    }

    /**
     * Replaces exactly the version that was read; see {@link AsyncStrongBucket#compareAndSet(Object, StrongValue,
     * Object, StrongOptions)}.
     */
    public StrongValue<V> compareAndSet(K key, StrongValue<V> read, V value, StrongOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).compareAndSet(key, read, value, options));
    }

    /** Calls {@link #delete(Object, StrongOptions)} with the default options. */
    public void delete(K key) {
        delete(key, StrongOptions.defaults());
    }

    /** Deletes a key; see {@link AsyncStrongBucket#delete(Object, StrongOptions)}. */
    public void delete(K key, StrongOptions options) {
        CallerThread caller = async.newCallerThread();
        caller.await(async.on(caller).delete(key, options));
    }

    /** Calls {@link #add(Object, long, StrongOptions)} with the default options. */
    public long add(K key, long amount) {
        return add(key, amount, StrongOptions.defaults());
    }

    /**
     * Atomically adds to a number and returns the sum; see {@link AsyncStrongBucket#add(Object, long, StrongOptions)}.
     */
    public long add(K key, long amount, StrongOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).add(key, amount, options));
    }

    /** Calls {@link #update(Object, Supplier, UnaryOperator, StrongOptions)} with the default options. */
    public V update(K key, Supplier<V> initial, UnaryOperator<V> change) {
        return update(key, initial, change, StrongOptions.defaults());
    }

    /**
     * Performs an atomic read-modify-write; see {@link AsyncStrongBucket#update(Object, Supplier, UnaryOperator,
     * StrongOptions)}.
     */
    public V update(K key, Supplier<V> initial, UnaryOperator<V> change, StrongOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).update(key, initial, change, options));
    }

    /** Lists one page of strong keys; see {@link AsyncStrongBucket#keys(KeyQuery)}. */
    public KeyPage<K> keys(KeyQuery query) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).keys(query));
    }

    /** Returns a stream of all strong keys that match the query; see {@link Bucket#allKeys}. */
    public Stream<K> allKeys(KeyQuery query) {
        return Bucket.streamPages(query, this::keys);
    }

    /** Calls a listener with a key's current value and after each change; see {@link AsyncStrongBucket#watch}. */
    public Watch watch(K key, Consumer<Optional<StrongValue<V>>> listener) {
        return async.watch(key, listener);
    }

    /** Watches a key and reports failures; see {@link AsyncStrongBucket#watch(Object, Consumer, Consumer)}. */
    public Watch watch(
            K key, Consumer<Optional<StrongValue<V>>> listener, Consumer<? super RuntimeException> onFailure) {
        return async.watch(key, listener, onFailure);
    }
}
