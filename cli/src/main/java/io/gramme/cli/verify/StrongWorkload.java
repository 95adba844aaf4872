package io.gramme.cli.verify;

import io.gramme.client.StrongBucket;
import io.gramme.client.StrongValue;
import io.gramme.history.HistoryWriter;
import io.gramme.history.StrongCall;
import io.gramme.history.StrongReply;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reads, puts, creates, swaps and deletes unique values in strong keys, and adds to counters. */
final class StrongWorkload implements Workload {
    private final StrongBucket<String, String> bucket;
    private final VerifyPlan plan;
    private final StrongRecorder recorder;

    /** The version of each key that any client received last. Clients on the same tick compete to replace it. */
    private final Map<String, StrongValue<String>> lastSeen = new ConcurrentHashMap<>();

    StrongWorkload(StrongBucket<String, String> bucket, VerifyPlan plan, HistoryWriter writer) {
        this.bucket = bucket;
        this.plan = plan;
        this.recorder = new StrongRecorder(writer);
    }

    @Override
    public OperationCounts counts() {
        return recorder.counts();
    }

    @Override
    public void step(VerifyClient client) {
        String key = plan.key("register", client.nextInt(plan.keysPerKind()));
        String counter = plan.key("counter", client.nextInt(plan.keysPerKind()));
        String value = client.uniqueValue();
        StrongCall put = StrongCall.put(value);
        StrongValue<String> expected = lastSeen.get(key);
        client.awaitTick();
        int choice = client.nextInt(16);
        if (choice < 5) {
            read(client, choice == 0 ? counter : key);
        } else if (choice < 8) {
            recorder.perform(
                    client,
                    counter,
                    StrongCall.add(1),
                    () -> StrongReply.value(Long.toString(bucket.add(counter, 1)), 0));
        } else if (choice < 10) {
            recorder.perform(client, key, put, () -> recordWrite(key, bucket.put(key, value)));
        } else if (choice < 11) {
            recorder.perform(client, key, StrongCall.delete(), () -> {
                bucket.delete(key);
                return StrongReply.applied(0);
            });
        } else if (choice < 13 || expected == null) {
            recorder.perform(client, key, put.ifAbsent(), () -> recordWrite(key, bucket.create(key, value)));
        } else {
            recorder.perform(
                    client,
                    key,
                    put.ifVersion(expected.version()),
                    () -> recordWrite(key, bucket.compareAndSet(key, expected, value)));
        }
    }

    private StrongReply recordWrite(String key, StrongValue<String> written) {
        lastSeen.put(key, written);
        return StrongReply.applied(written.version());
    }

    private boolean read(VerifyClient client, String key) {
        return recorder.perform(client, key, StrongCall.get(), () -> {
            StrongValue<String> stored = bucket.get(key).orElse(null);
            if (stored == null) {
                return StrongReply.absent();
            }
            lastSeen.put(key, stored);
            return StrongReply.value(stored.value(), stored.version());
        });
    }

    @Override
    public Set<String> keys() {
        return recorder.keys();
    }

    @Override
    public FinalRead finalRead(String key, VerifyClient client) {
        return read(client, key) ? FinalRead.DONE : FinalRead.FAILED;
    }

    @Override
    public Verdict check() {
        return recorder.check();
    }

    @Override
    public void delete(String key) {
        bucket.delete(key);
    }
}
