package io.gramme.node.cluster.membership;

import io.gramme.gossip.Counters;
import io.gramme.node.base.metrics.MembershipMetrics;

/** Adds the increments of the gossip state machine's counters to the metrics. Confined to the control loop. */
final class GossipCounts {
    private final MembershipMetrics metrics;
    private long refused;
    private long probesFailed;
    private long refutations;

    GossipCounts(MembershipMetrics metrics) {
        this.metrics = metrics;
    }

    void take(Counters counters) {
        long dropped = counters.droppedOtherCluster() + counters.droppedUnsigned() + counters.droppedMalformed();
        for (; refused < dropped; refused++) {
            metrics.packetRefused();
        }
        for (; probesFailed < counters.probesFailed(); probesFailed++) {
            metrics.probeFailed();
        }
        for (; refutations < counters.refutations(); refutations++) {
            metrics.refuted();
        }
    }
}
