package io.gramme.gossip;

/**
 * The protocol's parameters, in which n is the number of present members. All times are in milliseconds.
 *
 * @param probeIntervalMillis the interval between probes; multiplied by (local health score + 1)
 * @param probeTimeoutMillis the time to wait for a direct ack before probing indirectly; not multiplied
 * @param indirectProbes the number of helpers for an indirect probe, in addition to one TCP ping
 * @param suspicionMult the minimum suspicion timeout is mult * max(1, log10 n) * probe interval
 * @param suspicionMaxMult the maximum suspicion timeout, as a multiple of the minimum
 * @param retransmitMult each member sends a change mult * ceil(log10(n + 1)) times
 * @param gossipIntervalMillis the interval between gossip rounds while there are changes to spread
 * @param gossipFanout the number of recipients per round
 * @param gossipToDeadMillis how long dead members still receive gossip, so that they can refute
 * @param pushPullMillis the interval between full state exchanges; multiplied by 1 + ceil(log2(n / 32)) above 32
 *     members
 * @param reconnectMillis the interval between attempts to reach one dead member and one absent seed
 * @param seedRetryMillis the reconnect interval while no other member is present
 * @param forgetMillis how long dead and departed members are kept; ring members are kept indefinitely
 * @param stallMillis the delay of an event at which this process is considered to have been paused
 */
public record GossipConfig(
        int probeIntervalMillis,
        int probeTimeoutMillis,
        int indirectProbes,
        int suspicionMult,
        int suspicionMaxMult,
        int retransmitMult,
        int gossipIntervalMillis,
        int gossipFanout,
        int gossipToDeadMillis,
        int pushPullMillis,
        int reconnectMillis,
        int seedRetryMillis,
        long forgetMillis,
        int stallMillis) {
    private static final long THREE_DAYS_MILLIS = 72L * 3_600_000;

    public GossipConfig {
        Bounds.require(probeTimeoutMillis > 0, "the probe timeout must be positive");
        Bounds.require(probeIntervalMillis > probeTimeoutMillis, "the probe interval must exceed the probe timeout");
        Bounds.require(indirectProbes >= 0, "the number of indirect probes must not be negative");
        Bounds.require(suspicionMult >= 1 && suspicionMaxMult >= 1, "suspicion multipliers must be at least 1");
        Bounds.require(retransmitMult >= 1, "the retransmit multiplier must be at least 1");
        Bounds.require(
                gossipIntervalMillis > 0 && gossipFanout > 0, "the gossip interval and fan-out must be positive");
        Bounds.require(gossipToDeadMillis >= 0, "gossipToDeadMillis must not be negative");
        Bounds.require(pushPullMillis > 0 && reconnectMillis > 0 && seedRetryMillis > 0, "intervals must be positive");
        Bounds.require(forgetMillis > 0 && stallMillis > 0, "forgetMillis and stallMillis must be positive");
    }

    /** The settings for a single site, from memberlist's LAN defaults. */
    public static GossipConfig lan() {
        return new GossipConfig(
                1_000, 500, 3, 4, 6, 4, 200, 3, 30_000, 30_000, 30_000, 1_000, THREE_DAYS_MILLIS, 1_000);
    }
}
