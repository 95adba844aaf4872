package io.gramme.node.replication.region;

/**
 * The size of the batches that a shard sends to one region. They grow while they are acknowledged quickly, so that they
 * fill a link with a long round trip, and shrink before they time out on a slow one. Pure.
 */
final class BatchSize {
    static final int MIN_BYTES = 16 << 10;
    static final int MAX_BYTES = 1 << 20;

    private static final long FAST_MILLIS = 1_000;
    private static final long SLOW_MILLIS = 2_000;

    private final int maxBytes;
    private int bytes = MIN_BYTES;

    /** @param rounds the number of concurrent rounds, whose batches together use at most half a second of the rate */
    BatchSize(long bytesPerSecond, int rounds) {
        this.maxBytes = (int) Math.max(MIN_BYTES, Math.min(MAX_BYTES, bytesPerSecond / 2 / rounds));
    }

    int bytes() {
        return bytes;
    }

    /** Records how long a batch took to be acknowledged or to fail. */
    void onBatch(long sentBytes, long elapsedMillis) {
        if (elapsedMillis > SLOW_MILLIS) {
            bytes = Math.max(MIN_BYTES, bytes / 2);
        } else if (elapsedMillis < FAST_MILLIS && sentBytes * 2 > bytes) {
            bytes = Math.min(maxBytes, bytes * 2);
        }
    }
}
