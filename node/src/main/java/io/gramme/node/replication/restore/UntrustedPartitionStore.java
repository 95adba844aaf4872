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
    private final int shards;
    private final Map<Integer, byte[]> entries = new TreeMap<>();
    private int term;

    /**
     * @param shards the number of shards
     * @param term the term stored in the cell, 0 for none
     */
    UntrustedPartitionStore(CellWriter cell, int shards, int term) {
        this.cell = cell;
        this.shards = shards;
        this.term = term;
    }

    /** Replaces a shard's encoded untrusted partitions. */
    void keep(int shard, byte[] encoded) {
        boolean distrusted = hasUntrusted();
        entries.put(shard, encoded);
        if (distrusted && !hasUntrusted() && isComplete()) {
            term = 0;
        }
        write();
    }

    /** Records the term in which the disk was restored, unless an earlier term is already stored. */
    void keepTerm(int restoredIn) {
        if (term == 0) {
            term = restoredIn;
            write();
        }
    }

    boolean hasUntrusted() {
        return entries.values().stream().anyMatch(each -> each.length > 0);
    }

    private boolean isComplete() {
        return entries.size() == shards;
    }

    /** Writes only after all shards have reported, because until then the cell holds the only copy of their state. */
    private void write() {
        if (!isComplete()) {
            return;
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        entries.values().forEach(all::writeBytes);
        all.writeBytes(RestoredTerm.encode(term));
        cell.write(all.toByteArray(), () -> {});
    }
}
