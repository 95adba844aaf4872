package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.KeySpace;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A small direct-mapped cache of a group's recent index entries, so that a key that is read, merged and committed in
 * quick succession is looked up only once. Confined to the shard's event loop.
 *
 * <p>Invariant: a cached entry always equals the index's. Removals are not cached, because merges may drop them.
 */
final class IndexEntryCache {
    private static final int SLOTS = 1 << 10;

    private static final byte[] NO_KEY = {};

    private final byte[][] keys = new byte[SLOTS][];

    /** The keys' hashes, which decide most misses without loading the key from memory. */
    private final long[] hashes = new long[SLOTS];

    private final @Nullable IndexLookup[] lookups = new IndexLookup[SLOTS];

    IndexEntryCache() {
        Arrays.fill(keys, NO_KEY);
    }

    /** @return {@code null} on a cache miss */
    @Nullable
    IndexLookup get(byte[] indexKey) {
        int index = slot(indexKey);
        return hashes[index] == IndexKey.hash(indexKey) && Arrays.equals(keys[index], indexKey) ? lookups[index] : null;
    }

    /** Caches a hit, or the absence of a live record, which the write of a new key looks up several times. */
    void onLookup(byte[] indexKey, IndexLookup lookup) {
        if (lookup instanceof IndexLookup.Hit
                || (lookup instanceof IndexLookup.Missing && IndexKey.spaceCode(indexKey) == KeySpace.LIVE.code())) {
            int index = slot(indexKey);
            keys[index] = indexKey;
            hashes[index] = IndexKey.hash(indexKey);
            lookups[index] = lookup;
        }
    }

    /** Updates the cache after the key's index entry has changed. */
    void onReplaced(byte[] indexKey, IndexEntry entry) {
        int index = slot(indexKey);
        if (!entry.removed()) {
            keys[index] = indexKey;
            hashes[index] = IndexKey.hash(indexKey);
            lookups[index] = new IndexLookup.Hit(entry);
        } else if (Arrays.equals(keys[index], indexKey)) {
            keys[index] = NO_KEY;
            lookups[index] = null;
        }
    }

    private static int slot(byte[] indexKey) {
        return (int) IndexKey.hash(indexKey) & (SLOTS - 1);
    }
}
