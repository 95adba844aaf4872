package io.gramme.chaos.swarm;

import io.gramme.chaos.backup.BackupTraffic;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.feed.FeedConsumers;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.strong.StrongClients;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Derives the conditions and the buckets of a run's consumers and backup from its plan. */
final class FeedTraffic {
    private FeedTraffic() {}

    static FeedConsumers consumers(
            SwarmPlan plan, Oracle oracle, Workload workload, DocumentClients documents, StrongClients strong) {
        return new FeedConsumers(
                workload.cluster(),
                conditions(plan, consumerRegion(plan)),
                observers(oracle, workload, documents, strong));
    }

    static BackupTraffic backup(
            SwarmPlan plan, Oracle oracle, Workload workload, DocumentClients documents, StrongClients strong) {
        return new BackupTraffic(
                workload.cluster(), region -> conditions(plan, region), observers(oracle, workload, documents, strong));
    }

    private static FeedConsumers.Conditions conditions(SwarmPlan plan, String region) {
        RetentionPeriods retention = Objects.requireNonNullElse(plan.shape().retention(), RetentionPeriods.UNLIMITED);
        return new FeedConsumers.Conditions(
                plan.purges(),
                plan.clocksAgree(),
                !plan.losesData() && !plan.changesRing(),
                plan.isFaultless() && !plan.trims(),
                retention.ledgerKeep().toMillis(),
                region);
    }

    private static FeedConsumers.Observers observers(
            Oracle oracle, Workload workload, DocumentClients documents, StrongClients strong) {
        return new FeedConsumers.Observers(
                oracle,
                workload.readCheck(),
                documents,
                strong,
                () -> Stream.concat(oracle.keys().stream(), documents.keys().stream())
                        .toList(),
                workload::count);
    }

    /** Prefers a region that is restored. A plan without a surviving region has no consumers. */
    private static String consumerRegion(SwarmPlan plan) {
        for (Step step : plan.steps()) {
            if (step.action() == Action.REGION_RESTORE && plan.seed() % 4 != 0) {
                return plan.shape().topology().regionOf(step.machine());
            }
        }
        List<String> survivingRegions = plan.survivingRegions();
        return survivingRegions.isEmpty()
                ? ""
                : survivingRegions.get(Math.floorMod(plan.seed(), survivingRegions.size()));
    }

    /** The buckets from which a consumer chooses its own. */
    static List<String> buckets(SwarmPlan plan) {
        return plan.steps().stream().map(Step::action).anyMatch(Action::isDocumentOperation)
                ? List.of("kv", Cluster.LWW_BUCKET, DocumentClients.BUCKET, DocumentClients.BUCKET)
                : List.of("kv", "kv", Cluster.LWW_BUCKET);
    }
}
