package io.gramme.node.replication.handoff;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.store.storage.RecordStore;
import org.jspecify.annotations.Nullable;

/** Assembles one shard's hints and their delivery once the store is open. Confined to the shard's event loop. */
public final class ShardHandoff {
    private final Hints.Ports hintPorts;
    private final HintDelivery.Ports deliveryPorts;
    private final HandoffSettings settings;
    private volatile @Nullable Hints hints;
    private @Nullable HintDelivery delivery;

    public ShardHandoff(Hints.Ports hintPorts, HintDelivery.Ports deliveryPorts, HandoffSettings settings) {
        this.hintPorts = hintPorts;
        this.deliveryPorts = deliveryPorts;
        this.settings = settings;
    }

    /**
     * Sets or replaces the shard's records. The first call starts delivery.
     *
     * @param shardPartitions this shard's partitions, ascending
     */
    public void open(RecordStore records, int[] shardPartitions) {
        if (hints != null) {
            hints.replaceRecords(records);
            return;
        }
        hints = new Hints(records, hintPorts, settings, shardPartitions);
        delivery = new HintDelivery(hints, deliveryPorts, settings);
        delivery.start();
        hints.start();
    }

    /** Passes a new cluster view to the delivery. */
    public void onView(ClusterView before, ClusterView after) {
        if (delivery != null) {
            delivery.onView(after);
        }
    }

    /** Stops delivery before the store closes. */
    public void stop() {
        if (delivery != null) {
            delivery.stop();
        }
    }

    /** Returns the hints, or {@code null} until the store is open. */
    public @Nullable Hints hints() {
        return hints;
    }
}
