package io.gramme.bench.scale;

import io.gramme.client.AsyncCounters;
import io.gramme.client.GrammeClient;
import java.util.concurrent.CompletableFuture;

/** Counters as documents. */
final class GrammeCounterStore implements CounterStore {
    private final GrammeClient client;
    private final AsyncCounters<String> counters;

    GrammeCounterStore(GrammeClient client) {
        this.client = client;
        this.counters = client.counters(DocumentsScene.BUCKET).async();
    }

    @Override
    public CompletableFuture<?> increment(String key) {
        return counters.add(key, 1);
    }

    @Override
    public CompletableFuture<Long> get(String key) {
        return counters.get(key);
    }

    @Override
    public void close() {
        client.close();
    }
}
