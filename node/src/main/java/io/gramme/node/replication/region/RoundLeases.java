package io.gramme.node.replication.region;

import java.util.HashMap;
import java.util.Map;

/**
 * Lets one node at a time push a partition to this gateway, because all its owners hold nearly the same records and
 * would otherwise each send them. Pure: monotonic time is an argument. Holds at most one entry per partition.
 */
final class RoundLeases {
    /** How long the others wait for a node that has stopped sending requests. */
    static final long IDLE_TIMEOUT_MILLIS = 10_000;

    private final Map<Integer, Lease> leases = new HashMap<>();

    private record Lease(int node, long renewedMillis) {}

    /** Grants the lease, unless another node has recently used it. */
    boolean acquire(int partition, int node, long nowMillis) {
        Lease lease = leases.get(partition);
        if (lease != null && lease.node != node && nowMillis - lease.renewedMillis < IDLE_TIMEOUT_MILLIS) {
            return false;
        }
        leases.put(partition, new Lease(node, nowMillis));
        return true;
    }

    /** Returns whether the node still holds the lease. It does not after another took over, or after a restart. */
    boolean renew(int partition, int node, long nowMillis) {
        Lease lease = leases.get(partition);
        return lease != null && lease.node == node && acquire(partition, node, nowMillis);
    }

    void release(int partition, int node) {
        leases.computeIfPresent(partition, (_, lease) -> lease.node == node ? null : lease);
    }

    void clear() {
        leases.clear();
    }
}
