package io.gramme.node.app;

import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import java.util.function.Supplier;

/**
 * The metrics of a node's components.
 *
 * @param storage called once for each storage thread
 */
public record NodeMetrics(
        MembershipMetrics membership,
        CoordinatorMetrics coordinator,
        AdmissionMetrics admission,
        HandoffMetrics handoff,
        AntiEntropyMetrics antiEntropy,
        BackgroundMetrics background,
        PurgeMetrics purge,
        Supplier<StorageMetrics> storage,
        ObjectiveMetrics objectives) {
    /** Records nothing. */
    public static final NodeMetrics NONE = new NodeMetrics(
            MembershipMetrics.NONE,
            CoordinatorMetrics.NONE,
            AdmissionMetrics.NONE,
            HandoffMetrics.NONE,
            AntiEntropyMetrics.NONE,
            BackgroundMetrics.NONE,
            PurgeMetrics.NONE);

    /** Creates a set without storage and objective metrics. */
    public NodeMetrics(
            MembershipMetrics membership,
            CoordinatorMetrics coordinator,
            AdmissionMetrics admission,
            HandoffMetrics handoff,
            AntiEntropyMetrics antiEntropy,
            BackgroundMetrics background,
            PurgeMetrics purge) {
        this(
                membership,
                coordinator,
                admission,
                handoff,
                antiEntropy,
                background,
                purge,
                () -> StorageMetrics.NONE,
                ObjectiveMetrics.NONE);
    }

    static NodeMetrics of(DropwizardMetrics metrics) {
        return new NodeMetrics(
                metrics.membership(),
                metrics.coordinator(),
                metrics.admission(),
                metrics.handoff(),
                metrics.antiEntropy(),
                metrics.background(),
                metrics.purge(),
                metrics::storage,
                metrics.objectives());
    }
}
