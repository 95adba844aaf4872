package io.gramme.node.base.metrics.dropwizard;

import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.ClusterHealthSample.Trouble;
import java.util.HashSet;
import java.util.Set;

/** Publishes cluster health. A problem has a series only while it lasts, so a healthy cluster has none. */
final class ClusterRecorder {
    private final Instruments instruments;
    private final Instruments.Level whole;
    private final Instruments.Level degraded;
    private final Instruments.Level withoutQuorum;
    private final Instruments.Level oldestHint;
    private Set<Trouble> published = Set.of();

    ClusterRecorder(Instruments instruments) {
        this.instruments = instruments;
        this.whole = instruments.level(Families.PARTITIONS, "whole");
        this.degraded = instruments.level(Families.PARTITIONS, "degraded");
        this.withoutQuorum = instruments.level(Families.PARTITIONS, "without_quorum");
        this.oldestHint = instruments.level(Families.HINTS_OLDEST);
    }

    synchronized void publish(ClusterHealthSample now) {
        whole.set(now.whole());
        degraded.set(now.degraded());
        withoutQuorum.set(now.withoutQuorum());
        oldestHint.set(now.oldestHintSeconds());
        Set<Trouble> problems = new HashSet<>(now.problems());
        for (Trouble over : published) {
            if (!problems.contains(over)) {
                instruments.remove(Families.TROUBLES, over.member(), over.reason());
            }
        }
        problems.forEach(one ->
                instruments.level(Families.TROUBLES, one.member(), one.reason()).set(1));
        published = problems;
    }
}
