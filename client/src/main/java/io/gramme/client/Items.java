package io.gramme.client;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Synchronous, typed access to one collection: the items that share a bucket and a key, ordered by their sort keys.
 * Immutable and thread-safe.
 *
 * <pre>{@code
 * Items<String, Message> room = chat.items("room7", Codec.utf8());
 * room.put("2026-03-01T10:00", message, Context.none());
 * List<Message> latest = room.range(Range.prefix("2026-03").reversed().withLimit(50)).values();
 * }</pre>
 *
 * <p>An item behaves like a plain key, with its own versions, siblings, context and TTL. All items of a collection are
 * stored on one replica set. Requests block and fail like those of a {@link Bucket}.
 *
 * @param <S> the sort key type; an encoded sort key has at least 1 byte, and at most 1024 together with the key
 * @param <V> the value type
 */
public final class Items<S, V> {
    private final AsyncItems<S, V> async;
    private final Bucket<S, V> itemBucket;

    Items(AsyncItems<S, V> async) {
        this.async = async;
        this.itemBucket = new Bucket<>(async.itemBucket());
    }

    /** Returns the asynchronous view of this collection. */
    public AsyncItems<S, V> async() {
        return async;
    }

    /** Returns a view of this collection that merges siblings with the given resolver. */
    public Items<S, V> withResolver(Resolver<V> resolver) {
        return new Items<>(async.with(itemBucket.withResolver(resolver).async()));
    }

    /**
     * Returns a view of this collection whose reads of single items see everything that the session has read or
     * written. Range queries are not part of a session.
     */
    public Items<S, V> in(Session session) {
        return new Items<>(async.with(itemBucket.in(session).async()));
    }

    Bucket<S, V> itemBucket() {
        return itemBucket;
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public Optional<Versioned<V>> get(S sort) {
        return itemBucket.get(sort);
    }

    /** Reads the value of an item, resolving any siblings; see {@link AsyncBucket#get(Object, ReadOptions)}. */
    public Optional<Versioned<V>> get(S sort, ReadOptions options) {
        return itemBucket.get(sort, options);
    }

    /** Calls {@link #getAll(Object, ReadOptions)} with the bucket's default settings. */
    public Siblings<V> getAll(S sort) {
        return itemBucket.getAll(sort);
    }

    /** Reads all siblings of an item; see {@link AsyncBucket#getAll(Object, ReadOptions)}. */
    public Siblings<V> getAll(S sort, ReadOptions options) {
        return itemBucket.getAll(sort, options);
    }

    /** Calls {@link #put(Object, Object, Context, WriteOptions)} with the bucket's default settings. */
    public WriteResult put(S sort, V value, Context context) {
        return itemBucket.put(sort, value, context);
    }

    /**
     * Writes an item, replacing the versions that the context covers; see {@link AsyncBucket#put(Object, Object,
     * Context, WriteOptions)}.
     */
    public WriteResult put(S sort, V value, Context context, WriteOptions options) {
        return itemBucket.put(sort, value, context, options);
    }

    /** Calls {@link #create(Object, Object, WriteOptions)} with the bucket's default settings. */
    public WriteResult create(S sort, V value) {
        return itemBucket.create(sort, value);
    }

    /** Writes an item only if it has no value; see {@link AsyncBucket#create(Object, Object, WriteOptions)}. */
    public WriteResult create(S sort, V value, WriteOptions options) {
        return itemBucket.create(sort, value, options);
    }

    /** Deletes whatever the item holds; see {@link AsyncBucket#delete(Object)}. */
    public WriteResult delete(S sort) {
        return itemBucket.delete(sort);
    }

    /** Calls {@link #delete(Object, Context, WriteOptions)} with the bucket's default settings. */
    public WriteResult delete(S sort, Context context) {
        return itemBucket.delete(sort, context);
    }

    /**
     * Deletes the versions of an item that the context covers; see {@link AsyncBucket#delete(Object, Context,
     * WriteOptions)}.
     */
    public WriteResult delete(S sort, Context context, WriteOptions options) {
        return itemBucket.delete(sort, context, options);
    }

    /** Calls {@link #update(Object, Supplier, UnaryOperator, WriteOptions)} with the bucket's default settings. */
    public V update(S sort, Supplier<V> initial, UnaryOperator<V> change) {
        return itemBucket.update(sort, initial, change);
    }

    /**
     * Performs a read-modify-write of an item; see {@link AsyncBucket#update(Object, Supplier, UnaryOperator,
     * WriteOptions)}.
     */
    public V update(S sort, Supplier<V> initial, UnaryOperator<V> change, WriteOptions options) {
        return itemBucket.update(sort, initial, change, options);
    }

    /** Calls a listener with one item's current siblings and after each change; see {@link AsyncBucket#watch}. */
    public Watch watch(S sort, Consumer<Siblings<V>> listener) {
        return itemBucket.watch(sort, listener);
    }

    /** Watches one item and reports failures; see {@link AsyncBucket#watch(Object, Consumer, Consumer)}. */
    public Watch watch(S sort, Consumer<Siblings<V>> listener, Consumer<? super RuntimeException> onFailure) {
        return itemBucket.watch(sort, listener, onFailure);
    }

    /** Reads one page of a range; see {@link AsyncItems#range(Range)}. */
    public ItemPage<S, V> range(Range range) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).range(range));
    }

    /**
     * Returns all items of a range. Pages are requested as the stream is consumed, so that is when it throws a
     * {@link GrammeException}. The range's limit is the size of a page; use {@link Stream#limit} to limit the total.
     */
    public Stream<Item<S, V>> stream(Range range) {
        return PageDecoder.stream(
                AsyncItems.requireRange(range), range::withCursor, this::range, ItemPage::items, ItemPage::next);
    }

    /** Reads one page of the sort keys in a range; see {@link AsyncItems#sortKeys(Range)}. */
    public KeyPage<S> sortKeys(Range range) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).sortKeys(range));
    }

    /** Like {@link #stream}, but returns only the sort keys and does not transfer the values. */
    public Stream<S> allSortKeys(Range range) {
        return PageDecoder.stream(
                AsyncItems.requireRange(range), range::withCursor, this::sortKeys, KeyPage::keys, KeyPage::next);
    }

    /** Calls {@link #clear(Range, Consumer)} without progress reports. */
    public Cleared clear(Range range) {
        return clear(range, progress -> {});
    }

    /**
     * Deletes the items in a range; see {@link AsyncItems#clear(Range, Consumer)}.
     * An interrupt stops it after the current step, with a {@link java.util.concurrent.CancellationException}.
     */
    public Cleared clear(Range range, Consumer<? super Cleared> onProgress) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).clear(range, caller.interruptible(onProgress, Cleared::next)));
    }

    /** Calls {@link #count(Range, Consumer)} without progress reports. */
    public Count count(Range range) {
        return count(range, progress -> {});
    }

    /**
     * Counts the items in a range; see {@link AsyncItems#count(Range, Consumer)}.
     * An interrupt stops it after the current step, with a {@link java.util.concurrent.CancellationException}.
     */
    public Count count(Range range, Consumer<? super Count> onProgress) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).count(range, caller.interruptible(onProgress, Count::next)));
    }
}
