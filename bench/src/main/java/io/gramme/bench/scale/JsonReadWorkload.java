package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/**
 * Reads JSON objects of 20 fields in turn, as bytes, and verifies each. The client's work is therefore the same for
 * documents and for plain values. Thread-safe.
 */
final class JsonReadWorkload implements Load.Workload {
    private static final int FIELDS = 20;

    private final AsyncBucket<String, byte[]> bucket;
    private final OutcomeCounts outcomes;
    private final byte[][] expected;
    private final AtomicLong sent = new AtomicLong();

    /** @param write stores the JSON text under a key of the bucket */
    JsonReadWorkload(
            AsyncBucket<String, byte[]> bucket,
            OutcomeCounts outcomes,
            int keyCount,
            BiFunction<String, String, CompletableFuture<?>> write) {
        this.bucket = bucket;
        this.outcomes = outcomes;
        this.expected = new byte[keyCount][];
        Arrays.setAll(expected, index -> json(index).getBytes(StandardCharsets.UTF_8));
        BulkRunner.fill(keyCount, KeyRange.CONCURRENCY, index -> write.apply(key(index), json(index)));
    }

    private static String key(int index) {
        return "read-" + ValueGenerator.key(index);
    }

    /** Returns strings and numbers alternately, in the form in which a node renders a document. */
    private static String json(int index) {
        StringJoiner json = new StringJoiner(",", "{", "}");
        for (int field = 0; field < FIELDS; field++) {
            long number = (long) index * FIELDS + field;
            String value = field % 2 == 0 ? '"' + ValueGenerator.key(number) + '"' : Long.toString(number);
            json.add("\"field-" + (char) ('a' + field) + "\":" + value);
        }
        return json.toString();
    }

    @Override
    public CompletableFuture<?> next() {
        int index = (int) (sent.getAndIncrement() % expected.length);
        return bucket.get(key(index)).thenAccept(found -> {
            if (found.isEmpty() || !Arrays.equals(found.get().value(), expected[index])) {
                throw outcomes.recordWrong("a read of " + key(index) + " did not return " + json(index));
            }
        });
    }
}
