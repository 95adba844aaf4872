package io.gramme.node.api.health;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Tracks when this node first observed each health problem. Confined to the control loop. */
public final class HealthProblemTracker {
    private final Supplier<HealthInputs> inputs;
    private final Clock clock;
    private Map<Cause, Long> startMillisByCause = new HashMap<>();

    private record Cause(String member, String reason) {}

    public HealthProblemTracker(ClusterViews views, Supplier<HealthInputs> inputs, Clock clock) {
        this.inputs = inputs;
        this.clock = clock;
        views.onChange((before, after) -> {
            if (after.ring() != null) {
                evaluate(after, after.ring());
            }
        });
    }

    /** Computes the current health and updates the start times. */
    public ClusterHealth evaluate(ClusterView view, Ring ring) {
        ClusterHealth health = ClusterHealth.of(view, ring, inputs.get());
        Map<Cause, Long> current = new HashMap<>();
        List<HealthReason> reasons = new ArrayList<>(health.reasons());
        health.warnings().forEach(warning -> reasons.add(warning.reason()));
        for (HealthReason reason : reasons) {
            Cause cause = new Cause(reason.member(), reason.reason());
            current.put(cause, startMillisByCause.getOrDefault(cause, clock.wallMillis()));
        }
        startMillisByCause = current;
        return health;
    }

    /** Returns when a problem of the latest {@link #evaluate} began, in milliseconds since the Unix epoch. */
    public long sinceMillis(HealthReason reason) {
        return startMillisByCause.getOrDefault(new Cause(reason.member(), reason.reason()), clock.wallMillis());
    }
}
