package io.gramme.node.cluster.transport.sim;

import java.time.Duration;

/**
 * How one direction between two machines behaves. Probabilities are from 0 to 1 and drawn for every datagram and every
 * write to a stream.
 *
 * @param delay how long packets travel; in a stream they keep their order, so one that is late holds up those behind it
 * @param loss what happens to them on the way
 */
public record Link(Delay delay, Loss loss) {
    /** A healthy local network: 50 to 500 microseconds, no loss, datagrams may overtake. */
    public static final Link HEALTHY =
            new Link(new Delay(Duration.ofNanos(50_000), Duration.ofNanos(500_000), 0, Duration.ZERO), Loss.NONE);

    /**
     * @param min the minimum delay of every packet
     * @param max the maximum delay of ordinary packets
     * @param outlierRate the probability that a packet takes up to {@code maxOutlier} instead
     */
    public record Delay(Duration min, Duration max, double outlierRate, Duration maxOutlier) {}

    /**
     * @param dropRate a datagram is lost; lost stream data is retransmitted after 200 milliseconds and then with
     *     increasing delays
     * @param duplicateRate a datagram arrives twice, with independent delays
     * @param breakRate a connection ends at any byte of a write, and both sides are notified
     */
    public record Loss(double dropRate, double duplicateRate, double breakRate) {
        public static final Loss NONE = new Loss(0, 0, 0);
    }

    /** A healthy link with this round-trip time, plus the jitter of a local network. */
    public static Link withRoundTrip(Duration roundTrip) {
        Duration oneWay = roundTrip.dividedBy(2);
        return HEALTHY.with(
                new Delay(oneWay.plus(HEALTHY.delay.min), oneWay.plus(HEALTHY.delay.max), 0, Duration.ZERO));
    }

    /** This link with other delays. */
    public Link with(Delay newDelay) {
        return new Link(newDelay, loss);
    }

    /** This link with other losses. */
    public Link with(Loss newLoss) {
        return new Link(delay, newLoss);
    }
}
