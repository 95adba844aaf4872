package io.gramme.chaos.system.hosts;

/**
 * The loss and delay in one direction between two hosts.
 *
 * @param lossRate the fraction of frames that are dropped, from 0 to 1
 * @param delayMillis the delay of the remaining frames
 */
record Link(double lossRate, int delayMillis) {
    static final Link HEALTHY = new Link(0, 0);
    static final Link CUT = new Link(1, 0);

    Link {
        if (!(lossRate >= 0 && lossRate <= 1) || delayMillis < 0) {
            throw new IllegalArgumentException("invalid link: " + lossRate + " lost, " + delayMillis + " ms");
        }
    }
}
