package io.gramme.bench.scale;

import io.gramme.testkit.load.BulkRunner;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Keys whose values and versions the client knows. An operation borrows the key that has been idle longest, so no two
 * operations compete and every result can be verified. A key whose operation fails is dropped, because its state is
 * unknown. Thread-safe.
 */
final class KeyPool<V> {
    private static final int FILL_ATTEMPTS = 30;

    private final Registers<V> store;
    private final OutcomeCounts outcomes;
    private final ValueGenerator values;
    private final String prefix;
    private final Queue<Entry<V>> idleEntries = new ConcurrentLinkedQueue<>();
    /** Numbers both keys and values. */
    private final AtomicLong nextNumber = new AtomicLong();

    private record Entry<V>(String key, long value, V version) {}

    KeyPool(Registers<V> store, OutcomeCounts outcomes, ValueGenerator values, String prefix) {
        this.store = store;
        this.outcomes = outcomes;
        this.values = values;
        this.prefix = prefix;
    }

    /** Creates keys until the pool has this many. Call it while no operation is in flight. */
    void fill(int size) {
        for (int attempt = 0; idleEntries.size() < size; attempt++) {
            if (attempt == FILL_ATTEMPTS) {
                create().join();
                throw new IllegalStateException(
                        "only " + idleEntries.size() + " of " + size + " keys could be created");
            }
            BulkRunner.run(
                    size - idleEntries.size(),
                    KeyRange.CONCURRENCY,
                    i -> createEntry().thenAccept(idleEntries::add).exceptionally(failure -> null));
        }
    }

    /** Creates a key that does not join the pool. */
    CompletableFuture<?> create() {
        return createEntry();
    }

    private CompletableFuture<Entry<V>> createEntry() {
        long number = nextNumber.getAndIncrement();
        String key = prefix + ValueGenerator.key(number);
        return outcomes.countUnknown(store.create(key, values.of(number)))
                .thenApply(version -> new Entry<>(
                        key,
                        number,
                        version.orElseThrow(() -> outcomes.recordWrong("the new key " + key + " existed"))));
    }

    CompletableFuture<?> read() {
        return borrow(entry -> store.get(entry.key).thenApply(found -> {
            if (found.isEmpty() || !Arrays.equals(found.get().value(), values.of(entry.value))) {
                throw outcomes.recordWrong("a read of " + entry.key + " did not return its last value");
            }
            return entry;
        }));
    }

    CompletableFuture<?> compareAndSet() {
        long value = nextNumber.getAndIncrement();
        return borrow(entry -> outcomes.countUnknown(store.compareAndSet(entry.key, entry.version, values.of(value)))
                .thenApply(version -> new Entry<>(
                        entry.key,
                        value,
                        version.orElseThrow(
                                () -> outcomes.recordWrong(entry.key + " did not have its last version")))));
    }

    CompletableFuture<?> lockAndRelease() {
        return borrow(entry ->
                outcomes.countUnknown(store.lockAndRelease("lock-" + entry.key)).thenApply(released -> entry));
    }

    private CompletableFuture<?> borrow(Function<Entry<V>, CompletableFuture<Entry<V>>> operation) {
        Entry<V> entry = idleEntries.poll();
        return entry == null
                ? CompletableFuture.failedFuture(new IllegalStateException("no key is left"))
                : operation.apply(entry).thenAccept(idleEntries::add);
    }
}
