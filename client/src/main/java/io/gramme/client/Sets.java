package io.gramme.client;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;

/**
 * Synchronous access to sets in a bucket with {@code siblings: merge}. A removed element stays removed, and an add wins
 * over a concurrent remove. Immutable and thread-safe.
 *
 * <pre>{@code
 * gramme.sets("tags").add("post-42", "java");
 * }</pre>
 *
 * <p>A set is a document that consists of one array, with up to 4,096 elements; use a {@linkplain Items collection} for
 * more. Elements must not be {@code null}. {@link Documents} describes retries and failures.
 *
 * @param <K> the key type, or the sort key type for items
 * @param <E> the element type
 */
public final class Sets<K, E> {
    private final AsyncSets<K, E> async;

    Sets(AsyncSets<K, E> async) {
        this.async = async;
    }

    /** Returns the asynchronous view of these sets. */
    public AsyncSets<K, E> async() {
        return async;
    }

    /** Returns a view whose reads see everything that the session has read or written. */
    public Sets<K, E> in(Session session) {
        return new Sets<>(async.in(session));
    }

    /**
     * Returns the sets that are the items of one collection, by their sort keys. To read them as a range, use
     * {@link Bucket#items}.
     *
     * @throws IllegalStateException if these sets are already items
     */
    public <S> Sets<S, E> items(K key, Codec<S> sortCodec) {
        return new Sets<>(async.items(key, sortCodec));
    }

    /** Calls {@link #addAll(Object, Collection, WriteOptions)} for one element, with the bucket's default settings. */
    public WriteResult add(K key, E element) {
        return addAll(key, Collections.singleton(element));
    }

    /** Calls {@link #addAll(Object, Collection, WriteOptions)} with the bucket's default settings. */
    public WriteResult addAll(K key, Collection<? extends E> elements) {
        return addAll(key, elements, WriteOptions.defaults());
    }

    /**
     * Adds up to 1,000 elements atomically. A missing set is created, and a TTL applies only then.
     *
     * @throws WrongTypeException if the key holds something else, or the bucket lacks {@code siblings: merge}
     * @throws DocumentTooLargeException if the set would grow beyond its limits
     */
    public WriteResult addAll(K key, Collection<? extends E> elements, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).addAll(key, elements, options));
    }

    /**
     * Calls {@link #removeAll(Object, Collection, WriteOptions)} for one element, with the bucket's default settings.
     */
    public WriteResult remove(K key, E element) {
        return removeAll(key, Collections.singleton(element));
    }

    /** Calls {@link #removeAll(Object, Collection, WriteOptions)} with the bucket's default settings. */
    public WriteResult removeAll(K key, Collection<? extends E> elements) {
        return removeAll(key, elements, WriteOptions.defaults());
    }

    /**
     * Removes up to 1,000 elements atomically. Elements that are not in the set are ignored.
     *
     * @throws WrongTypeException if the key holds something else, or the bucket lacks {@code siblings: merge}
     */
    public WriteResult removeAll(K key, Collection<? extends E> elements, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).removeAll(key, elements, options));
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public Set<E> get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /**
     * Reads a set, which is unmodifiable; a missing one is empty.
     *
     * @throws WrongTypeException if the key holds something else
     */
    public Set<E> get(K key, ReadOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).get(key, options));
    }

    /** Deletes a set. Elements that are added concurrently survive. */
    public WriteResult delete(K key) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).delete(key));
    }
}
