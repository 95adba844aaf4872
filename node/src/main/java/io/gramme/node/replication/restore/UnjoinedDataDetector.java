package io.gramme.node.replication.restore;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.ring.Ring;
import java.util.List;

/**
 * Detects that this node has data but is not a ring member. It then serves no clients, and keys that only it has are
 * missing from the cluster. The cause is a data directory from another cluster, or a snapshot without a ring on a node
 * that is not a seed. Confined to the control loop.
 */
public final class UnjoinedDataDetector {
    private final List<SerialExecutor> loops;
    private final Membership membership;
    private final ClusterEvents events;
    private boolean alarmed;

    /** @param loops the shards' event loops, the control loop first */
    public UnjoinedDataDetector(List<SerialExecutor> loops, Membership membership, ClusterEvents events) {
        this.loops = List.copyOf(loops);
        this.membership = membership;
        this.events = events;
    }

    /** Re-evaluates the condition for a ring. The store must be open. */
    public void check(Ring ring, Engine engine) {
        boolean activeInRing = ring.members().byId(membership.self()).isPresent()
                || ring.members().hasDeparted(membership.self());
        if (activeInRing) {
            onChecked(false);
        } else {
            ScatterGather.queryLoops(
                    loops,
                    loops.get(Shards.CONTROL),
                    shard -> hasRecords(engine.storage(shard), shard, ring),
                    results -> onChecked(results.contains(true)));
        }
    }

    private boolean hasRecords(Storage storage, int shard, Ring ring) {
        Shards sharding = new Shards(loops.size());
        for (int partition = 0; partition < ring.shape().partitions().count(); partition++) {
            if (sharding.of(partition) == shard && !storage.isEmpty(KeySpace.LIVE, partition)) {
                return true;
            }
        }
        return false;
    }

    private void onChecked(boolean hasData) {
        membership.onCondition(Condition.SEATLESS_DATA, hasData);
        if (hasData && !alarmed) {
            events.reportAlarm("this node holds keys but has not joined the ring: it serves no clients, and keys that"
                    + " only it holds"
                    + " are missing from the cluster. Copy them into the cluster with gramme snapshot create,"
                    + " gramme snapshot export and gramme"
                    + " import and then empty the data directory, or start the node in the cluster that the"
                    + " directory belongs to");
        }
        alarmed = hasData;
    }
}
