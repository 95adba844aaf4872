package io.gramme.bench.scale;

import io.gramme.testkit.load.Burst;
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
    private final Tally tally;
    private final Values values;
    private final String prefix;
    private final Queue<Known<V>> idle = new ConcurrentLinkedQueue<>();
    /** Numbers both keys and values. */
    private final AtomicLong numbers = new AtomicLong();

    private record Known<V>(String key, long value, V version) {}

    KeyPool(Registers<V> store, Tally tally, Values values, String prefix) {
        this.store = store;
        this.tally = tally;
        this.values = values;
        this.prefix = prefix;
    }

    /** Creates keys until the pool has this many. Call it while no operation is in flight. */
    void fill(int size) {
        for (int attempt = 0; idle.size() < size; attempt++) {
            if (attempt == FILL_ATTEMPTS) {
                create().join();
                throw new IllegalStateException("only " + idle.size() + " of " + size + " keys could be created");
            }
            Burst.run(
                    size - idle.size(),
                    KeyRange.CONCURRENCY,
                    i -> createKnown().thenAccept(idle::add).exceptionally(failure -> null));
        }
    }

    /** Creates a key that does not join the pool. */
    CompletableFuture<?> create() {
        return createKnown();
    }

    private CompletableFuture<Known<V>> createKnown() {
        long number = numbers.getAndIncrement();
        String key = prefix + Values.key(number);
        return tally.change(store.create(key, values.of(number)))
                .thenApply(version -> new Known<>(
                        key, number, version.orElseThrow(() -> tally.wrong("the new key " + key + " existed"))));
    }

    CompletableFuture<?> read() {
        return borrow(known -> store.get(known.key).thenApply(found -> {
            if (found.isEmpty() || !Arrays.equals(found.get().value(), values.of(known.value))) {
                throw tally.wrong("a read of " + known.key + " did not return its last value");
            }
            return known;
        }));
    }

    CompletableFuture<?> compareAndSet() {
        long value = numbers.getAndIncrement();
        return borrow(known -> tally.change(store.compareAndSet(known.key, known.version, values.of(value)))
                .thenApply(version -> new Known<>(
                        known.key,
                        value,
                        version.orElseThrow(() -> tally.wrong(known.key + " did not have its last version")))));
    }

    CompletableFuture<?> lockAndRelease() {
        return borrow(
                known -> tally.change(store.lockAndRelease("lock-" + known.key)).thenApply(released -> known));
    }

    private CompletableFuture<?> borrow(Function<Known<V>, CompletableFuture<Known<V>>> operation) {
        Known<V> known = idle.poll();
        return known == null
                ? CompletableFuture.failedFuture(new IllegalStateException("no key is left"))
                : operation.apply(known).thenAccept(idle::add);
    }
}
