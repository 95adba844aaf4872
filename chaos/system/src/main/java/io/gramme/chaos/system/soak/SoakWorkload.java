package io.gramme.chaos.system.soak;

import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.client.AsyncBucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.ReadOptions;
import io.gramme.client.Siblings;
import io.gramme.client.WriteOptions;
import io.gramme.client.WriteResult;
import io.gramme.testkit.load.Load;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Overwrites and deletes a fixed set of keys, and keeps writing new keys with a TTL. Each overwrite or delete first
 * reads and checks its key, so that it cannot hide a lost write. Each key with a TTL is checked halfway through its
 * life.
 */
final class SoakWorkload implements Load.Workload {
    private static final int TTL_PERCENT = 25;
    private static final int DELETE_PERCENT = 15;

    private final AsyncBucket<String, byte[]> readBucket;
    private final AsyncBucket<String, byte[]> writeBucket;
    private final WriteTracker values;
    private final Duration ttl;
    private final List<KeyState> states;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Queue<ExpiringKey> uncheckedExpiring = new ConcurrentLinkedQueue<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final LongAdder checkCount = new LongAdder();
    private int nextExpiringKey;

    private record ExpiringKey(int key, long sentNanos) {}

    /** @param writer a client that does not retry, because a retry on another node can store a second version */
    SoakWorkload(GrammeClient reader, GrammeClient writer, WriteTracker values, Duration ttl) {
        this.readBucket =
                reader.bucket(values.bucket(), Codec.utf8(), Codec.bytes()).async();
        this.writeBucket =
                writer.bucket(values.bucket(), Codec.utf8(), Codec.bytes()).async();
        this.values = values;
        this.ttl = ttl;
        this.states = Stream.generate(KeyState::new).limit(values.keyCount()).toList();
        this.nextExpiringKey = values.keyCount();
    }

    @Override
    public CompletableFuture<?> next() {
        ExpiringKey oldest = uncheckedExpiring.peek();
        if (oldest != null && System.nanoTime() - oldest.sentNanos > ttl.toNanos() / 2) {
            return checkExpiring(uncheckedExpiring.remove());
        }
        int key = random.nextInt(100) < TTL_PERCENT ? -1 : values.reserve(random.nextInt(values.keyCount()));
        if (key < 0) {
            return putExpiring(nextExpiringKey++);
        }
        boolean delete = random.nextInt(100) < DELETE_PERCENT;
        return check(key, ReadOptions.defaults())
                .thenCompose(
                        found -> delete && !found.isEmpty() ? delete(key, found.context()) : put(key, found.context()))
                .whenComplete((result, failure) -> values.onUnknownOutcome(key));
    }

    private CompletableFuture<WriteResult> put(int key, Context context) {
        KeyState state = states.get(key);
        int number = state.nextWriteNumber();
        return writeBucket
                .put(WriteTracker.keyName(key), values.value(key, number), context)
                .whenComplete((result, failure) -> state.onPut(number, failure == null));
    }

    private CompletableFuture<WriteResult> delete(int key, Context context) {
        return writeBucket
                .delete(WriteTracker.keyName(key), context)
                .whenComplete((result, failure) -> states.get(key).onDelete(failure == null));
    }

    private CompletableFuture<?> putExpiring(int key) {
        ExpiringKey expiring = new ExpiringKey(key, System.nanoTime());
        return writeBucket
                .put(
                        WriteTracker.keyName(key),
                        values.value(key, 1),
                        Context.none(),
                        WriteOptions.defaults().withTtl(ttl))
                .thenRun(() -> uncheckedExpiring.add(expiring));
    }

    private CompletableFuture<?> checkExpiring(ExpiringKey expiring) {
        return readBucket.getAll(WriteTracker.keyName(expiring.key)).thenAccept(found -> {
            // Leaves a second for the rounding of expiry times.
            if (System.nanoTime() - expiring.sentNanos < ttl.minusSeconds(1).toNanos()) {
                recordCheck(
                        expiring.key,
                        writeNumbers(expiring.key, found).contains(1) ? "" : "the value was lost before its TTL");
            }
        });
    }

    private CompletableFuture<Siblings<byte[]>> check(int key, ReadOptions options) {
        return readBucket.getAll(WriteTracker.keyName(key), options).thenApply(found -> {
            recordCheck(key, states.get(key).violation(writeNumbers(key, found)));
            return found;
        });
    }

    /** Returns the write number of each sibling, or -1 for a corrupt one. */
    private List<Integer> writeNumbers(int key, Siblings<byte[]> found) {
        return found.all().stream()
                .map(sibling -> {
                    int number = WriteTracker.parseWriteNumber(key, sibling.value());
                    return Arrays.equals(sibling.value(), values.value(key, number)) ? number : -1;
                })
                .toList();
    }

    private void recordCheck(int key, String violation) {
        checkCount.increment();
        if (!violation.isEmpty()) {
            violations.add(WriteTracker.keyName(key) + ": " + violation);
        }
    }

    /** Checks every key without a TTL on all three replicas. Call after the load has ended. */
    void checkAll() {
        for (int key = 0; key < values.keyCount(); key++) {
            check(key, ReadOptions.defaults().withR(3)).join();
        }
    }

    long checkCount() {
        return checkCount.sum();
    }

    List<String> violations() {
        return List.copyOf(violations);
    }
}
