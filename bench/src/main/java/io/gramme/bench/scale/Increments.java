package io.gramme.bench.scale;

import io.gramme.testkit.load.Burst;
import io.gramme.testkit.load.Load;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Increments some counters in turn, and tracks the total that each must have. Thread-safe. */
final class Increments implements Load.Workload {
    private final Function<String, CompletableFuture<?>> addOne;
    private final Function<String, CompletableFuture<Long>> read;
    private final Tally tally;
    private final String prefix;
    private final int keys;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLongArray acknowledged;
    private final AtomicLongArray unknown;

    Increments(
            Function<String, CompletableFuture<?>> addOne,
            Function<String, CompletableFuture<Long>> read,
            Tally tally,
            String prefix,
            int keys) {
        this.addOne = addOne;
        this.read = read;
        this.tally = tally;
        this.prefix = prefix;
        this.keys = keys;
        this.acknowledged = new AtomicLongArray(keys);
        this.unknown = new AtomicLongArray(keys);
    }

    private String key(int index) {
        return prefix + Values.key(index);
    }

    @Override
    public CompletableFuture<?> next() {
        int index = (int) (sent.getAndIncrement() % keys);
        return tally.change(addOne.apply(key(index))).whenComplete((result, failure) -> {
            if (failure == null) {
                acknowledged.incrementAndGet(index);
            } else if (tally.isUnknown(failure)) {
                unknown.incrementAndGet(index);
            }
        });
    }

    /**
     * Throws unless each counter has every acknowledged increment, and no others except those of unknown outcome. Call
     * it while no increment is in flight.
     */
    void verify() {
        AtomicLong total = new AtomicLong();
        Burst.run(
                keys,
                KeyRange.CONCURRENCY,
                index -> read.apply(key(index)).thenAccept(value -> {
                    total.addAndGet(value);
                    if (value < acknowledged.get(index) || value > acknowledged.get(index) + unknown.get(index)) {
                        tally.wrong(describe(key(index), value, acknowledged.get(index), unknown.get(index)));
                    }
                }));
        tally.requireNoWrongResult("Gramme");
        System.out.println(describe("the sum of " + prefix + "*", total.get(), sum(acknowledged), sum(unknown)));
    }

    private static String describe(String subject, long value, long acknowledged, long unknown) {
        return subject + " is " + value + " after " + acknowledged + " acknowledged increments and " + unknown
                + " of unknown outcome";
    }

    private long sum(AtomicLongArray counts) {
        return IntStream.range(0, keys).mapToLong(counts::get).sum();
    }
}
