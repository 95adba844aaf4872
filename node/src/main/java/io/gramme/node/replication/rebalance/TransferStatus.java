package io.gramme.node.replication.rebalance;

import java.util.List;

/**
 * The transfers to and from this node, as reported to operators.
 *
 * @param pending partitions in the whole cluster that have a target replica set
 * @param incoming partitions that this node is copying
 * @param retired partitions that moved away but still have data on this node
 * @param receivedPartitions partitions received since the current moves began on this node
 * @param arrivedBytes bytes received in that time
 * @param bytesPerSecond the recent rate
 * @param etaSeconds the time until all incoming partitions are copied, at the recent rate; negative if unknown
 */
public record TransferStatus(
        int pending,
        List<Progress> incoming,
        List<Progress> retired,
        int receivedPartitions,
        long arrivedBytes,
        long bytesPerSecond,
        long etaSeconds) {

    /**
     * The progress of an incoming or retired partition.
     *
     * @param copiedFraction the fraction of an incoming partition that has been copied, 0..1
     */
    public record Progress(int partition, String state, long receivedBytes, double copiedFraction) {}
}
