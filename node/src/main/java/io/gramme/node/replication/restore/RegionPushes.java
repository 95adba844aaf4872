package io.gramme.node.replication.restore;

/** The push rounds between regions, as far as a restore needs them. Confined to the shard's event loop. */
public interface RegionPushes {
    /** Marks a partition as due to a region. */
    void markDue(int partition, int region);

    /** Whether this node still has to complete a push round of the partition to the region. */
    boolean isDue(int partition, int region);

    /** Requests that the owners in the other regions push a partition to this one, without waiting for the result. */
    void requestPush(int partition);
}
