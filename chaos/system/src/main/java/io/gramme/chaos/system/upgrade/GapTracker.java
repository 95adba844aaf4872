package io.gramme.chaos.system.upgrade;

import io.gramme.chaos.system.workload.Client;
import java.util.concurrent.CompletableFuture;

/** Wraps a client and tracks the longest time without a successful request. Thread-safe. */
final class GapTracker implements Client {
    private final Client client;
    private long lastSuccessNanos = System.nanoTime();
    private long longestGapNanos;

    GapTracker(Client client) {
        this.client = client;
    }

    @Override
    public CompletableFuture<String> put(String bucket, String key, byte[] value, Write write) {
        return client.put(bucket, key, value, write).whenComplete((context, failure) -> onCompleted(failure == null));
    }

    @Override
    public CompletableFuture<Void> get(String bucket, String key) {
        return client.get(bucket, key).whenComplete((ignored, failure) -> onCompleted(failure == null));
    }

    private synchronized void onCompleted(boolean succeeded) {
        if (succeeded) {
            long now = System.nanoTime();
            longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
            lastSuccessNanos = now;
        }
    }

    /** Returns the longest gap since the previous call, in milliseconds, and resets it. */
    synchronized long resetLongestGapMillis() {
        long gapNanos = Math.max(longestGapNanos, System.nanoTime() - lastSuccessNanos);
        longestGapNanos = 0;
        return gapNanos / 1_000_000;
    }
}
