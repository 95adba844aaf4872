package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Changes bucket settings, and checks that no accepted change is lost: in the end all members agree, and each setting
 * has the value of a change that no accepted change of the same setting followed.
 */
final class SettingChanges {
    /** Below this feature level, a change writes all settings of its bucket. */
    private static final int PER_SETTING_LEVEL = 5;

    private static final Duration AGREEMENT_TIMEOUT = Duration.ofMinutes(2);
    private static final long CLOCK_ERROR_NANOS = 100_000_000;

    private final Cluster cluster;
    private final SwarmPlan plan;
    private final Oracle oracle;
    private final Workload workload;
    private final Map<String, List<Change>> changes = new LinkedHashMap<>();

    /** @param acceptedBy the machine that confirmed the change; empty until then */
    private record Change(
            long atNanos, Set<RandomizedSetting> written, BucketSettings after, List<Integer> acceptedBy) {}

    SettingChanges(SwarmPlan plan, Oracle oracle, Workload workload) {
        this.cluster = workload.cluster();
        this.plan = plan;
        this.oracle = oracle;
        this.workload = workload;
    }

    void apply(Step step) {
        if (!cluster.machine(step.machine()).isRunning()
                || !cluster.node(step.machine()).isServing()) {
            return;
        }
        RunningNode node = cluster.node(step.machine());
        Randomness random = step.randomness();
        String bucket = DocumentClients.hasDocumentBucket(node) && random.nextInt(4) == 0
                ? DocumentClients.BUCKET
                : KeySpace.randomBucket(random);
        List<Integer> acceptedBy = new ArrayList<>();
        UnaryOperator<BucketSettings> edit = before -> {
            Change change = randomChange(node, bucket, before, acceptedBy, random);
            changes.computeIfAbsent(bucket, _ -> new ArrayList<>()).add(change);
            workload.readCheck().responderTracker().buckets().onChange(bucket, change.after);
            return change.after;
        };
        node.node()
                .control()
                .execute(() -> node.node()
                        .bucketEditor(0)
                        .change(PagedQuery.bytes(bucket), edit, Deadline.NONE, result -> {
                            if (result instanceof BucketEditor.Saved saved) {
                                acceptedBy.add(step.machine());
                                workload.count(
                                        saved.pending().isEmpty()
                                                ? CoverageEvent.SETTING_CHANGED
                                                : CoverageEvent.SETTING_PENDING);
                            }
                        }));
    }

    private Change randomChange(
            RunningNode node, String bucket, BucketSettings before, List<Integer> acceptedBy, Randomness random) {
        List<RandomizedSetting> choices = choices(bucket);
        Set<RandomizedSetting> written = EnumSet.noneOf(RandomizedSetting.class);
        BucketSettings after = before;
        for (int i = random.nextInt(3); i >= 0; i--) {
            RandomizedSetting setting = choices.get(random.nextInt(choices.size()));
            written.add(setting);
            after = setting.withValue(after, setting.randomValue(before, random));
        }
        Ring ring = node.ring();
        boolean perSetting = ring != null && ring.level().number() >= PER_SETTING_LEVEL;
        return new Change(
                cluster.simulation().loop().nowNanos(),
                perSetting ? written : EnumSet.allOf(RandomizedSetting.class),
                after,
                acceptedBy);
    }

    /** The models of documents and strong keys take the TTL from the request alone. Quorums are chosen more often. */
    private List<RandomizedSetting> choices(String bucket) {
        List<RandomizedSetting> choices = new ArrayList<>(List.of(RandomizedSetting.values()));
        choices.addAll(List.of(RandomizedSetting.R, RandomizedSetting.W));
        if (plan.shape().hasRegions()) {
            choices.addAll(
                    List.of(RandomizedSetting.W, RandomizedSetting.WRITE_REGIONS, RandomizedSetting.WRITE_REGIONS));
        }
        if (bucket.equals(DocumentClients.BUCKET)) {
            choices.removeAll(List.of(RandomizedSetting.TTL, RandomizedSetting.MAX_VALUE_BYTES));
        } else if (plan.hasStrongKeys()) {
            choices.remove(RandomizedSetting.TTL);
        }
        return choices;
    }

    /** Call once the cluster has healed and all members are running. */
    void check() {
        changes.forEach((bucket, history) -> {
            if (!cluster.runUntil(
                    AGREEMENT_TIMEOUT, () -> distinctSettings(bucket).size() == 1)) {
                oracle.reportProblem(
                        "the members disagree on the settings of bucket " + bucket + ": " + distinctSettings(bucket));
                return;
            }
            for (RandomizedSetting setting : RandomizedSetting.values()) {
                check(
                        bucket,
                        setting,
                        history.stream()
                                .filter(change -> change.written.contains(setting))
                                .toList());
            }
        });
    }

    private void check(String bucket, RandomizedSetting setting, List<Change> history) {
        Object value = setting.valueIn(distinctSettings(bucket).get(0));
        List<Change> sources = history.stream()
                .filter(change -> Objects.equals(value, setting.valueIn(change.after)))
                .toList();
        for (Change change : history) {
            if (mustSurvive(change) && sources.stream().noneMatch(source -> mayOverride(source, change))) {
                oracle.reportProblem(
                        "bucket " + bucket + " lost " + setting + "=" + setting.valueIn(change.after) + ", which n"
                                + (change.acceptedBy.get(0) + 1) + " accepted at " + change.atNanos / 1_000_000
                                + " ms; the value is " + value);
            }
        }
    }

    /** Timestamps decide between changes, and two clocks may drift apart by 0.2 %. */
    private boolean mayOverride(Change source, Change accepted) {
        return !plan.clocksAgree() || source.atNanos + CLOCK_ERROR_NANOS + accepted.atNanos / 500 >= accepted.atNanos;
    }

    private boolean mustSurvive(Change change) {
        return change.acceptedBy.stream()
                .anyMatch(machine -> cluster.machine(machine).diskSinceNanos() < change.atNanos
                        && LivenessCheck.isServingMember(cluster, machine));
    }

    private List<BucketSettings> distinctSettings(String bucket) {
        return LivenessCheck.servingMembers(cluster).stream()
                .map(machine -> cluster.node(machine).node().bucketViews(0).settings(PagedQuery.bytes(bucket)))
                .distinct()
                .toList();
    }
}
