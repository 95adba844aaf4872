package io.gramme.node.base.requests;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Counts one event loop's requests by bucket, since the node started. Thread-safe. */
public final class BucketRequests {
    private static final int MAX_NAMES = 10_000;
    /** Stands for the buckets beyond the limit; no bucket has an empty name. */
    private static final ByteBuffer OTHERS = ByteBuffer.allocate(0);

    private final Map<ByteBuffer, Totals> totals = new HashMap<>();

    /** @param refusals the requests that were refused for load, a quota or the bucket's state */
    public record Totals(long requests, long refusals) {
        public static final Totals NONE = new Totals(0, 0);

        Totals plus(Totals other) {
            return new Totals(requests + other.requests, refusals + other.refusals);
        }
    }

    public synchronized void count(byte[] bucket, boolean wasRefused) {
        ByteBuffer name = ByteBuffer.wrap(bucket);
        boolean hasRoom = totals.size() < MAX_NAMES || totals.containsKey(name);
        totals.merge(hasRoom ? name : OTHERS, new Totals(1, wasRefused ? 1 : 0), Totals::plus);
    }

    public synchronized void addTo(Map<ByteBuffer, Totals> sums) {
        totals.forEach((name, counted) -> sums.merge(name, counted, Totals::plus));
    }
}
