package io.gramme.node.replication.coordinator.quorum;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;

/** The location of a key's replicas in the latest ring version known at the start of a request. */
public record Route(ClusterView view, Ring ring, int partition, PreferenceList preferences) {
    public Epoch epoch() {
        return ring.epoch();
    }

    public ReplicaSetVersion replicaSetVersion() {
        return ReplicaSetVersion.of(ring, partition);
    }
}
