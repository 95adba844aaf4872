package io.gramme.node.store.storage;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The committed size of each bucket in a node's store, over all of its index groups. Thread-safe. */
public final class StoredUsage {
    private final Map<Integer, BucketCounts> groups = new HashMap<>();
    private final Set<Integer> occupiedPartitions = new HashSet<>();
    private final DiskTrend disk = new DiskTrend();
    private List<byte[]> preferred = List.of();

    /** Names the buckets that a recount must count exactly. Call before the store opens. */
    public synchronized void prefer(List<byte[]> buckets) {
        preferred = buckets;
    }

    public synchronized List<byte[]> preferred() {
        return preferred;
    }

    /** Returns empty counts for an index group, which replace any earlier ones. */
    public synchronized BucketCounts newCounts(int group) {
        BucketCounts counts = new BucketCounts();
        groups.put(group, counts);
        return counts;
    }

    public synchronized void setOccupied(int partition, boolean hasRecords) {
        if (hasRecords) {
            occupiedPartitions.add(partition);
        } else {
            occupiedPartitions.remove(partition);
        }
    }

    /** Whether the partition has live records. */
    public synchronized boolean isOccupied(int partition) {
        return occupiedPartitions.contains(partition);
    }

    /** The size of a bucket, including its secondary indexes. */
    public synchronized BucketSize of(byte[] bucket) {
        ByteBuffer name = ByteBuffer.wrap(bucket);
        BucketSize size = BucketSize.EMPTY;
        for (BucketCounts counts : groups.values()) {
            size = size.plus(counts.of(name)).plusIndexBytes(counts.termSizes().of(name));
        }
        return size;
    }

    /** The size of a bucket's secondary indexes. */
    public synchronized long termBytes(ByteBuffer bucket) {
        return groups.values().stream()
                .mapToLong(counts -> counts.termSizes().of(bucket))
                .sum();
    }

    /** A bucket's size in one index group. */
    public synchronized BucketSize of(int group, byte[] bucket) {
        BucketCounts counts = groups.get(group);
        return counts == null ? BucketSize.EMPTY : counts.of(ByteBuffer.wrap(bucket));
    }

    /** Whether an index group may have live records of a bucket. */
    public synchronized boolean mayHave(int group, byte[] bucket) {
        BucketCounts counts = groups.get(group);
        return counts == null || counts.mayHave(ByteBuffer.wrap(bucket));
    }

    /** Returns the buckets that have records, which may include {@link BucketCounts#OTHERS}, without secondary indexes. */
    public synchronized Map<ByteBuffer, BucketSize> all() {
        Map<ByteBuffer, BucketSize> sizes = new HashMap<>();
        groups.values().forEach(counts -> counts.addTo(sizes));
        sizes.values().removeIf(BucketSize.EMPTY::equals);
        return sizes;
    }

    public synchronized boolean isOverflowing() {
        return groups.values().stream().anyMatch(BucketCounts::isOverflowing);
    }

    public DiskTrend disk() {
        return disk;
    }
}
