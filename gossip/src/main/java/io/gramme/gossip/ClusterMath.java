package io.gramme.gossip;

/** The protocol's formulas, in which n is the number of present members, including this one. */
final class ClusterMath {
    private static final int PUSH_PULL_THRESHOLD = 32;

    private ClusterMath() {}

    /** mult * max(1, log10 n) * interval. */
    static long minSuspicionMillis(GossipConfig config, int n) {
        double scale = Math.max(1.0, Math.log10(Math.max(1, n)));
        return (long) (config.suspicionMult() * scale * config.probeIntervalMillis());
    }

    /** The independent confirmations that reduce a suspicion timeout to its minimum; 0 if n is too small. */
    static int expectedConfirmations(GossipConfig config, int n) {
        int expected = Math.max(0, config.suspicionMult() - 2);
        return n - 2 < expected ? 0 : expected;
    }

    /** max - (max - min) * ln(c + 1) / ln(k + 1), not below min (Lifeguard §IV-B). */
    static long suspicionMillis(int confirmations, int expected, long minMillis, long maxMillis) {
        if (expected < 1) {
            return minMillis;
        }
        double fraction = Math.log(confirmations + 1.0) / Math.log(expected + 1.0);
        return Math.max(minMillis, (long) Math.floor(maxMillis - fraction * (maxMillis - minMillis)));
    }

    /** mult * ceil(log10(n + 1)) (SWIM §4.1: lambda log n). */
    static int retransmitLimit(GossipConfig config, int n) {
        return config.retransmitMult() * (int) Math.ceil(Math.log10(n + 1.0));
    }

    /** The push-pull interval. It grows with n, so that the cluster's total exchanges grow as n / log n. */
    static long pushPullMillis(GossipConfig config, int n) {
        if (n <= PUSH_PULL_THRESHOLD) {
            return config.pushPullMillis();
        }
        double doublings = Math.log(n / (double) PUSH_PULL_THRESHOLD) / Math.log(2);
        return config.pushPullMillis() * (1L + (long) Math.ceil(doublings));
    }
}
