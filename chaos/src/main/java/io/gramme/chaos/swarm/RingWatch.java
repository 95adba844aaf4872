package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/** Counts coverage events for moves by comparing successive rings. */
final class RingWatch {
    private final Cluster cluster;
    private final CoverageCollector watch;
    private @Nullable Ring last;
    private boolean ran;

    RingWatch(Cluster cluster, CoverageCollector watch) {
        this.cluster = cluster;
        this.watch = watch;
    }

    /** Checks whether any node has a newer ring than at the last call. */
    void poll() {
        Ring before = last;
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            if (ring != null && (last == null || ring.epoch().isAfter(last.epoch()))) {
                last = ring;
            }
        }
        Ring now = last;
        if (before != null && now != null && now.epoch().isAfter(before.epoch())) {
            compare(before, now);
        }
    }

    private void compare(Ring before, Ring now) {
        for (int p = 0; p < before.shape().partitions().count(); p++) {
            ReplicaSet target = before.target(p);
            if (!target.isEmpty() && now.current(p).equals(target)) {
                watch.count(CoverageEvent.PARTITION_SWITCHED);
            } else if (!target.isEmpty() && !now.target(p).equals(target)) {
                watch.count(CoverageEvent.MOVE_REPLACED);
            }
        }
        if (now.level().number() > before.level().number()) {
            watch.count(CoverageEvent.LEVEL_RAISED);
        }
        if (now.members().departed().size() > before.members().departed().size()) {
            watch.count(CoverageEvent.MEMBER_REMOVED);
        }
    }

    void beforeFault(int machine) {
        ran = cluster.machine(machine).isRunning();
    }

    void afterFault(int machine) {
        Ring now = last;
        boolean moving = now != null && now.ownership().pending() > 0;
        if (moving && ran && !cluster.machine(machine).isRunning()) {
            watch.count(CoverageEvent.DIED_IN_MID_MOVE);
        }
    }
}
