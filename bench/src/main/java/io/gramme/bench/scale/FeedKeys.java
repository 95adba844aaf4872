package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Change;
import io.gramme.client.ChangePage;
import io.gramme.client.Context;
import io.gramme.client.Versioned;
import io.gramme.testkit.load.PhaseStats;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Keys that are overwritten in turn, with the time at which each key's last write was acknowledged. The writes are
 * numbered, and each value begins with its number, so that a consumer can match events with writes. Thread-safe.
 */
final class FeedKeys {
    private final AsyncBucket<String, byte[]> bucket;
    private final OutcomeCounts outcomes;
    private final int keyCount;
    private final ValueGenerator values;
    private final AtomicLong putCount = new AtomicLong();
    private final AtomicLong getCount = new AtomicLong();
    private final AtomicReferenceArray<Write> acknowledged;

    /** @param nanos the time of the write's acknowledgement or first delivery */
    private record Write(long number, long nanos) {}

    FeedKeys(BenchmarkRun run, AsyncBucket<String, byte[]> bucket, OutcomeCounts outcomes) {
        this.bucket = bucket;
        this.outcomes = outcomes;
        this.keyCount = run.intOption("keys");
        this.values = new ValueGenerator(run.intOption("value-bytes") - Long.BYTES);
        this.acknowledged = new AtomicReferenceArray<>(keyCount);
    }

    /** Returns the number of the next write. */
    long next() {
        return putCount.get();
    }

    /** Reserves the numbers of one write of every key, and returns the first. */
    long reserveAll() {
        return putCount.getAndAdd(keyCount);
    }

    CompletableFuture<?> put() {
        return put(putCount.getAndIncrement());
    }

    CompletableFuture<?> put(long number) {
        byte[] padding = values.of(number);
        byte[] value = ByteBuffer.allocate(Long.BYTES + padding.length)
                .putLong(number)
                .put(padding)
                .array();
        return outcomes.countUnknown(bucket.put(ValueGenerator.key(key(number)), value, Context.none()))
                .thenRun(() -> acknowledged.set(key(number), new Write(number, System.nanoTime())));
    }

    CompletableFuture<?> get() {
        int key = key(getCount.getAndIncrement());
        return bucket.get(ValueGenerator.key(key)).thenAccept(found -> {
            long number =
                    verify(ValueGenerator.key(key), found.map(Versioned::value).orElse(new byte[0]));
            if (number < acknowledged.get(key).number) {
                throw outcomes.recordWrong(
                        "the key " + ValueGenerator.key(key) + " has the overwritten value " + number);
            }
        });
    }

    private int key(long number) {
        return (int) (number % keyCount);
    }

    /** Returns the number of the write that stored a value under a key. */
    private long verify(String key, byte[] value) {
        long number = value.length < Long.BYTES ? -1 : ByteBuffer.wrap(value).getLong();
        if (number < 0
                || !key.equals(ValueGenerator.key(key(number)))
                || !Arrays.equals(Arrays.copyOfRange(value, Long.BYTES, value.length), values.of(number))) {
            throw outcomes.recordWrong("the key " + key + " has a value that was not written to it");
        }
        return number;
    }

    /** Returns the record of a new consumer, which must receive the writes from the given number on. */
    Deliveries deliveriesFrom(long first) {
        return new Deliveries(first);
    }

    /** The events that one consumer has received. Only one thread may apply pages. */
    final class Deliveries {
        private final long first;
        private final AtomicReferenceArray<Write> delivered = new AtomicReferenceArray<>(keyCount);
        private final AtomicLong eventCount = new AtomicLong();

        private Deliveries(long first) {
            this.first = first;
        }

        void apply(ChangePage<String, byte[]> page) {
            long now = System.nanoTime();
            for (Change<String, byte[]> change : page) {
                long number = verify(change.key(), change.isDeleted() ? new byte[0] : change.value());
                Write previous = delivered.get(key(number));
                if (previous == null || previous.number < number) {
                    delivered.set(key(number), new Write(number, now));
                } else if (previous.number > number) {
                    throw outcomes.recordWrong(
                            change.key() + " went back from write " + previous.number + " to " + number);
                }
            }
            eventCount.addAndGet(page.changes().size());
        }

        long eventCount() {
            return eventCount.get();
        }

        /** Returns the acknowledged writes that the consumer must receive: the last one of each key. */
        private Stream<Write> expectedWrites() {
            long end = next();
            return LongStream.range(Math.max(first, end - keyCount), end)
                    .mapToObj(number -> acknowledged.get(key(number)))
                    .filter(write -> write != null && write.number >= first);
        }

        long missingCount() {
            return expectedWrites()
                    .filter(write -> {
                        Write event = delivered.get(key(write.number));
                        return event == null || event.number < write.number;
                    })
                    .count();
        }

        /** Returns the times from acknowledgement to delivery of the writes that were acknowledged after a time. */
        PhaseStats delays(long sinceNanos) {
            PhaseStats delays = new PhaseStats("delays");
            expectedWrites()
                    .filter(write -> write.nanos - sinceNanos >= 0)
                    .forEach(write -> delays.recordLatency(write.nanos, delivered.get(key(write.number)).nanos));
            return delays;
        }

        /** Returns the time from the last acknowledgement to the last delivery. */
        long lagAtEndNanos() {
            long lastDelivery = expectedWrites()
                    .mapToLong(write -> delivered.get(key(write.number)).nanos)
                    .max()
                    .orElseThrow();
            return Math.max(
                    0,
                    lastDelivery
                            - expectedWrites().mapToLong(Write::nanos).max().orElseThrow());
        }
    }
}
