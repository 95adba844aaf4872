package io.gramme.chaos.system.workload;

import io.gramme.chaos.system.workload.WriteTracker.Acknowledged;
import io.gramme.testkit.load.Load;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Half reads and half writes of random keys. Each write carries the context of its key's last acknowledged write. */
public final class ReadsAndWrites implements Load.Workload {
    private final Client client;
    private final WriteTracker writes;
    private final SplittableRandom random = new SplittableRandom(1);

    public ReadsAndWrites(Client client, WriteTracker writes) {
        this.client = client;
        this.writes = writes;
    }

    @Override
    public CompletableFuture<?> next() {
        int key = random.nextInt(writes.keyCount());
        return random.nextBoolean()
                ? write(writes.reserve(key))
                : client.get(writes.bucket(), WriteTracker.keyName(key));
    }

    private CompletableFuture<?> write(int key) {
        if (key < 0) {
            return CompletableFuture.failedFuture(new IllegalStateException("no key is free"));
        }
        int number = writes.nextWriteNumber(key);
        Acknowledged last = writes.lastAcknowledged(key);
        Client.Write write =
                new Client.Write(last == null ? "" : last.context(), writes.bucket() + '-' + key + '-' + number);
        return client.put(writes.bucket(), WriteTracker.keyName(key), writes.value(key, number), write)
                .whenComplete((context, failure) -> {
                    if (failure == null) {
                        writes.onAcknowledged(key, number, context);
                    } else {
                        writes.onUnknownOutcome(key);
                    }
                });
    }
}
