package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.IndexKey;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a range that a scan has passed, without its removals. A later attempt of the same {@link PendingRead}
 * takes that part from memory, and continues in the index after it. Commits update the part, so the attempt returns the
 * same entries as a scan of the whole range. Confined to the shard's event loop.
 */
final class ScanProgress {
    private final byte[] from;
    private final byte[] to;
    private final boolean recording;
    private final TreeMap<byte[], IndexEntry> live = new TreeMap<>(IndexKey::compare);

    /** The exclusive end of the passed part. */
    private byte[] end;

    /** Whether the current attempt has opened this scan. */
    boolean used;

    /** @param recording whether to keep the progress; if not, the scan only reports its removals */
    ScanProgress(byte[] from, byte[] to, boolean recording) {
        this.from = from;
        this.to = to;
        this.recording = recording;
        this.end = from;
    }

    void onReplaced(byte[] indexKey, IndexEntry entry) {
        if (IndexKey.compare(indexKey, from) < 0 || IndexKey.compare(indexKey, end) >= 0) {
            return;
        }
        if (entry.removed()) {
            live.remove(indexKey);
        } else {
            live.put(indexKey.clone(), entry);
        }
    }

    /** @param onRemoval called for each removal that the cursor passes in the index */
    IndexCursor open(IndexGroup index, Runnable onRemoval) {
        return new Cursor(index, onRemoval);
    }

    private final class Cursor implements IndexCursor {
        private final IndexGroup index;
        private final Runnable onRemoval;
        private Map.@Nullable Entry<byte[], IndexEntry> replayed;
        private @Nullable IndexCursor rest;

        Cursor(IndexGroup index, Runnable onRemoval) {
            this.index = index;
            this.onRemoval = onRemoval;
        }

        @Override
        public Step next() {
            if (rest == null) {
                replayed = replayed == null ? live.firstEntry() : live.higherEntry(replayed.getKey());
                if (replayed != null) {
                    return Step.ENTRY;
                }
                rest = index.scanWithRemovals(end, to, false);
            }
            Step step = rest.next();
            for (; step == Step.ENTRY; step = rest.next()) {
                if (recording && IndexKey.compare(rest.key(), end) >= 0) {
                    end = IndexKey.after(rest.key());
                    onReplaced(rest.key(), rest.entry());
                }
                if (!rest.entry().removed()) {
                    break;
                }
                onRemoval.run();
            }
            return step;
        }

        @Override
        public byte[] key() {
            return replayed == null ? rest().key() : replayed.getKey();
        }

        @Override
        public IndexEntry entry() {
            return replayed == null ? rest().entry() : replayed.getValue();
        }

        @Override
        public IndexDamage damage() {
            return rest().damage();
        }

        private IndexCursor rest() {
            return Invariants.checkNotNull(rest, "next() was not called");
        }

        @Override
        public void close() {
            if (rest != null) {
                rest.close();
            }
        }
    }
}
