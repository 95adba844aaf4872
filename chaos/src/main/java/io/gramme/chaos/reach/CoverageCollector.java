package io.gramme.chaos.reach;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.MessageTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;

/** Collects the coverage events of one simulated cluster. */
public final class CoverageCollector {
    private final CoverageCounts reached = new CoverageCounts();

    /** Returns the metrics to give to the cluster's nodes. */
    public NodeMetrics metrics() {
        return CoverageMetrics.of(reached);
    }

    /** Returns a tap for the cluster's messages and disks, which delegates to {@code next}. */
    public MessageTap tap(MessageTap next, Cluster cluster) {
        Replicas replicas = new Replicas(cluster);
        return new CoverageTap(reached, next, (key, record) -> isHeld(replicas, key, record));
    }

    private static boolean isHeld(Replicas replicas, Key key, KeyRecord record) {
        return replicas.of(key).values().stream()
                .map(Replicas.Copy::record)
                .anyMatch(held -> held != null && held.context().covers(record.context()));
    }

    /** Counts an event that is observed outside the nodes. */
    public void count(CoverageEvent event) {
        reached.count(event);
    }

    /** Records that a feature or fault without a coverage event took effect. */
    public void report(Aspect aspect) {
        reached.report(aspect);
    }

    /** Returns how often an event has occurred so far. */
    public long of(CoverageEvent event) {
        return reached.of(event);
    }

    /** Ends the run and returns its counts. */
    public CoverageCounts finish(Cluster cluster) {
        for (SimNode<RunningNode> machine : cluster.machines()) {
            machine.fatalFaults().forEach(fault -> reached.count(CoverageEvent.FAULT_STOPPED_A_NODE));
            if (machine.isRunning() && machine.process().generation() > 0) {
                reached.count(CoverageEvent.GENERATION_RAISED);
            }
        }
        return reached;
    }
}
