package io.gramme.node.replication.handoff;

/** Schedules early anti-entropy for partitions in which an owner may have missed a write that has no hint. */
@FunctionalInterface
public interface DuePartitions {
    /** Called on the shard's event loop. Cheap enough to call often. */
    void markDue(int partition);
}
