package io.gramme.client;

/**
 * A token bucket that limits retries or hedges to a fixed fraction of requests. Each request adds that fraction of a
 * token, and each extra attempt takes a whole token. During an outage, the load on the cluster therefore grows by at
 * most that fraction. Thread-safe.
 */
final class RetryBudget {
    private final double ratio;
    private final double maxTokens;
    private double tokens;

    /**
     * Creates a full bucket.
     *
     * @param ratio the long-term ratio of extra attempts to requests, such as 0.1
     * @param maxTokens the capacity in tokens
     */
    RetryBudget(double ratio, double maxTokens) {
        this.ratio = ratio;
        this.maxTokens = maxTokens;
        this.tokens = maxTokens;
    }

    synchronized void onRequest() {
        tokens = Math.min(maxTokens, tokens + ratio);
    }

    synchronized boolean hasToken() {
        return tokens >= 1;
    }

    synchronized void empty() {
        tokens = 0;
    }

    /** Takes a token if there is one. */
    synchronized boolean tryAcquire() {
        if (tokens < 1) {
            return false;
        }
        tokens -= 1;
        return true;
    }
}
