package io.gramme.node.cluster.topology;

import java.util.Map;

/**
 * Partition sizes, free disk space and the transfer rate, used to estimate the cost of a plan.
 *
 * @param bytes the estimated sizes of this node's partitions
 * @param freeBytes the free space of the members that reported it, by node index
 * @param bytesPerSecond the predicted rate at which one node sends or receives partitions
 * @param diskFactor the disk space for one byte of records, including keys, framing and indexes, after compression
 */
public record SizeEstimates(
        Map<Integer, Long> bytes, Map<Integer, Long> freeBytes, long bytesPerSecond, double diskFactor) {
    /** Returns the disk space for records of this size. */
    long diskBytes(long recordBytes) {
        return (long) (recordBytes * diskFactor);
    }

    /** Returns a partition's size, or the mean size of this node's partitions if it does not hold that one. */
    public long bytesOf(int partition) {
        Long size = bytes.get(partition);
        if (size != null || bytes.isEmpty()) {
            return size == null ? 0 : size;
        }
        return bytes.values().stream().mapToLong(Long::longValue).sum() / bytes.size();
    }
}
