package io.gramme.bench.scale;

import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Increments some counters in turn, and tracks the total that each must have. Thread-safe. */
final class IncrementWorkload implements Load.Workload {
    private final Function<String, CompletableFuture<?>> increment;
    private final Function<String, CompletableFuture<Long>> read;
    private final OutcomeCounts outcomes;
    private final String prefix;
    private final int keyCount;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLongArray acknowledged;
    private final AtomicLongArray unknown;

    IncrementWorkload(
            Function<String, CompletableFuture<?>> increment,
            Function<String, CompletableFuture<Long>> read,
            OutcomeCounts outcomes,
            String prefix,
            int keyCount) {
        this.increment = increment;
        this.read = read;
        this.outcomes = outcomes;
        this.prefix = prefix;
        this.keyCount = keyCount;
        this.acknowledged = new AtomicLongArray(keyCount);
        this.unknown = new AtomicLongArray(keyCount);
    }

    private String key(int index) {
        return prefix + ValueGenerator.key(index);
    }

    @Override
    public CompletableFuture<?> next() {
        int index = (int) (sent.getAndIncrement() % keyCount);
        return outcomes.countUnknown(increment.apply(key(index))).whenComplete((result, failure) -> {
            if (failure == null) {
                acknowledged.incrementAndGet(index);
            } else if (outcomes.isUnknown(failure)) {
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
        BulkRunner.run(
                keyCount,
                KeyRange.CONCURRENCY,
                index -> read.apply(key(index)).thenAccept(value -> {
                    total.addAndGet(value);
                    if (value < acknowledged.get(index) || value > acknowledged.get(index) + unknown.get(index)) {
                        outcomes.recordWrong(describe(key(index), value, acknowledged.get(index), unknown.get(index)));
                    }
                }));
        outcomes.requireNoWrongResult("Gramme");
        System.out.println(describe("the sum of " + prefix + "*", total.get(), sum(acknowledged), sum(unknown)));
    }

    private static String describe(String subject, long value, long acknowledged, long unknown) {
        return subject + " is " + value + " after " + acknowledged + " acknowledged increments and " + unknown
                + " of unknown outcome";
    }

    private long sum(AtomicLongArray counts) {
        return IntStream.range(0, keyCount).mapToLong(counts::get).sum();
    }
}
