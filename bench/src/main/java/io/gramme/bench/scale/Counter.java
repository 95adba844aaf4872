package io.gramme.bench.scale;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/** A decimal number in one key, which all clients increment. Thread-safe. */
final class Counter<V> {
    private final Registers<V> store;
    private final Tally tally;
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder unknown = new LongAdder();

    final String key;

    /** Creates the key. */
    Counter(Registers<V> store, Tally tally, String key) {
        this.store = store;
        this.tally = tally;
        this.key = key;
        if (store.create(key, encode(0)).join().isEmpty()) {
            throw new IllegalStateException("the counter " + key + " already exists");
        }
    }

    /** Reads the counter and tries once to replace it. Completes with false if another client was faster. */
    CompletableFuture<Boolean> readAndSet() {
        return store.get(key).thenCompose(found -> {
            Registers.Entry<V> read = found.orElseThrow(() -> tally.wrong("the counter " + key + " was absent"));
            return increment(store.compareAndSet(key, read.version(), encode(decode(read) + 1))
                    .thenApply(version -> version.isPresent()));
        });
    }

    /** Records an attempt to add 1, which completes with whether it did. */
    CompletableFuture<Boolean> increment(CompletableFuture<Boolean> attempt) {
        return tally.change(attempt).whenComplete((added, failure) -> {
            if (tally.isUnknown(failure)) {
                unknown.increment();
            } else if (failure == null && added) {
                acknowledged.increment();
            }
        });
    }

    /** Throws unless the counter has every acknowledged increment, and no others except those of unknown outcome. */
    void verify(String storeName) {
        long value = decode(store.get(key).join().orElseThrow());
        String result = storeName + "'s key '" + key + "' is " + value + " after " + acknowledged
                + " acknowledged increments and " + unknown + " of unknown outcome";
        if (value < acknowledged.sum() || value > acknowledged.sum() + unknown.sum()) {
            throw new AssertionError(result);
        }
        System.out.println(result);
    }

    private static byte[] encode(long number) {
        return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
    }

    private static long decode(Registers.Entry<?> entry) {
        return Long.parseLong(new String(entry.value(), StandardCharsets.US_ASCII));
    }
}
