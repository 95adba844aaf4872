package io.gramme.gossip;

import java.util.ArrayList;
import java.util.List;

/**
 * The timer of one suspicion (Lifeguard §IV-B, "dynamic suspicion timeout"). It starts long and shortens with each
 * independent confirmation.
 */
final class Suspicion {
    private final int expectedConfirmations;
    private final long minMillis;
    private final long maxMillis;
    /** The counted accusers, starting with the first; at most 1 + expectedConfirmations. */
    private final List<NodeId> accusers = new ArrayList<>();

    private long startMillis;
    /** Whether the final probe before the deadline has been scheduled. */
    private boolean finalProbeScheduled;

    Suspicion(GossipConfig config, int n, NodeId accuser, long now) {
        expectedConfirmations = ClusterMath.expectedConfirmations(config, n);
        minMillis = ClusterMath.minSuspicionMillis(config, n);
        maxMillis = minMillis * config.suspicionMaxMult();
        startMillis = now;
        accusers.add(accuser);
    }

    /** Counts a confirmation. Returns true if it is new and should be disseminated. */
    boolean confirm(NodeId accuser) {
        if (accusers.size() > expectedConfirmations || accusers.contains(accuser)) {
            return false;
        }
        accusers.add(accuser);
        return true;
    }

    long deadlineMillis() {
        return startMillis
                + ClusterMath.suspicionMillis(accusers.size() - 1, expectedConfirmations, minMillis, maxMillis);
    }

    /** The time to probe the suspect once more, in case only this process missed its refutation. */
    long finalProbeMillis(long leadMillis) {
        return finalProbeScheduled ? Long.MAX_VALUE : deadlineMillis() - leadMillis;
    }

    void onFinalProbe() {
        finalProbeScheduled = true;
    }

    /** Restarts the timer, because the suspect acknowledged a probe from this process. */
    void onAck(long now) {
        startMillis = now;
        finalProbeScheduled = false;
    }

    /** Extends the timer by the length of a local pause, during which no refutation could arrive. */
    void extend(long millis) {
        startMillis += millis;
    }
}
