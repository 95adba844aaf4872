package io.gramme.node.replication.strong;

import io.gramme.node.base.metrics.StrongMetrics;
import io.gramme.node.replication.coordinator.relay.Relays;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.HybridClock;

/**
 * What the operations of one shard share.
 *
 * @param versionClock issues the versions of strong keys. Clients can move it ahead, so plain keys do not use it
 */
record StrongDependencies(
        Shard shard,
        Promises promises,
        StrongAcceptor acceptor,
        OwnerClient owners,
        HybridClock versionClock,
        Relays relays) {
    StrongMetrics metrics() {
        return shard.ports.metrics().strong();
    }
}
