package io.gramme.node.replication.coordinator.relay;

/**
 * Tracks one shard's relays, to measure the lag towards each region and to catch up on missed writes. Called on the
 * shard's event loop, and never in a cluster of one region.
 */
public interface RelayLog {
    /** Tracks nothing. */
    RelayLog NONE = new RelayLog() {};

    /**
     * Reports a new relay, in the event loop task that applies its record to this node's copy. That copy is a hint if
     * this node does not own the partition. Exactly one of {@link Entry#onAcknowledged} and {@link Entry#onMissed}
     * follows within a bounded time, possibly in the same task.
     *
     * @param region the id of the receiving region
     */
    default Entry startRelay(int region, int partition) {
        return Entry.NONE;
    }

    /** One relay to one region. */
    interface Entry {
        /** Tracks nothing. */
        Entry NONE = new Entry() {};

        /** The record, of this encoded size, was handed to the transport. Called once for each gateway tried. */
        default void onTransmitted(int bytes) {}

        /** The region has stored the record on W replicas, at least one of them an owner. */
        default void onAcknowledged() {}

        /** The relay has ended without an acknowledgement, so the region may lack the record. */
        default void onMissed(Miss reason) {}
    }

    /** The reason that a relay was not acknowledged. */
    enum Miss {
        /** Not sent, because too many bytes were waiting for the region. */
        DROPPED,
        /** Not sent, because no owner in the region is reachable. */
        UNREACHABLE,
        /** Every gateway that was tried refused the record or did not respond in time. */
        FAILED
    }
}
