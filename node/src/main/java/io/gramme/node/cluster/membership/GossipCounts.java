package io.gramme.node.cluster.membership;

import io.gramme.gossip.Counters;
import io.gramme.gossip.Gossip;
import io.gramme.gossip.MemberState;
import io.gramme.node.base.metrics.MembershipMetrics;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reports the gossip state machine's members, health and counters as metrics. Confined to the control loop. */
final class GossipCounts {
    private final MembershipMetrics metrics;
    private long refused;
    private long probesFailed;
    private long refutations;

    GossipCounts(MembershipMetrics metrics) {
        this.metrics = metrics;
    }

    /** Both arguments are {@code null} until the cluster is known. */
    void report(@Nullable Gossip machine, @Nullable KnownRing known) {
        Map<MemberState, Integer> counts = new EnumMap<>(MemberState.class);
        if (machine != null) {
            machine.members().forEach(member -> counts.merge(member.state(), 1, Integer::sum));
            take(machine.counters());
        }
        for (MemberState state : MemberState.values()) {
            metrics.members(GossipConversions.counted(state), counts.getOrDefault(state, 0));
        }
        metrics.healthScore(machine == null ? 0 : machine.localHealth());
        metrics.epoch(known == null ? 0 : known.ring().epoch().number());
    }

    /** Adds the increments since the last call to the metrics. */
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
