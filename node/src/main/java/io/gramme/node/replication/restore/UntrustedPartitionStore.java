package io.gramme.node.replication.restore;

import io.gramme.node.base.runtime.CellWriter;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.TreeMap;

/**
 * Persists the shards' untrusted partitions and, while there are any, the ring term in which the disk was restored.
 * Confined to the control loop.
 */
final class UntrustedPartitionStore {
    private final CellWriter cell;
    private final int shardCount;
    private final Map<Integer, byte[]> entries = new TreeMap<>();
    private int term;

    /**
     * @param shardCount the number of shards
     * @param term the term stored in the cell, 0 for none
     */
    UntrustedPartitionStore(CellWriter cell, int shardCount, int term) {
        this.cell = cell;
        this.shardCount = shardCount;
        this.term = term;
    }

    /** Replaces a shard's encoded untrusted partitions. */
    void update(int shard, byte[] encoded) {
        boolean hadUntrusted = hasUntrusted();
        entries.put(shard, encoded);
        if (hadUntrusted && !hasUntrusted() && isComplete()) {
            term = 0;
        }
        write();
    }

    /** Records the term in which the disk was restored, unless an earlier term is already stored. */
    void saveTerm(int restoredTerm) {
        if (term == 0) {
            term = restoredTerm;
            write();
        }
    }

    boolean hasUntrusted() {
        return entries.values().stream().anyMatch(entry -> entry.length > 0);
    }

    private boolean isComplete() {
        return entries.size() == shardCount;
    }

    /** Writes only after all shards have reported, because until then the cell holds the only copy of their state. */
    private void write() {
        if (!isComplete()) {
            return;
        }
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        entries.values().forEach(content::writeBytes);
        content.writeBytes(RestoredTerm.encode(term));
        cell.write(content.toByteArray(), () -> {});
    }
}
