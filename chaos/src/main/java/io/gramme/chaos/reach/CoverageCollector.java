package io.gramme.chaos.reach;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.MessageTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.util.function.Consumer;

/** Collects the coverage events of one simulated cluster. */
public final class CoverageCollector {
    private final CoverageCounts counts = new CoverageCounts();

    /** Returns the metrics to give to the cluster's nodes. */
    public NodeMetrics metrics() {
        return CoverageMetrics.of(counts);
    }

    /** Returns a tap for the cluster's messages and disks, which delegates to {@code next}. */
    public MessageTap tap(MessageTap next, Cluster cluster) {
        ReplicaInspector replicas = new ReplicaInspector(cluster);
        return new CoverageTap(counts, next, (key, record) -> isStoredOnOwner(replicas, key, record));
    }

    private static boolean isStoredOnOwner(ReplicaInspector replicas, Key key, KeyRecord record) {
        return replicas.copiesOf(key).values().stream()
                .map(ReplicaInspector.Copy::record)
                .anyMatch(stored -> stored != null && stored.context().covers(record.context()));
    }

    /** Sets the listener for each event, which is called in the middle of the task that causes it. */
    public void setListener(Consumer<CoverageEvent> listener) {
        counts.setListener(listener);
    }

    /** Counts an event that is observed outside the nodes. */
    public void count(CoverageEvent event) {
        counts.count(event);
    }

    /** Records that a feature or fault without a coverage event took effect. */
    public void report(CoverageDimension dimension) {
        counts.report(dimension);
    }

    /** Returns how often an event has occurred so far. */
    public long countOf(CoverageEvent event) {
        return counts.countOf(event);
    }

    /** Ends the run and returns its counts. */
    public CoverageCounts finish(Cluster cluster) {
        for (SimNode<RunningNode> machine : cluster.machines()) {
            machine.fatalFaults().forEach(fault -> counts.count(CoverageEvent.FAULT_STOPPED_A_NODE));
            if (machine.isRunning() && machine.process().generation() > 0) {
                counts.count(CoverageEvent.GENERATION_RAISED);
            }
        }
        return counts;
    }
}
