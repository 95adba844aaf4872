package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.ring.Key;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Asynchronous, typed access to one collection; see {@link Items}. Futures complete and application code runs as for an
 * {@link AsyncBucket}. Immutable and thread-safe.
 *
 * @param <S> the sort key type
 * @param <V> the value type
 */
public final class AsyncItems<S, V> {
    private final AsyncBucket<S, V> itemBucket;
    private final Key collection;
    private final Codec<S> sortCodec;

    /** @param itemBucket performs the requests on single items */
    AsyncItems(AsyncBucket<S, V> itemBucket, Key collection, Codec<S> sortCodec) {
        this.itemBucket = itemBucket;
        this.collection = collection;
        this.sortCodec = sortCodec;
    }

    AsyncItems<S, V> with(AsyncBucket<S, V> other) {
        return new AsyncItems<>(other, collection, sortCodec);
    }

    AsyncItems<S, V> on(Executor executor) {
        return with(itemBucket.on(executor));
    }

    CallerThread newCallerThread() {
        return itemBucket.newCallerThread();
    }

    AsyncBucket<S, V> itemBucket() {
        return itemBucket;
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public CompletableFuture<Optional<Versioned<V>>> get(S sort) {
        return itemBucket.get(sort);
    }

    /** Reads the value of an item, resolving any siblings; see {@link AsyncBucket#get(Object, ReadOptions)}. */
    public CompletableFuture<Optional<Versioned<V>>> get(S sort, ReadOptions options) {
        return itemBucket.get(sort, options);
    }

    /** Calls {@link #getAll(Object, ReadOptions)} with the bucket's default settings. */
    public CompletableFuture<Siblings<V>> getAll(S sort) {
        return itemBucket.getAll(sort);
    }

    /** Reads all siblings of an item; see {@link AsyncBucket#getAll(Object, ReadOptions)}. */
    public CompletableFuture<Siblings<V>> getAll(S sort, ReadOptions options) {
        return itemBucket.getAll(sort, options);
    }

    /** Calls {@link #put(Object, Object, Context, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> put(S sort, V value, Context context) {
        return itemBucket.put(sort, value, context);
    }

    /**
     * Writes an item, replacing the versions that the context covers; see {@link AsyncBucket#put(Object, Object,
     * Context, WriteOptions)}.
     */
    public CompletableFuture<WriteResult> put(S sort, V value, Context context, WriteOptions options) {
        return itemBucket.put(sort, value, context, options);
    }

    /** Calls {@link #create(Object, Object, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> create(S sort, V value) {
        return itemBucket.create(sort, value);
    }

    /** Writes an item only if it has no value; see {@link AsyncBucket#create(Object, Object, WriteOptions)}. */
    public CompletableFuture<WriteResult> create(S sort, V value, WriteOptions options) {
        return itemBucket.create(sort, value, options);
    }

    /** Deletes whatever the item holds; see {@link AsyncBucket#delete(Object)}. */
    public CompletableFuture<WriteResult> delete(S sort) {
        return itemBucket.delete(sort);
    }

    /** Calls {@link #delete(Object, Context, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> delete(S sort, Context context) {
        return itemBucket.delete(sort, context);
    }

    /**
     * Deletes the versions of an item that the context covers; see {@link AsyncBucket#delete(Object, Context,
     * WriteOptions)}.
     */
    public CompletableFuture<WriteResult> delete(S sort, Context context, WriteOptions options) {
        return itemBucket.delete(sort, context, options);
    }

    /** Calls {@link #update(Object, Supplier, UnaryOperator, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<V> update(S sort, Supplier<V> initial, UnaryOperator<V> change) {
        return itemBucket.update(sort, initial, change);
    }

    /**
     * Performs a read-modify-write of an item; see {@link AsyncBucket#update(Object, Supplier, UnaryOperator,
     * WriteOptions)}.
     */
    public CompletableFuture<V> update(S sort, Supplier<V> initial, UnaryOperator<V> change, WriteOptions options) {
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

    /**
     * Reads one page of a range. A page may be short or empty although more items follow: check {@link
     * ItemPage#next()}.
     *
     * <p>The page is read from R owners, and the request fails if fewer respond. A range is not a snapshot. It does not
     * see a write that only fallbacks have stored so far, even within a {@link Session}.
     */
    public CompletableFuture<ItemPage<S, V>> range(Range range) {
        return fetchPage(range, true, response -> PageDecoder.items(response, sortCodec, itemBucket));
    }

    /** Like {@link #range}, but returns only the sort keys and does not transfer the values. */
    public CompletableFuture<KeyPage<S>> sortKeys(Range range) {
        return fetchPage(range, false, response -> PageDecoder.sortKeys(response, sortCodec));
    }

    private <T> CompletableFuture<T> fetchPage(Range range, boolean withValues, Function<FinalResponse, T> decoder) {
        String query = requireRange(range).queryString(withValues);
        Call call = itemBucket.callExecutor().jsonCall("GET", Paths.of(Paths.ITEMS, collection), query, collection);
        return itemBucket.callExecutor().send("range", collection.bucket(), call, decoder);
    }

    /**
     * Passes all items of a range to an action. The next page is requested once the action has processed the current
     * one; the range's limit is the size of a page.
     *
     * @param action called on the callback executor, one item at a time; if it throws, the future fails
     * @return a future that completes after the last item; cancel it to stop early
     */
    public CompletableFuture<Void> forEach(Range range, Consumer<? super Item<S, V>> action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        forEach(range, requireNonNull(action, "the action is null"), done);
        return done;
    }

    private void forEach(Range range, Consumer<? super Item<S, V>> action, CompletableFuture<Void> done) {
        Function<FinalResponse, Optional<String>> deliver = response -> {
            ItemPage<S, V> page = PageDecoder.items(response, sortCodec, itemBucket);
            for (Item<S, V> item : page.items()) {
                if (!done.isDone()) {
                    action.accept(item);
                }
            }
            return page.next();
        };
        fetchPage(range, true, deliver).whenComplete((next, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else if (next.isPresent() && !done.isDone()) {
                forEach(range.withCursor(next.get()), action, done);
            } else {
                done.complete(null);
            }
        });
    }

    /** Calls {@link #clear(Range, Consumer)} without progress reports. */
    public CompletableFuture<Cleared> clear(Range range) {
        return clear(range, progress -> {});
    }

    /**
     * Deletes the items in a range, in steps like {@link AsyncBucket#clear(KeySelection, Consumer)}. To resume, pass
     * the last reported cursor to {@link Range#withCursor}. The range's direction is ignored.
     *
     * @throws IllegalArgumentException if the range has a limit, or an empty prefix or bound
     */
    public CompletableFuture<Cleared> clear(Range range, Consumer<? super Cleared> onProgress) {
        return stepRunner(requireRange(range).requireClearable()).clear(onProgress);
    }

    /** Calls {@link #count(Range, Consumer)} without progress reports. */
    public CompletableFuture<Count> count(Range range) {
        return count(range, progress -> {});
    }

    /**
     * Counts the items in a range, in steps like {@link AsyncBucket#count(KeySelection, Consumer)}. The range's
     * direction and limit are ignored.
     */
    public CompletableFuture<Count> count(Range range, Consumer<? super Count> onProgress) {
        return stepRunner(range).count(onProgress);
    }

    private StepRunner stepRunner(Range range) {
        return new StepRunner(
                itemBucket.callExecutor(),
                collection.bucket(),
                collection,
                requireRange(range).selectionQuery(),
                range.cursor());
    }

    /** @throws IllegalArgumentException if the sort key is empty or too long */
    static Key itemKey(Key collection, byte[] sort) {
        if (sort.length == 0) {
            throw new IllegalArgumentException("the sort key is empty, but it needs at least 1 byte");
        }
        if (collection.name().length + sort.length > Key.MAX_KEY_BYTES) {
            throw new IllegalArgumentException("the key has " + collection.name().length + " bytes and the sort key "
                    + sort.length + ", but together they may have at most " + Key.MAX_KEY_BYTES
                    + "; shorten one of them");
        }
        return collection.item(sort.clone());
    }

    static Range requireRange(Range range) {
        return requireNonNull(range, "the range is null: use Range.all() to select every item");
    }
}
