package io.gramme.node.cluster.membership;

import io.gramme.gossip.Counters;
import io.gramme.gossip.Gossip;
import io.gramme.gossip.MemberState;
import io.gramme.node.base.metrics.MembershipMetrics;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reports the gossip state machine's members, health and counters as metrics. Confined to the control loop. */
final class GossipMetrics {
    private final MembershipMetrics metrics;
    private long packetsRefused;
    private long probesFailed;
    private long refutations;

    GossipMetrics(MembershipMetrics metrics) {
        this.metrics = metrics;
    }

    /** Both arguments are {@code null} until the cluster is known. */
    void report(@Nullable Gossip gossip, @Nullable KnownRing knownRing) {
        Map<MemberState, Integer> counts = new EnumMap<>(MemberState.class);
        if (gossip != null) {
            gossip.members().forEach(member -> counts.merge(member.state(), 1, Integer::sum));
            reportCounters(gossip.counters());
        }
        for (MemberState state : MemberState.values()) {
            metrics.members(GossipConversions.toMetricState(state), counts.getOrDefault(state, 0));
        }
        metrics.healthScore(gossip == null ? 0 : gossip.localHealth());
        metrics.epoch(knownRing == null ? 0 : knownRing.ring().epoch().number());
    }

    /** Adds the increments since the last call to the metrics. */
    void reportCounters(Counters counters) {
        long dropped = counters.droppedOtherCluster() + counters.droppedUnsigned() + counters.droppedMalformed();
        for (; packetsRefused < dropped; packetsRefused++) {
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
