package io.gramme.client;

/**
 * Synchronous access to counters in a bucket with {@code siblings: merge}. Concurrent increments all count, also on
 * both sides of a network partition. Immutable and thread-safe.
 *
 * <pre>{@code
 * long views = gramme.counters("hits").add("home", 1);
 * }</pre>
 *
 * <p>A counter is a document that consists of one integer. {@link Documents} describes retries and failures.
 *
 * @param <K> the key type, or the sort key type for items
 */
public final class Counters<K> {
    private final AsyncCounters<K> async;

    Counters(AsyncCounters<K> async) {
        this.async = async;
    }

    /** Returns the asynchronous view of these counters. */
    public AsyncCounters<K> async() {
        return async;
    }

    /** Returns a view whose reads see everything that the session has read or written. */
    public Counters<K> in(Session session) {
        return new Counters<>(async.in(session));
    }

    /**
     * Returns the counters that are the items of one collection, by their sort keys. To read them as a range, use
     * {@link Bucket#items}.
     *
     * @throws IllegalStateException if these counters are already items
     */
    public <S> Counters<S> items(K key, Codec<S> sortCodec) {
        return new Counters<>(async.items(key, sortCodec));
    }

    /** Calls {@link #add(Object, long, WriteOptions)} with the bucket's default settings. */
    public long add(K key, long amount) {
        return add(key, amount, WriteOptions.defaults());
    }

    /**
     * Adds an amount, which may be negative. A missing counter starts at 0, and a TTL applies only then. Needs read and
     * write permission; {@link Batch#add(Counters, Object, long)} needs only the latter.
     *
     * @return the count on the coordinator after the increment. It may include or lack concurrent increments, so two
     *     callers can get the same count; use {@link StrongBucket#add} for unique numbers.
     * @throws WrongTypeException if the key holds something else, or the bucket lacks {@code siblings: merge}
     * @throws CounterOverflowException if the count would leave its range
     */
    public long add(K key, long amount, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).add(key, amount, options));
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public long get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /**
     * Reads a counter; a missing one is 0.
     *
     * @throws WrongTypeException if the key holds something else
     */
    public long get(K key, ReadOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).get(key, options));
    }

    /** Deletes a counter, which then reads as 0. Concurrent increments survive. */
    public WriteResult delete(K key) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).delete(key));
    }
}
