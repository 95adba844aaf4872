package io.gramme.node.replication.coordinator.read;

import io.gramme.node.base.metrics.CoordinatorMetrics.Comparison;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures staleness by comparing a read's response with the replies that arrive after it, which read repair awaits
 * anyway. It keeps no values. Confined to the shard's event loop.
 */
final class LateReplies {
    private final Shard shard;
    private final CausalContext returned;
    private final boolean returnedValue;
    private final long respondedMillis;

    /** @param response the merged record from which the client's response was built */
    LateReplies(Shard shard, @Nullable KeyRecord response) {
        this.shard = shard;
        this.returned = response == null ? CausalContext.EMPTY : response.context();
        this.returnedValue = response != null && !response.siblings().isEmpty() && !response.hasOnlyTombstones();
        this.respondedMillis = shard.ports.clock().wallMillis();
    }

    /**
     * Records the result, once no further reply is expected.
     *
     * @param owners the size of the replica set
     */
    void compare(List<QueriedReplica> replicas, int owners, long nowNanos) {
        int replied = 0;
        long oldestMissedMillis = Long.MAX_VALUE;
        for (int i = 0; i < replicas.size(); i++) {
            QueriedReplica replica = replicas.get(i);
            replied += replica.isOwner && replica.counted ? 1 : 0;
            if (replica.state == QueriedReplica.State.DIGEST && !replica.counted && returned.isEmpty()) {
                // A read that found nothing does not fetch the large value behind a late digest.
                oldestMissedMillis = Math.min(oldestMissedMillis, HybridClock.millis(replica.hlc));
            }
            KeyRecord record = replica.record;
            // A missed delete changes nothing for a client that got no value.
            if (record != null && (returnedValue || !record.hasOnlyTombstones())) {
                oldestMissedMillis = Math.min(oldestMissedMillis, oldestMissedMillis(record));
            }
        }
        boolean superseded = oldestMissedMillis != Long.MAX_VALUE;
        Comparison result =
                superseded ? Comparison.SUPERSEDED : replied < owners ? Comparison.INCOMPLETE : Comparison.CURRENT;
        long ageMillis = superseded ? Math.max(0, respondedMillis - oldestMissedMillis) : 0;
        shard.ports.metrics().compared(result, ageMillis);
        shard.ports.recentRequests().comparisons().count(result, ageMillis, nowNanos);
    }

    private long oldestMissedMillis(KeyRecord record) {
        long oldest = Long.MAX_VALUE;
        for (Sibling sibling : record.siblings()) {
            if (!returned.covers(sibling.dot())) {
                oldest = Math.min(oldest, HybridClock.millis(sibling.hlc()));
            }
        }
        return oldest;
    }
}
