package io.gramme.client.transport;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one node's requests in flight and its recent latency, to distinguish a cold node or one with a failing disk
 * from its healthy peers. Thread-safe.
 *
 * <p>The latency is a moving average with a gain of 1/8, like TCP's smoothed round-trip time (RFC 6298). Without
 * responses it halves every {@value #HALF_LIFE_MILLIS} ms, so an avoided node is soon tried again.
 */
public final class NodeLoad {
    private static final long HALF_LIFE_MILLIS = 1_000;
    private static final double HALF_LIFE_NANOS = HALF_LIFE_MILLIS * 1e6;
    /** Below this age the decay is less than 1% and is skipped. */
    private static final long MIN_DECAY_AGE_NANOS = 10_000_000;

    private static final double GAIN = 1.0 / 8;
    /** A node is slow if its latency exceeds another node's by this factor and by {@link #SLOW_MARGIN_NANOS}. */
    private static final double SLOW_FACTOR = 4;
    /** For smaller latency differences, the number of requests in flight is the better signal. */
    private static final double SLOW_MARGIN_NANOS = 2e6;

    private int pending;
    private double meanNanos;
    private long lastResponseNanos;

    /** Records that a request was sent. */
    public synchronized void onSend() {
        pending++;
    }

    /** Records a completed request and its latency. */
    public synchronized void onAnswer(long elapsedNanos, long nowNanos) {
        pending--;
        double decayedNanos = latencyNanos(nowNanos);
        meanNanos = decayedNanos + (elapsedNanos - decayedNanos) * GAIN;
        lastResponseNanos = nowNanos;
    }

    /** Records a rejected or unanswered request, whose duration does not reflect the node's speed. */
    public synchronized void onEnd() {
        pending--;
    }

    /** Returns the number of requests in flight. */
    public synchronized int pending() {
        return pending;
    }

    private synchronized double latencyNanos(long nowNanos) {
        if (nowNanos - lastResponseNanos < MIN_DECAY_AGE_NANOS) {
            return meanNanos;
        }
        return meanNanos * Math.pow(0.5, Math.max(0, nowNanos - lastResponseNanos) / HALF_LIFE_NANOS);
    }

    /** No node is slow compared with one that has not responded recently, which may be slower still or down. */
    private boolean isSlowComparedTo(NodeLoad other, long nowNanos) {
        double ownNanos = latencyNanos(nowNanos);
        double otherNanos = other.latencyNanos(nowNanos);
        return other.respondedRecently(nowNanos)
                && ownNanos > SLOW_FACTOR * otherNanos
                && ownNanos - otherNanos > SLOW_MARGIN_NANOS;
    }

    private synchronized boolean respondedRecently(long nowNanos) {
        return meanNanos > 0 && nowNanos - lastResponseNanos < HALF_LIFE_NANOS;
    }

    /**
     * Picks two nodes at random and returns the less loaded one: the one that is not slow compared with the other, or
     * else the one with fewer requests in flight. Picking the best of all would send every client to the same node (the
     * power of two choices; Mitzenmacher, 2001).
     *
     * @param first a random number from 0 (inclusive) to 1 (exclusive)
     * @param second another such number
     * @return {@code null} if the list is empty
     */
    public static <T> @Nullable T lighter(
            List<T> nodes, Function<T, NodeLoad> load, double first, double second, long nowNanos) {
        if (nodes.isEmpty()) {
            return null;
        }
        int firstIndex = (int) (first * nodes.size());
        int secondIndex =
                nodes.size() == 1 ? firstIndex : (firstIndex + 1 + (int) (second * (nodes.size() - 1))) % nodes.size();
        T a = nodes.get(firstIndex);
        T b = nodes.get(secondIndex);
        return load.apply(a).isLighter(load.apply(b), nowNanos) ? a : b;
    }

    /** Whether this node should receive the next request rather than the other. */
    public boolean isLighter(NodeLoad other, long nowNanos) {
        if (isSlowComparedTo(other, nowNanos)) {
            return false;
        }
        return pending() <= other.pending() || other.isSlowComparedTo(this, nowNanos);
    }
}
