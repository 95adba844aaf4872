package io.gramme.node.coordinator.quorum;

import io.gramme.node.membership.ClusterView;
import io.gramme.node.transport.ReplicaSetVersion;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;

/** The location of a key's replicas in the latest ring version known at the start of a request. */
public record Route(ClusterView view, Ring ring, int partition, PreferenceList preferences) {
    public Epoch epoch() {
        return ring.epoch();
    }

    public ReplicaSetVersion rows() {
        return ReplicaSetVersion.of(ring, partition);
    }
}
