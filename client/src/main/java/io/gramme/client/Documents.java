package io.gramme.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Synchronous, typed access to the JSON documents of a bucket with {@code siblings: merge}. The nodes merge concurrent
 * changes field by field, so a read never returns siblings. Immutable and thread-safe.
 *
 * <pre>{@code
 * Documents<String, Post> posts = gramme.documents("posts", Post.class);
 * posts.patch("42", Patch.inc("/views", 1).add("/tags", "java"));
 * Post post = posts.get("42").orElseThrow().value();
 * }</pre>
 *
 * <p>The client retries a patch so that it counts once, for at most 50 seconds whatever the request timeout. If a patch
 * still fails with an {@linkplain GrammeException#outcome() outcome} other than {@link Outcome#NONE}, it was applied
 * once or not at all, and calling the method again may apply it twice. To be able to repeat a call, give it a
 * {@linkplain WriteOptions#withRequestId request id} and repeat it within 60 seconds of the first.
 *
 * <p>Documents are ordinary keys: list, watch, follow, count and clear them through a {@link Bucket} with the same
 * name. Requests block and fail like those of a bucket. Needs release 0.4.0 on all nodes.
 *
 * @param <K> the key type, or the sort key type for items
 * @param <V> the type of a document
 */
public final class Documents<K, V> {
    private final AsyncDocuments<K, V> async;

    Documents(AsyncDocuments<K, V> async) {
        this.async = async;
    }

    /** Returns the asynchronous view of these documents. */
    public AsyncDocuments<K, V> async() {
        return async;
    }

    /** Returns a view whose reads see everything that the session has read or written. */
    public Documents<K, V> in(Session session) {
        return new Documents<>(async.in(session));
    }

    /**
     * Returns the documents that are the items of one collection, by their sort keys. To read them as a range, use
     * {@link Bucket#items}.
     *
     * @throws IllegalStateException if these documents are already items
     */
    public <S> Documents<S, V> items(K key, Codec<S> sortCodec) {
        return new Documents<>(async.items(key, sortCodec));
    }

    /**
     * Returns the bucket's secondary index with the given name, without sending a request.
     *
     * @throws IllegalStateException if these documents are the items of one collection
     */
    public Index<K, V> index(String name) {
        return new Index<>(async.index(name));
    }

    /** Lists the secondary indexes of the bucket. */
    public List<IndexStatus> indexes() {
        return new Bucket<>(async.bucket()).indexes();
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public Optional<Versioned<V>> get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /** Reads a document and its causal context; empty if there is none. */
    public Optional<Versioned<V>> get(K key, ReadOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).get(key, options));
    }

    /** Calls {@link #patch(Object, Patch, WriteOptions)} with the bucket's default settings. */
    public WriteResult patch(K key, Patch patch) {
        return patch(key, patch, WriteOptions.defaults());
    }

    /**
     * Applies a patch atomically, and creates the document if there is none. The patch removes or replaces what a read
     * would show at that moment. A TTL applies only if the patch creates the document, or with {@link
     * WriteOptions#renewingTtl()}. {@link WriteOptions#ifMatch} and {@link WriteOptions#ifExists()} add a condition.
     *
     * @throws WrongTypeException if an operation does not fit its field, or the bucket lacks {@code siblings: merge}
     * @throws CounterOverflowException if a counter would leave its range
     * @throws DocumentTooLargeException if the document would grow beyond its limits
     */
    public WriteResult patch(K key, Patch patch, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).patch(key, patch, options));
    }

    /**
     * Applies a patch that removes or replaces only what an earlier read showed.
     *
     * @param context the causal context of that read
     * @throws ConflictException if the patch would remove or replace a counter that has changed since
     */
    public WriteResult patch(K key, Patch patch, Context context, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).patch(key, patch, context, options));
    }

    /** Calls {@link #patchAndGet(Object, Patch, WriteOptions)} with the bucket's default settings. */
    public Optional<Versioned<V>> patchAndGet(K key, Patch patch) {
        return patchAndGet(key, patch, WriteOptions.defaults());
    }

    /**
     * Applies a patch and returns the coordinator's copy of the document, which may include concurrent patches. If the
     * codec cannot decode that copy, this method throws its exception although the patch was applied. Needs read and
     * write permission.
     *
     * @return empty if no document is left
     */
    public Optional<Versioned<V>> patchAndGet(K key, Patch patch, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).patchAndGet(key, patch, options));
    }

    /** Calls {@link #create(Object, Object, WriteOptions)} with the bucket's default settings. */
    public WriteResult create(K key, V document) {
        return create(key, document, WriteOptions.defaults());
    }

    /**
     * Writes a document only if there is none. In the cases that {@link AsyncBucket#create(Object, Object,
     * WriteOptions)} lists, several concurrent creates succeed, and their fields are merged.
     *
     * @throws PreconditionFailedException if the document exists
     */
    public WriteResult create(K key, V document, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).create(key, document, options));
    }

    /** Calls {@link #update(Object, Supplier, UnaryOperator, WriteOptions)} with the bucket's default settings. */
    public V update(K key, Supplier<V> initial, UnaryOperator<V> change) {
        return update(key, initial, change, WriteOptions.defaults());
    }

    /**
     * Reads a document, applies a function and writes the fields that it has changed. An array is one field. Below
     * feature level 5, a field that becomes {@code null} is removed. A TTL applies as for a patch.
     *
     * <p>If the document has changed meanwhile, the update starts again, up to 100 tries in total. In the cases that
     * {@link AsyncBucket#create(Object, Object, WriteOptions)} lists, concurrent updates succeed and are merged field by
     * field, so count with {@link Patch#inc}. After a write with an unknown outcome the update fails: the change was
     * applied once or not at all.
     *
     * @param initial supplies the value to change if there is no document
     * @param change computes the new value; may be called more than once and must not return {@code null}
     * @param options the options of the writes, without a request id or a condition
     * @return the result of {@code change}
     * @throws PreconditionFailedException if other writes came between every read and its write
     */
    public V update(K key, Supplier<V> initial, UnaryOperator<V> change, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).update(key, initial, change, options));
    }

    /** Calls {@link #updateIfExists(Object, UnaryOperator, WriteOptions)} with the bucket's default settings. */
    public Optional<V> updateIfExists(K key, UnaryOperator<V> change) {
        return updateIfExists(key, change, WriteOptions.defaults());
    }

    /**
     * Like {@link #update(Object, Supplier, UnaryOperator, WriteOptions)}, but never creates the document.
     *
     * @return empty if there is no document
     */
    public Optional<V> updateIfExists(K key, UnaryOperator<V> change, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).updateIfExists(key, change, options));
    }

    /**
     * Calls {@link #put(Object, Object, Context, WriteOptions)} without a context and with the bucket's default
     * settings.
     */
    public WriteResult put(K key, V document) {
        return put(key, document, Context.none(), WriteOptions.defaults());
    }

    /**
     * Replaces a whole document and its expiry, including fields that the class lacks. Concurrent changes survive.
     *
     * @param context the causal context of an earlier read, to replace only what it showed, or {@link Context#none()}
     *     to replace what a read would show now
     * @throws ConflictException if a counter has changed since the read of the context
     */
    public WriteResult put(K key, V document, Context context, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).put(key, document, context, options));
    }

    /**
     * Calls {@link #delete(Object, Context, WriteOptions)} without a context and with the bucket's default settings.
     */
    public WriteResult delete(K key) {
        return delete(key, Context.none(), WriteOptions.defaults());
    }

    /**
     * Deletes a document. Concurrent changes survive.
     *
     * @param context the causal context of an earlier read, to delete only what it showed, or {@link Context#none()} to
     *     delete what a read would show now
     * @throws ConflictException if a counter has changed since the read of the context
     */
    public WriteResult delete(K key, Context context, WriteOptions options) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).delete(key, context, options));
    }
}
