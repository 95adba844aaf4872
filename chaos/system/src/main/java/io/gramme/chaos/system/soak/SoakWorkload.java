package io.gramme.chaos.system.soak;

import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.client.AsyncBucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Match;
import io.gramme.client.ReadOptions;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.client.WriteOptions;
import io.gramme.client.WriteResult;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Overwrites and deletes the even keys of a fixed set, only reads the odd ones, and keeps writing new keys with a TTL.
 * Each overwrite or delete first reads and checks its key, so that it cannot hide a lost write. Each key with a TTL is
 * checked halfway through its life. Every write changes its key's terms in two indexes.
 */
final class SoakWorkload implements Load.Workload {
    private static final int TTL_PERCENT = 25;
    private static final int DELETE_PERCENT = 15;
    private static final int FIND_PERCENT = 1;
    private static final int CONCURRENCY = 32;
    private static final List<String> INDEXED_FIELDS = List.of("name", "tags");

    private final AsyncBucket<String, Value> readBucket;
    private final AsyncBucket<String, Value> writeBucket;
    private final WriteTracker values;
    private final Duration ttl;
    private final List<KeyState> states;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Queue<ExpiringKey> uncheckedExpiring = new ConcurrentLinkedQueue<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final LongAdder checkCount = new LongAdder();
    private int nextExpiringKey;

    /** @param name identifies the write, and is also one of the tags */
    record Value(int number, String name, List<String> tags, String padding) {}

    /** Expiry follows the wall clock, which can jump while a virtual machine is suspended. */
    private record ExpiringKey(int key, long sentMillis) {
        long ageMillis() {
            return System.currentTimeMillis() - sentMillis;
        }
    }

    /** @param writer a client that does not retry, because a retry on another node can store a second version */
    SoakWorkload(GrammeClient reader, GrammeClient writer, WriteTracker values, Duration ttl) {
        this.readBucket = reader.bucket(values.bucket(), Codec.utf8(), Codec.json(Value.class))
                .async();
        this.writeBucket = writer.bucket(values.bucket(), Codec.utf8(), Codec.json(Value.class))
                .async();
        this.values = values;
        this.ttl = ttl;
        this.states = Stream.generate(KeyState::new).limit(values.keyCount()).toList();
        this.nextExpiringKey = values.keyCount();
    }

    /** Creates the indexes, and writes each key of the fixed set. */
    void prepare() {
        INDEXED_FIELDS.forEach(
                field -> readBucket.index(field).create("/" + field).join());
        INDEXED_FIELDS.forEach(field ->
                readBucket.index(field).awaitReady(Duration.ofMinutes(2)).join());
        BulkRunner.fill(values.keyCount(), CONCURRENCY, key -> put(key, Context.none()));
    }

    private Value value(int key, int number) {
        String name = key + "/" + number;
        String padding = new String(values.value(key, number), StandardCharsets.US_ASCII);
        return new Value(number, name, List.of(name, "group-" + number % 10), padding);
    }

    @Override
    public CompletableFuture<?> next() {
        ExpiringKey oldest = uncheckedExpiring.peek();
        if (oldest != null && oldest.ageMillis() > ttl.toMillis() / 2) {
            return checkExpiring(uncheckedExpiring.remove());
        }
        int key = random.nextInt(100) < TTL_PERCENT ? -1 : values.reserve(random.nextInt(values.keyCount()));
        if (key < 0) {
            return putExpiring(nextExpiringKey++);
        }
        boolean delete = random.nextInt(100) < DELETE_PERCENT;
        boolean find = random.nextInt(100) < FIND_PERCENT;
        return check(key, ReadOptions.defaults())
                .thenCompose(found -> {
                    if (key % 2 == 1) {
                        return find ? checkFind(key, found) : CompletableFuture.completedFuture(null);
                    }
                    return CompletableFuture.allOf(
                            delete && !found.isEmpty() ? delete(key, found.context()) : put(key, found.context()));
                })
                .whenComplete((result, failure) -> values.onUnknownOutcome(key));
    }

    private CompletableFuture<WriteResult> put(int key, Context context) {
        KeyState state = states.get(key);
        int number = state.nextWriteNumber();
        return writeBucket
                .put(WriteTracker.keyName(key), value(key, number), context)
                .whenComplete((result, failure) -> state.onPut(number, failure == null));
    }

    private CompletableFuture<WriteResult> delete(int key, Context context) {
        return writeBucket
                .delete(WriteTracker.keyName(key), context)
                .whenComplete((result, failure) -> states.get(key).onDelete(failure == null));
    }

    private CompletableFuture<?> putExpiring(int key) {
        ExpiringKey expiring = new ExpiringKey(key, System.currentTimeMillis());
        return writeBucket
                .put(
                        WriteTracker.keyName(key),
                        value(key, 1),
                        Context.none(),
                        WriteOptions.defaults().withTtl(ttl))
                .thenRun(() -> uncheckedExpiring.add(expiring));
    }

    private CompletableFuture<?> checkExpiring(ExpiringKey expiring) {
        return readBucket.getAll(WriteTracker.keyName(expiring.key)).thenAccept(found -> {
            // Leaves a second for the rounding of expiry times.
            if (expiring.ageMillis() < ttl.minusSeconds(1).toMillis()) {
                recordCheck(
                        expiring.key,
                        writeNumbers(expiring.key, found).contains(1) ? "" : "the value was lost before its TTL");
            }
        });
    }

    private CompletableFuture<Siblings<Value>> check(int key, ReadOptions options) {
        return readBucket.getAll(WriteTracker.keyName(key), options).thenApply(found -> {
            recordCheck(key, states.get(key).violation(writeNumbers(key, found)));
            return found;
        });
    }

    /** Checks that an index returns exactly this key for its latest value. */
    private CompletableFuture<Void> checkFind(int key, Siblings<Value> found) {
        int number = writeNumbers(key, found).stream().max(Integer::compare).orElse(1);
        List<String> expected = found.isEmpty() ? List.of() : List.of(WriteTracker.keyName(key));
        List<String> rows = new CopyOnWriteArrayList<>();
        return readBucket
                .index(INDEXED_FIELDS.get(key / 2 % INDEXED_FIELDS.size()))
                .forEach(Match.equalTo(value(key, number).name), row -> rows.add(row.key()))
                .thenRun(() -> recordCheck(key, rows.equals(expected) ? "" : "a find returned " + rows));
    }

    /** Returns the write number of each sibling, or -1 for a corrupt one. */
    private List<Integer> writeNumbers(int key, Siblings<Value> found) {
        return found.all().stream()
                .map(Sibling::value)
                .map(stored -> stored.equals(value(key, stored.number)) ? stored.number : -1)
                .toList();
    }

    private void recordCheck(int key, String violation) {
        checkCount.increment();
        if (!violation.isEmpty()) {
            violations.add(WriteTracker.keyName(key) + ": " + violation);
        }
    }

    /** Checks every key without a TTL on all three replicas and in an index. Call after the load has ended. */
    void checkAll() {
        BulkRunner.run(
                values.keyCount(),
                CONCURRENCY,
                key -> check(key, ReadOptions.defaults().withR(3)).thenCompose(found -> checkFind(key, found)));
    }

    long checkCount() {
        return checkCount.sum();
    }

    List<String> violations() {
        return List.copyOf(violations);
    }
}
