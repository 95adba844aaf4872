package io.gramme.node.replication.find;

import java.util.List;

/**
 * The progress of an index in this node's region.
 *
 * @param readyPartitions the partitions that have R ready owners
 * @param pendingNodes the owners that are not ready for all of their partitions, or did not respond
 * @param hasOverflowed whether the owners have more keys that cannot be indexed than a find reads
 */
public record IndexStatus(int readyPartitions, int partitions, List<String> pendingNodes, boolean hasOverflowed) {
    public IndexStatus {
        pendingNodes = List.copyOf(pendingNodes);
    }

    /** Whether enough owners have built the index for finds with the default R. */
    public boolean isReady() {
        return readyPartitions == partitions;
    }
}
