package io.gramme.chaos.system.hosts;

/**
 * What becomes of frames on their way from one host to another; the way back has its own.
 *
 * @param lost the share that never arrives, 0 to 1
 * @param delayMillis by which the others come later
 */
record Link(double lost, int delayMillis) {
    static final Link GOOD = new Link(0, 0);
    static final Link CUT = new Link(1, 0);

    Link {
        if (!(lost >= 0 && lost <= 1) || delayMillis < 0) {
            throw new IllegalArgumentException("no link: " + lost + " lost, " + delayMillis + " ms");
        }
    }
}
