package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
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

    private static final byte[] NONE = {};

    private final byte[][] keys = new byte[SLOTS][];

    /** The keys' hashes, which decide most misses without loading the key from memory. */
    private final long[] hashes = new long[SLOTS];

    private final @Nullable IndexLookup[] found = new IndexLookup[SLOTS];

    IndexEntryCache() {
        Arrays.fill(keys, NONE);
    }

    /** @return {@code null} on a cache miss */
    @Nullable
    IndexLookup get(byte[] indexKey) {
        int at = slot(indexKey);
        return hashes[at] == IndexKey.hash(indexKey) && Arrays.equals(keys[at], indexKey) ? found[at] : null;
    }

    /** Caches the result of an index lookup if it is a hit. */
    void asked(byte[] indexKey, IndexLookup answer) {
        if (answer instanceof IndexLookup.Hit) {
            int at = slot(indexKey);
            keys[at] = indexKey;
            hashes[at] = IndexKey.hash(indexKey);
            found[at] = answer;
        }
    }

    /** Updates the cache after the key's index entry has changed. */
    void replaced(byte[] indexKey, IndexEntry entry) {
        int at = slot(indexKey);
        if (!entry.removed()) {
            keys[at] = indexKey;
            hashes[at] = IndexKey.hash(indexKey);
            found[at] = new IndexLookup.Hit(entry);
        } else if (Arrays.equals(keys[at], indexKey)) {
            keys[at] = NONE;
            found[at] = null;
        }
    }

    private static int slot(byte[] indexKey) {
        return (int) IndexKey.hash(indexKey) & (SLOTS - 1);
    }
}
