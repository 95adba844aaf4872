package io.gramme.node.replication.find;

import java.util.List;

/**
 * The progress of an index in this node's region.
 *
 * @param readyPartitions the partitions that have R ready owners
 * @param pendingNodes the owners that are not ready for all of their partitions, or did not respond
 */
public record IndexStatus(int readyPartitions, int partitions, List<String> pendingNodes) {
    public IndexStatus {
        pendingNodes = List.copyOf(pendingNodes);
    }

    /** Whether finds with the default R can succeed. */
    public boolean isReady() {
        return readyPartitions == partitions;
    }
}
