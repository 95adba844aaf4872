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
     * @param least of every packet
     * @param most of ordinary packets
     * @param outliers probability of a packet that takes up to {@code mostOutlier} instead
     */
    public record Delay(Duration least, Duration most, double outliers, Duration mostOutlier) {}

    /**
     * @param drop a datagram vanishes; what is lost of a stream is sent again, after 200 milliseconds and then after ever
     *     longer waits
     * @param duplicate a datagram arrives twice, each with a delay of its own
     * @param breaks a connection ends with a write, at any of its bytes, and both sides are told
     */
    public record Loss(double drop, double duplicate, double breaks) {
        public static final Loss NONE = new Loss(0, 0, 0);
    }

    /** A healthy link with this round-trip time, plus the jitter of a local network. */
    public static Link withRoundTrip(Duration roundTrip) {
        Duration half = roundTrip.dividedBy(2);
        return HEALTHY.with(new Delay(half.plus(HEALTHY.delay.least), half.plus(HEALTHY.delay.most), 0, Duration.ZERO));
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
