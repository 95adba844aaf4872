package io.gramme.node.api.http.admin;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.ring.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Tracks when this node first observed each health problem. Confined to the control loop. */
final class HealthProblemTracker {
    private final Supplier<List<String>> unjoinedWithKeys;
    private final Supplier<ReplicationLag> lag;
    private final Clock clock;
    private Map<Cause, Long> startMillisByCause = new HashMap<>();

    private record Cause(String member, String reason) {}

    /** @param unjoinedWithKeys the names of live nodes that hold keys but are not ring members */
    HealthProblemTracker(
            ClusterViews views, Supplier<List<String>> unjoinedWithKeys, Supplier<ReplicationLag> lag, Clock clock) {
        this.lag = lag;
        this.unjoinedWithKeys = unjoinedWithKeys;
        this.clock = clock;
        views.onChange((before, after) -> {
            if (after.ring() != null) {
                evaluate(after, after.ring());
            }
        });
    }

    /** Computes the current health and updates the start times. */
    ClusterHealth evaluate(ClusterView view, Ring ring) {
        ClusterHealth health = ClusterHealth.of(view, ring, unjoinedWithKeys.get(), lag.get());
        Map<Cause, Long> current = new HashMap<>();
        for (HealthReason reason : health.reasons()) {
            Cause cause = new Cause(reason.member(), reason.reason());
            current.put(cause, startMillisByCause.getOrDefault(cause, clock.wallMillis()));
        }
        startMillisByCause = current;
        return health;
    }

    /** Returns when a problem of the latest {@link #evaluate} began, in milliseconds since the Unix epoch. */
    long sinceMillis(HealthReason reason) {
        return startMillisByCause.getOrDefault(new Cause(reason.member(), reason.reason()), clock.wallMillis());
    }
}
