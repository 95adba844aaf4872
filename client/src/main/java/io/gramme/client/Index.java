package io.gramme.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Synchronous access to one secondary index, which finds a bucket's keys and items by the fields of their JSON values.
 * The cluster maintains it, and a read of R owners confirms every row. Immutable and thread-safe.
 *
 * <p>A find is not a snapshot, and a {@link Session} does not apply to it. It needs R owners of every partition, and
 * fails with an {@link UnavailableException} instead of returning a partial page, also while the index is being built
 * ({@code index-building}). An unknown index ({@code no-such-index}) and too many values that cannot be indexed
 * ({@code index-overflow}) cause an {@link InvalidRequestException}.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class Index<K, V> {
    private final AsyncIndex<K, V> async;

    Index(AsyncIndex<K, V> async) {
        this.async = async;
    }

    /** Returns the asynchronous view of this index. */
    public AsyncIndex<K, V> async() {
        return async;
    }

    /** Reads one page. It may be short or empty although more rows follow: check {@link RowPage#next()}. */
    public RowPage<K, V> find(Match match) {
        return await(index -> index.find(match));
    }

    /** Returns all matching rows. Pages are fetched as the stream is consumed; the match's limit is their size. */
    public Stream<Row<K, V>> stream(Match match) {
        return PageDecoder.stream(
                AsyncIndex.requireMatch(match), match::withCursor, this::find, RowPage::rows, RowPage::next);
    }

    /**
     * Counts all matching rows, whatever the match's limit. The nodes read each row, so this takes about as long as a
     * {@link #stream} with {@link Match#keysOnly}.
     */
    public long count(Match match) {
        return await(index -> index.count(match));
    }

    /**
     * Defines the index, unless it exists with the same fields, and returns without waiting for its build. Needs an
     * admin token if the cluster has access tokens.
     *
     * <p>In a bucket with {@code siblings=merge}, an index on a counter, or on fields that are patched separately, can
     * miss a row until the replicas converge. Adding nodes barely raises the throughput of finds.
     *
     * @param fields one to three JSON Pointers, such as {@code /address/city}. At an array, a number selects a
     *     position, and a name applies to each object
     * @throws ConflictException if the index exists with another definition
     */
    public IndexStatus create(String... fields) {
        return await(index -> index.create(fields));
    }

    /**
     * Like {@link #create}, for an index that ignores the letter case of strings in values and matches. The terms of its
     * rows are case-folded. Needs feature level 6.
     */
    public IndexStatus createIgnoringCase(String... fields) {
        return await(index -> index.createIgnoringCase(fields));
    }

    /** Returns the index's fields and the progress of its build. */
    public IndexStatus status() {
        return await(AsyncIndex::status);
    }

    /**
     * Waits until the index can be queried.
     *
     * @throws UnavailableException if it is not ready within the timeout; the build continues
     * @throws java.util.concurrent.CancellationException if the thread is interrupted
     */
    public IndexStatus awaitReady(Duration timeout) {
        CallerThread caller = async.bucket().newCallerThread();
        return caller.await(async.on(caller).awaitReady(timeout, caller::isInterrupted));
    }

    /**
     * Removes the index, but no values. Needs an admin token if the cluster has access tokens.
     *
     * @return false if there was no such index
     */
    public boolean drop() {
        return await(AsyncIndex::drop);
    }

    private <T> T await(Function<AsyncIndex<K, V>, CompletableFuture<T>> request) {
        CallerThread caller = async.bucket().newCallerThread();
        return caller.await(request.apply(async.on(caller)));
    }
}
