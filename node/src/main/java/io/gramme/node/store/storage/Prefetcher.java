package io.gramme.node.store.storage;

import io.gramme.ring.Key;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps disk reads and long scans off the event loop (decision 58). {@link Storage} is synchronous, and every use of it
 * goes through one of three calls:
 *
 * <ul>
 *   <li>{@link #whenCached} for one key. The task may read and write that key in every key space, and so may the later
 *       steps of the same request.
 *   <li>{@link #forEach} for a list of keys, with the same rights for each.
 *   <li>{@link #read} for scans, and for anything else whose keys are not known in advance.
 * </ul>
 *
 * <p>This affects only timing. A read outside these calls may block the loop, which fails the simulator, but its result
 * is correct.
 *
 * <p>Any state may change during a wait, so a task must make its checks afterwards. Tasks run on the shard's event
 * loop, possibly within the call. Those that are waiting when the store closes never run. Confined to that loop.
 */
public interface Prefetcher {
    /** For a store that never waits for a disk. */
    Prefetcher NONE = new Prefetcher() {};

    /** What the caller is going to read. */
    enum Part {
        /** Only the key's index entries, which is enough to overwrite or remove it. */
        HEADER,
        /** The index entries and the records. */
        RECORD,

        /** Like {@link #RECORD}, for a request that writes at most the live record. It skips empty key spaces. */
        READ
    }

    /** Whether to call {@link #whenCached}, because the read would block or earlier tasks are waiting for this key. */
    default boolean mustWait(Key key, Part part) {
        return false;
    }

    /** Sets the keys of the requests in flight, whose later steps must not wait even if many other keys are read. */
    default void retain(Supplier<Stream<Key>> keys) {}

    /** Whether so much is waiting for the disk that a request should be rejected if it has to wait. */
    default boolean isFull() {
        return false;
    }

    /**
     * Runs a task once the key can be read without blocking. The tasks of one key run in the order of these calls.
     *
     * @param retainedBytes the size of the data that the task keeps on the heap while it waits
     */
    default void whenCached(Key key, Part part, int retainedBytes, Runnable task) {
        task.run();
    }

    /**
     * Applies an action to each item in order, once its key can be read without blocking, and then runs {@code onEnd}.
     * Other tasks may run between two items.
     */
    default <T> void forEach(List<T> items, Function<T, Key> keyOf, Part part, Consumer<T> action, Runnable onEnd) {
        items.forEach(action);
        onEnd.run();
    }

    /**
     * Calls {@code reads} until it completes without waiting, and passes its result on in the same event loop task.
     *
     * <p>A storage call that needs the disk, or a cursor that has passed many removals, abandons the attempt with an
     * unchecked exception. The next attempt finds the data in memory and does not pass those removals again. The result
     * is therefore what one uninterrupted call would return at that moment. Once the store has closed, nothing is called.
     *
     * @param reads must bound the number of keys that it visits, close its cursors, and be safe to abandon at any
     *     storage call. It must not write
     */
    default <T extends @Nullable Object> void read(Supplier<T> reads, Consumer<T> onResult) {
        onResult.accept(reads.get());
    }

    /**
     * Announces, within {@link #read}, the keys that the attempt is going to read, so that they are loaded
     * concurrently and not in one attempt each.
     *
     * @param keys called within this call, and only if reads have recently missed the page cache
     */
    default void readAhead(KeySpace space, Part part, Supplier<List<Key>> keys) {}
}
