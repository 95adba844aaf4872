package io.gramme.node.cluster.transport;

/** Maps partitions to a node's shards: 16 fixed index groups are assigned to the shards round-robin. */
public record Shards(int count) {
    /** The number of index groups on every node. */
    public static final int INDEX_GROUPS = 16;
    /** The shard whose event loop handles work without a partition. */
    public static final int CONTROL = 0;

    public Shards {
        if (count < 1 || count > INDEX_GROUPS || Integer.bitCount(count) != 1) {
            throw new IllegalArgumentException(count + " shards, allowed 1, 2, 4, 8 or 16");
        }
    }

    /** Returns a partition's shard, or the control shard for {@link Request#NO_PARTITION}. */
    public int of(int partition) {
        return partition == Request.NO_PARTITION ? CONTROL : (partition % INDEX_GROUPS) % count;
    }
}
