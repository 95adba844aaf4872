package io.gramme.node.app;

import io.gramme.node.api.health.ClusterHealthGauges;
import io.gramme.node.api.health.HealthInputs;
import io.gramme.node.api.health.LinkSurvey;
import io.gramme.node.api.health.ReplicationLag;
import io.gramme.node.api.health.SingleFailures;
import io.gramme.node.api.health.UnmetCondition;
import io.gramme.node.base.metrics.BucketUsage;
import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.Staleness;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.topology.ReplacementStatus;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.node.replication.repair.Agreement;
import io.gramme.node.store.storage.engine.Engine;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Collects a node's signals from its components, for the admin routes, the metrics and the simulator. Control loop only. */
public final class NodeHealth {
    private NodeHealth() {}

    /** Returns the reasons why the node is not ready; empty if it is ready. */
    public static List<UnmetCondition> unmetConditions(Node node) {
        return Readiness.unmetConditions(node);
    }

    /** Returns the current values of the health metrics. */
    public static ClusterHealthSample sample(Node node) {
        ReplacementStatus.Outage outage = node.rebalancer().replacement().outage();

        return ClusterHealthGauges.sample(node.views(0).current(), inputs(node), oldestHintSeconds(node))
                .with(node.shards.failingKeys().stream()
                        .map(ClusterHealthGauges::sampleOf)
                        .toList())
                .with(staleness(node), outage != null && outage.overdue())
                .withUsage(node.shards.usage().existingBuckets());
    }

    /** Returns the single failures that the cluster would not survive or not heal. The node must have a ring. */
    public static SingleFailures singleFailures(Node node) {
        ClusterView view = view(node);
        return SingleFailures.of(view, Objects.requireNonNull(view.ring()), inputs(node));
    }

    public static LinkSurvey linkSurvey(Node node) {
        return new LinkSurvey(node.views(0), node.transport(0), () -> unmetConditions(node), () -> inputs(node), () -> {
            Engine engine = node.engine();
            return engine != null && engine.hasUnsavedRecords();
        });
    }

    static HealthInputs inputs(Node node) {
        CoordinatorSettings quorums = ShardAdapters.coordinatorSettings(node.config, node.ports.maxRecordBytes());
        Map<CoordinatorSettings, String> bucketQuorums = new HashMap<>();
        node.metadataMaps.buckets().forEach((name, settings) -> {
            if (!settings.policy().isDropped()) {
                bucketQuorums.putIfAbsent(quorums.withQuorumsOf(settings), new String(name, StandardCharsets.UTF_8));
            }
        });
        bucketQuorums.remove(quorums);
        return new HealthInputs(
                quorums,
                node.membership().reports().unjoinedWithKeys(),
                lag(node),
                node.rebalancer().replacement(),
                node.metadataMaps.backup().status(),
                new HealthInputs.Local(
                        node.config.node().name(),
                        Version.TEXT,
                        node.shards.usage().warnings(),
                        node.events().warnings(),
                        node.audit().isFailing(),
                        bucketQuorums));
    }

    /** Thread-safe. */
    static ReplicationLag lag(Node node) {
        return new ReplicationLag(node.regionStatus(), node.config.regions().maxLag());
    }

    static Staleness staleness(Node node) {
        Agreement agreement = node.shards.repair().agreement();
        long nowNanos = node.clock().monotonicNanos();
        // Rounded up, because it is a bound.
        long exchangeSeconds = agreement.oldestStartNanos().stream()
                .map(startNanos -> (nowNanos - startNanos) / 1_000_000_000L + 1)
                .sum();
        return new Staleness(
                node.requests().comparedReads(),
                agreement.pairs(),
                agreement.uncompared(),
                Math.max(exchangeSeconds, oldestHintSeconds(node)));
    }

    private static long oldestHintSeconds(Node node) {
        return node.shards.hints().totalsByTarget().stream()
                .mapToLong(HintTarget::oldestAgeSeconds)
                .max()
                .orElse(0);
    }

    /** Returns each bucket's usage of the node. */
    public static List<BucketUsage> usage(Node node) {
        return node.shards.usage().buckets();
    }

    /** Returns the node's view of its peers. */
    public static ClusterView view(Node node) {
        return node.views(0).current();
    }
}
