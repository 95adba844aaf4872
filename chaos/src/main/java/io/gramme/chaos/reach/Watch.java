package io.gramme.chaos.reach;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.MessageTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.causality.KeyRecord;
import io.gramme.ring.Key;

/** Collects the coverage events of one simulated cluster. */
public final class Watch {
    private final Reached reached = new Reached();

    /** Returns the metrics to give to the cluster's nodes. */
    public NodeMetrics metrics() {
        return ReachMetrics.of(reached);
    }

    /** Returns a tap for the cluster's messages and disks, which delegates to {@code next}. */
    public MessageTap tap(MessageTap next, Cluster cluster) {
        Replicas replicas = new Replicas(cluster);
        return new ReachTap(reached, next, (key, record) -> isHeld(replicas, key, record));
    }

    private static boolean isHeld(Replicas replicas, Key key, KeyRecord record) {
        return replicas.of(key).values().stream()
                .map(Replicas.Copy::record)
                .anyMatch(held -> held != null && held.context().covers(record.context()));
    }

    /** Counts an event that is observed outside the nodes. */
    public void count(Event event) {
        reached.count(event);
    }

    /** Returns how often an event has occurred so far. */
    public long of(Event event) {
        return reached.of(event);
    }

    /** Ends the run and returns its counts. */
    public Reached finish(Cluster cluster) {
        for (SimNode<RunningNode> machine : cluster.machines()) {
            machine.fatalFaults().forEach(fault -> reached.count(Event.FAULT_STOPPED_A_NODE));
            if (machine.isRunning() && machine.process().generation() > 0) {
                reached.count(Event.GENERATION_RAISED);
            }
        }
        return reached;
    }
}
