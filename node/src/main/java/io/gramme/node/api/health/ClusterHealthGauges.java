package io.gramme.node.api.health;

import io.gramme.node.base.isolation.FailingKey;
import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.ClusterHealthSample.MemberProblem;
import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts the result of {@code GET /health/cluster} to metric values. */
public final class ClusterHealthGauges {
    private ClusterHealthGauges() {}

    /** Computes the current values. */
    public static ClusterHealthSample sample(ClusterView view, HealthInputs inputs, long oldestHintSeconds) {
        Ring ring = view.ring();
        if (ring == null) {
            return new ClusterHealthSample(0, 0, 0, List.of(), oldestHintSeconds, null);
        }
        ClusterHealth health = ClusterHealth.of(view, ring, inputs);
        List<MemberProblem> problems = health.reasons().stream()
                .map(reason -> new MemberProblem(reason.member(), reason.reason()))
                .toList();
        return new ClusterHealthSample(
                        health.healthy(),
                        health.degraded(),
                        // A removed node knows nothing about the cluster, and must not raise the alert for its quorums.
                        view.otherClusterEvidence().isRemoved(ring, view.self()) ? 0 : health.withoutQuorum(),
                        problems,
                        oldestHintSeconds,
                        backupSample(inputs.backup()))
                .with(outlook(health, SingleFailures.of(view, ring, inputs)));
    }

    private static ClusterHealthSample.Outlook outlook(ClusterHealth health, SingleFailures failures) {
        Map<String, Boolean> risks = new TreeMap<>();
        for (SingleFailures.Kind kind : SingleFailures.Kind.values()) {
            risks.put(kind.text(), failures.has(kind));
        }
        List<MemberProblem> warnings = health.warnings().stream()
                .map(warning -> new MemberProblem(
                        warning.reason().member(), warning.reason().reason()))
                .toList();
        return new ClusterHealthSample.Outlook(warnings, risks);
    }

    public static ClusterHealthSample.KeyFailures sampleOf(FailingKey failing) {
        Key key = failing.key();
        String bucket = key == null ? "" : new String(key.bucket(), StandardCharsets.UTF_8);
        String name = key == null ? "" : key.toString().substring(bucket.length() + 1);
        return new ClusterHealthSample.KeyFailures(bucket, name, failing.work().text(), failing.failures());
    }

    private static ClusterHealthSample.@Nullable Backup backupSample(BackupStatus backup) {
        return backup.lagMillis().isEmpty()
                ? null
                : new ClusterHealthSample.Backup(
                        backup.lagMillis().getAsLong() / 1_000,
                        backup.damagedObjects().size());
    }
}
