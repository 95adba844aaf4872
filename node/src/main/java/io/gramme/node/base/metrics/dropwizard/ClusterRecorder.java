package io.gramme.node.base.metrics.dropwizard;

import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.ClusterHealthSample.KeyFailures;
import io.gramme.node.base.metrics.ClusterHealthSample.MemberProblem;
import io.gramme.node.base.metrics.Metric;
import io.gramme.node.base.metrics.MetricGroup;
import io.gramme.node.base.metrics.MetricsRegistry;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;
import java.util.List;

/** Publishes cluster health. A problem has a series only while it lasts, so a healthy cluster has none. */
final class ClusterRecorder extends MetricGroup {
    private final Metric<Gauge> partitions = registry.gauge(
            "gramme_ring_partitions",
            "Partitions that have all copies (whole), lack one (degraded), or fail default reads or writes (without_quorum).",
            "state");
    private final Metric<Gauge> memberProblems = registry.gauge(
            "gramme_member_trouble",
            "1 for each current problem that this node sees on a member or region; absent if the cluster is healthy.",
            "member",
            "reason");
    private final Metric<Gauge> memberWarnings = registry.gauge(
            "gramme_member_warning",
            "1 for each current problem that needs an operator, but leaves the cluster healthy.",
            "member",
            "reason");
    private final Metric<Gauge> singleFailureRisks = registry.gauge(
            "gramme_single_failure_risk",
            "1 if the cluster would not survive, or not heal, one more failure of this kind.",
            "risk");
    private final Metric<Gauge> failingKeysMetric = registry.gauge(
            "gramme_failing_key",
            "The failures of one kind of work on a key, for up to 16 keys; absent while no key fails on this node.",
            "bucket",
            "key",
            "work");
    private final Metric<Gauge> uncomparedPairsMetric = registry.gauge(
            "gramme_replicas_uncompared_pairs",
            "Pairs of replicas that this node has yet to compare since it started or the partition moved.");
    private final Metric<Gauge> agreedAge = registry.gauge(
            "gramme_replicas_agreed_age_seconds",
            "Time since the replicas that this node compares last agreed: the age of the least recent complete anti-entropy"
                    + " exchange, or of the oldest hint if greater. Absent until every pair has been compared.");
    private final Metric<Gauge> replacementOverdue = registry.gauge(
            "gramme_replacement_overdue",
            "1 while a member has been down for longer than the replacement delay, and no plan restores its copies.");
    private final Metric<Gauge> backupLag = registry.gauge(
            "gramme_backup_lag_seconds",
            "How far the backup is behind; during the first copy, the time since it advanced. Absent unless backups are on.");
    private final Metric<Gauge> backupDamaged = registry.gauge(
            "gramme_backup_damaged_objects",
            "Damaged or missing objects that a verification reported within 24 hours, up to 20. Absent unless backups are on.");
    private final UsageRecorder usage = new UsageRecorder(registry);
    private final Gauge fullyAvailable = partitions.series("whole");
    private final Gauge degraded = partitions.series("degraded");
    private final Gauge withoutQuorum = partitions.series("without_quorum");
    private final Gauge oldestHint = registry.gauge(
                    "gramme_hints_oldest_seconds", "Age of the oldest pending hint, accurate to a minute.")
            .series();
    private List<MemberProblem> published = List.of();
    private List<MemberProblem> publishedWarnings = List.of();
    private List<KeyFailures> publishedKeys = List.of();

    ClusterRecorder(MetricsRegistry registry) {
        super(registry);
    }

    synchronized void publish(ClusterHealthSample sample) {
        usage.publish(sample.buckets());
        fullyAvailable.set(sample.fullyAvailable());
        degraded.set(sample.degraded());
        withoutQuorum.set(sample.withoutQuorum());
        oldestHint.set(sample.oldestHintSeconds());
        published = replace(memberProblems, published, sample.problems());
        publishedWarnings =
                replace(memberWarnings, publishedWarnings, sample.outlook().warnings());
        sample.outlook()
                .risks()
                .forEach((risk, exists) -> singleFailureRisks.series(risk).set(exists ? 1 : 0));
        publishedKeys.forEach(key -> failingKeysMetric.remove(key.bucket(), key.key(), key.work()));
        publishedKeys = sample.failingKeys();
        publishedKeys.forEach(key ->
                failingKeysMetric.series(key.bucket(), key.key(), key.work()).set(key.count()));
        uncomparedPairsMetric.series().set(sample.staleness().uncomparedPairs());
        sample.staleness()
                .agreedSecondsAgo()
                .ifPresentOrElse(seconds -> agreedAge.series().set(seconds), () -> agreedAge.remove());
        replacementOverdue.series().set(sample.copiesOverdue() ? 1 : 0);
        ClusterHealthSample.Backup backup = sample.backup();
        if (backup == null) {
            backupLag.remove();
            backupDamaged.remove();
        } else {
            backupLag.series().set(backup.lagSeconds());
            backupDamaged.series().set(backup.damagedObjects());
        }
    }

    private List<MemberProblem> replace(
            Metric<Gauge> metric, List<MemberProblem> before, List<MemberProblem> problems) {
        before.stream()
                .filter(previous -> !problems.contains(previous))
                .forEach(previous -> metric.remove(previous.member(), previous.reason()));
        problems.forEach(
                problem -> metric.series(problem.member(), problem.reason()).set(1));
        return problems;
    }
}
