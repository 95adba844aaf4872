package io.gramme.node.base.metrics.dropwizard;

import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.ClusterHealthSample.KeyFailures;
import io.gramme.node.base.metrics.ClusterHealthSample.MemberProblem;
import java.util.List;

/** Publishes cluster health. A problem has a series only while it lasts, so a healthy cluster has none. */
final class ClusterRecorder {
    private final Instruments instruments;
    private final UsageRecorder usage;
    private final Instruments.SettableGauge fullyAvailable;
    private final Instruments.SettableGauge degraded;
    private final Instruments.SettableGauge withoutQuorum;
    private final Instruments.SettableGauge oldestHint;
    private List<MemberProblem> published = List.of();
    private List<MemberProblem> publishedWarnings = List.of();
    private List<KeyFailures> publishedKeys = List.of();

    ClusterRecorder(Instruments instruments) {
        this.instruments = instruments;
        this.usage = new UsageRecorder(instruments);
        this.fullyAvailable = instruments.settableGauge(Families.PARTITIONS, "whole");
        this.degraded = instruments.settableGauge(Families.PARTITIONS, "degraded");
        this.withoutQuorum = instruments.settableGauge(Families.PARTITIONS, "without_quorum");
        this.oldestHint = instruments.settableGauge(Families.HINTS_OLDEST);
    }

    synchronized void publish(ClusterHealthSample sample) {
        usage.publish(sample.buckets());
        fullyAvailable.set(sample.fullyAvailable());
        degraded.set(sample.degraded());
        withoutQuorum.set(sample.withoutQuorum());
        oldestHint.set(sample.oldestHintSeconds());
        published = replace(Families.MEMBER_PROBLEMS, published, sample.problems());
        publishedWarnings = replace(
                Families.MEMBER_WARNINGS, publishedWarnings, sample.outlook().warnings());
        sample.outlook()
                .risks()
                .forEach((risk, exists) -> instruments
                        .settableGauge(Families.SINGLE_FAILURE_RISKS, risk)
                        .set(exists ? 1 : 0));
        publishedKeys.forEach(key -> instruments.remove(Families.FAILING_KEYS, key.bucket(), key.key(), key.work()));
        publishedKeys = sample.failingKeys();
        publishedKeys.forEach(key -> instruments
                .settableGauge(Families.FAILING_KEYS, key.bucket(), key.key(), key.work())
                .set(key.count()));
        instruments
                .settableGauge(Families.UNCOMPARED_PAIRS)
                .set(sample.staleness().uncomparedPairs());
        sample.staleness()
                .agreedSecondsAgo()
                .ifPresentOrElse(
                        seconds ->
                                instruments.settableGauge(Families.AGREED_AGE).set(seconds),
                        () -> instruments.remove(Families.AGREED_AGE));
        instruments.settableGauge(Families.REPLACEMENT_OVERDUE).set(sample.copiesOverdue() ? 1 : 0);
        ClusterHealthSample.Backup backup = sample.backup();
        if (backup == null) {
            instruments.remove(Families.BACKUP_LAG);
            instruments.remove(Families.BACKUP_DAMAGED);
        } else {
            instruments.settableGauge(Families.BACKUP_LAG).set(backup.lagSeconds());
            instruments.settableGauge(Families.BACKUP_DAMAGED).set(backup.damagedObjects());
        }
    }

    private List<MemberProblem> replace(Family family, List<MemberProblem> before, List<MemberProblem> problems) {
        before.stream()
                .filter(previous -> !problems.contains(previous))
                .forEach(previous -> instruments.remove(family, previous.member(), previous.reason()));
        problems.forEach(problem -> instruments
                .settableGauge(family, problem.member(), problem.reason())
                .set(1));
        return problems;
    }
}
