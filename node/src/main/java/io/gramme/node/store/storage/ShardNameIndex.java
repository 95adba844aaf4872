package io.gramme.node.store.storage;

import org.jspecify.annotations.Nullable;

/**
 * One shard's name index: the live keys in the order of their {@linkplain KeyNames names}. A key has a name from the
 * commit of a value until the commit of a record that holds only tombstones, or of its removal. Confined to the shard's
 * event loop.
 */
public interface ShardNameIndex {
    /** For a store without a name index. */
    ShardNameIndex NONE = new ShardNameIndex() {
        @Override
        public boolean hasIndexedPlainKeys(int partition) {
            return false;
        }

        @Override
        public @Nullable NameCursor scan(int partition, NameRange range, long nowMillis) {
            return null;
        }

        @Override
        public @Nullable NameCursor scanAll(int partition, NameRange range) {
            return null;
        }

        @Override
        public BackfillStep backfill(int maxEntries) {
            return new BackfillStep(0, true);
        }
    };

    /**
     * Whether all plain keys of a partition have been {@linkplain #backfill filled in}. Other keys always have names.
     */
    boolean hasIndexedPlainKeys(int partition);

    /**
     * Scans the names of a partition. The cursor must be closed within the same event loop task.
     *
     * @param nowMillis the wall clock, which decides whether names {@linkplain NameCursor#markExpired reported as
     *     expired} may be skipped
     * @return {@code null} if the store is closed
     */
    @Nullable
    NameCursor scan(int partition, NameRange range, long nowMillis);

    /** Like {@link #scan}, but skips no expired names, and does not affect what other scans skip. */
    @Nullable
    NameCursor scanAll(int partition, NameRange range);

    /**
     * Gives names to some of the plain keys that were stored without one. From the first call on, the index holds
     * entries that releases below feature level 4 cannot read. The progress survives a restart.
     */
    BackfillStep backfill(int maxEntries);

    /**
     * The result of one step of the fill.
     *
     * @param examined the index entries read; 0 if the step has to wait for a flush or for disk space
     * @param finished whether no further step can make progress in this process
     */
    record BackfillStep(int examined, boolean finished) {}
}
