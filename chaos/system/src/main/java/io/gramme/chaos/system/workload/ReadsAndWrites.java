package io.gramme.chaos.system.workload;

import io.gramme.chaos.system.workload.KnownWrites.Acknowledged;
import io.gramme.testkit.load.Load;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Half reads and half writes of random keys. Each write carries the context of its key's last acknowledged write. */
public final class ReadsAndWrites implements Load.Workload {
    private final Client client;
    private final KnownWrites writes;
    private final SplittableRandom random = new SplittableRandom(1);

    public ReadsAndWrites(Client client, KnownWrites writes) {
        this.client = client;
        this.writes = writes;
    }

    @Override
    public CompletableFuture<?> next() {
        int key = random.nextInt(writes.keys());
        return random.nextBoolean() ? write(writes.begin(key)) : client.get(writes.bucket(), KnownWrites.name(key));
    }

    private CompletableFuture<?> write(int key) {
        if (key < 0) {
            return CompletableFuture.failedFuture(new IllegalStateException("no key is free"));
        }
        int number = writes.next(key);
        Acknowledged last = writes.last(key);
        Client.Write write =
                new Client.Write(last == null ? "" : last.context(), writes.bucket() + '-' + key + '-' + number);
        return client.put(writes.bucket(), KnownWrites.name(key), writes.value(key, number), write)
                .whenComplete((context, failure) -> {
                    if (failure == null) {
                        writes.acknowledged(key, number, context);
                    } else {
                        writes.unknown(key);
                    }
                });
    }
}
