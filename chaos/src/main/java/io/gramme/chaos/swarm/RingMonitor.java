package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/** Counts coverage events for moves by comparing successive rings. */
final class RingMonitor {
    private final Cluster cluster;
    private final CoverageCollector coverage;
    private @Nullable Ring newestRing;
    private boolean wasRunning;

    RingMonitor(Cluster cluster, CoverageCollector coverage) {
        this.cluster = cluster;
        this.coverage = coverage;
    }

    /** Checks whether any node has a newer ring than at the last call. */
    void poll() {
        Ring before = newestRing;
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            if (ring != null && (newestRing == null || ring.epoch().isAfter(newestRing.epoch()))) {
                newestRing = ring;
            }
        }
        Ring after = newestRing;
        if (before != null && after != null && after.epoch().isAfter(before.epoch())) {
            compare(before, after);
        }
    }

    private void compare(Ring before, Ring after) {
        for (int p = 0; p < before.shape().partitions().count(); p++) {
            ReplicaSet target = before.target(p);
            if (!target.isEmpty() && after.current(p).equals(target)) {
                coverage.count(CoverageEvent.PARTITION_SWITCHED);
            } else if (!target.isEmpty() && !after.target(p).equals(target)) {
                coverage.count(CoverageEvent.MOVE_REPLACED);
            }
        }
        if (after.level().number() > before.level().number()) {
            coverage.count(CoverageEvent.LEVEL_RAISED);
        }
        if (after.members().departed().size() > before.members().departed().size()) {
            coverage.count(CoverageEvent.MEMBER_REMOVED);
        }
    }

    void beforeFault(int machine) {
        wasRunning = cluster.machine(machine).isRunning();
    }

    void afterFault(int machine) {
        Ring ring = newestRing;
        boolean moving = ring != null && ring.ownership().movingCount() > 0;
        if (moving && wasRunning && !cluster.machine(machine).isRunning()) {
            coverage.count(CoverageEvent.DIED_IN_MID_MOVE);
        }
    }
}
