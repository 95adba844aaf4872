package io.gramme.chaos.cluster;

import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.node.app.Node;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.buckets.BucketSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Caches the disks of clusters that were bootstrapped and stopped cleanly. They are built once per shape and copied for
 * each seed, so that a seed does not repeat the bootstrap. Thread-safe.
 */
public final class BootstrappedDisks {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Map<ClusterShape, BootstrappedCluster> byShape = new HashMap<>();

    /** The disks of a bootstrapped cluster, and the virtual time at which it stopped. */
    record BootstrappedCluster(List<SimFiles> disks, long stoppedNanos) {
        /** A copy of one machine's disk. */
        SimFiles copyDisk(int machine) {
            return disks.get(machine).crashImage(Crash.syncedOnly());
        }
    }

    synchronized BootstrappedCluster of(ClusterShape shape) {
        return byShape.computeIfAbsent(shape.bootstrapShape(), BootstrappedDisks::bootstrap);
    }

    private static BootstrappedCluster bootstrap(ClusterShape shape) {
        Cluster cluster = Cluster.empty(new Simulation(1, Trace.hashOnly()), shape);
        try {
            cluster.startAll();
        } catch (IOException e) {
            throw new IllegalStateException("nodes failed to start on empty disks", e);
        }
        Invariants.check(cluster.runUntil(TIMEOUT, cluster::allServing), "%s did not bootstrap", shape);
        setLastWriterWins(cluster);
        cluster.run(Duration.ofSeconds(3));
        List<SimFiles> disks = new ArrayList<>();
        for (int machine = 0; machine < shape.nodes(); machine++) {
            Invariants.check(cluster.stop(machine, TIMEOUT), "%s did not stop", shape);
            disks.add(cluster.machine(machine).disk());
        }
        return new BootstrappedCluster(disks, cluster.simulation().loop().nowNanos());
    }

    private static void setLastWriterWins(Cluster cluster) {
        byte[] bucket = Cluster.LWW_BUCKET.getBytes(StandardCharsets.UTF_8);
        BucketSettings lww =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null);
        Node first = cluster.node(0).node();
        first.control().execute(() -> first.bucketEditor(0).replace(bucket, lww, Deadline.NONE, edited -> {}));
        boolean propagated = cluster.runUntil(
                TIMEOUT,
                () -> cluster.running().stream()
                        .allMatch(node -> lww.equals(node.node().bucketViews(0).settings(bucket))));
        Invariants.check(propagated, "the bucket settings did not propagate");
    }
}
