package io.gramme.node.api.http.admin;

import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.ClusterHealthSample.Trouble;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.ring.Ring;
import java.util.List;

/** Converts the result of {@code GET /health/cluster} to metric values. */
public final class ClusterHealthGauges {
    private ClusterHealthGauges() {}

    /**
     * Computes the current values.
     *
     * @param unjoinedWithKeys the names of live nodes that hold keys but are not ring members
     * @param hints the pending hints by target node
     */
    public static ClusterHealthSample of(
            ClusterView view, List<String> unjoinedWithKeys, List<HintTarget> hints, ReplicationLag lag) {
        long oldest = hints.stream().mapToLong(HintTarget::oldestSeconds).max().orElse(0);
        Ring ring = view.ring();
        if (ring == null) {
            return new ClusterHealthSample(0, 0, 0, List.of(), oldest);
        }
        ClusterHealth health = ClusterHealth.of(view, ring, unjoinedWithKeys, lag);
        List<Trouble> problems = health.reasons().stream()
                .map(reason -> new Trouble(reason.member(), reason.reason()))
                .toList();
        return new ClusterHealthSample(health.whole(), health.degraded(), health.withoutQuorum(), problems, oldest);
    }
}
