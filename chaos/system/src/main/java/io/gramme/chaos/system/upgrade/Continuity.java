package io.gramme.chaos.system.upgrade;

import io.gramme.chaos.system.workload.Client;
import java.util.concurrent.CompletableFuture;

/** Wraps a client and tracks the longest time without a successful request. Thread-safe. */
final class Continuity implements Client {
    private final Client client;
    private long goodNanos = System.nanoTime();
    private long longestNanos;

    Continuity(Client client) {
        this.client = client;
    }

    @Override
    public CompletableFuture<String> put(String bucket, String key, byte[] value, Write write) {
        return client.put(bucket, key, value, write).whenComplete((context, fault) -> ended(fault == null));
    }

    @Override
    public CompletableFuture<Void> get(String bucket, String key) {
        return client.get(bucket, key).whenComplete((nothing, fault) -> ended(fault == null));
    }

    private synchronized void ended(boolean good) {
        if (good) {
            long now = System.nanoTime();
            longestNanos = Math.max(longestNanos, now - goodNanos);
            goodNanos = now;
        }
    }

    /** Returns the longest gap since the previous call, in milliseconds. */
    synchronized long longest() {
        long longest = Math.max(longestNanos, System.nanoTime() - goodNanos);
        longestNanos = 0;
        return longest / 1_000_000;
    }
}
