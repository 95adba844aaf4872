package io.gramme.node.store.storage;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What each bucket has committed to a node's store, over all of its index groups. Thread-safe. */
public final class StoredUsage {
    private final Map<Integer, BucketCounts> groups = new ConcurrentHashMap<>();
    private final Set<Integer> occupiedPartitions = ConcurrentHashMap.newKeySet();
    private final DiskTrend disk = new DiskTrend();
    private volatile List<byte[]> preferred = List.of();

    /** Names the buckets that a recount must count exactly. Call before the store opens. */
    public void prefer(List<byte[]> buckets) {
        preferred = buckets;
    }

    public List<byte[]> preferred() {
        return preferred;
    }

    /** Returns empty counts for an index group, which replace any earlier ones. */
    public BucketCounts newCounts(int group) {
        BucketCounts counts = new BucketCounts();
        groups.put(group, counts);
        return counts;
    }

    public void setOccupied(int partition, boolean hasRecords) {
        if (hasRecords) {
            occupiedPartitions.add(partition);
        } else {
            occupiedPartitions.remove(partition);
        }
    }

    /** Whether the partition has live records. */
    public boolean isOccupied(int partition) {
        return occupiedPartitions.contains(partition);
    }

    public BucketSize of(byte[] bucket) {
        ByteBuffer name = ByteBuffer.wrap(bucket);
        BucketSize size = BucketSize.EMPTY;
        for (BucketCounts counts : groups.values()) {
            size = size.plus(counts.of(name));
        }
        return size;
    }

    /** Whether an index group may have live records of a bucket. */
    public boolean mayHave(int group, byte[] bucket) {
        BucketCounts counts = groups.get(group);
        return counts == null || counts.mayHave(ByteBuffer.wrap(bucket));
    }

    /** Returns the buckets that have records, which may include {@link BucketCounts#OTHERS}. */
    public Map<ByteBuffer, BucketSize> all() {
        Map<ByteBuffer, BucketSize> sizes = new HashMap<>();
        groups.values().forEach(counts -> counts.addTo(sizes));
        sizes.values().removeIf(BucketSize.EMPTY::equals);
        return sizes;
    }

    public boolean isOverflowing() {
        return groups.values().stream().anyMatch(BucketCounts::isOverflowing);
    }

    public DiskTrend disk() {
        return disk;
    }
}
