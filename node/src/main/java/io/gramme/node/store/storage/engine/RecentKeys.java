package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.Storage;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The index lookups and records that a shard has used in the last few seconds, kept only while its reads miss the page
 * cache. A request waits for the disk once, and finds its key here in its later steps and when its write commits. Keys
 * in frequent use need no system call. Confined to the shard's event loop.
 *
 * <p>Invariant: an entry equals what the index and the log hold, except that a merge may have dropped a removal.
 *
 * <p>There are two generations. A key that is used moves to the young one, and the old one is dropped whenever the young
 * one is full or has reached its age.
 */
final class RecentKeys {
    static final long GENERATION_NANOS = 5_000_000_000L;
    private static final int GENERATION_BYTES = 4 << 20;
    private static final int SLOT_BYTES = 200;

    /** A longer gap between two uses does not count, so that a pause does not drop the keys of requests in flight. */
    private static final long MAX_GAP_NANOS = 100_000_000;

    private Map<ByteBuffer, Slot> young = new HashMap<>();
    private Map<ByteBuffer, Slot> old = new HashMap<>();
    private boolean enabled;
    private long youngBytes;
    private long youngNanos;
    private long lastNanos;

    private static final class Slot {
        IndexLookup lookup;
        Storage.@Nullable ReadOutcome record;

        Slot(IndexLookup lookup) {
            this.lookup = lookup;
        }
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Starts or stops keeping keys. Either drops them all. */
    void setEnabled(boolean newEnabled) {
        enabled = newEnabled;
        rotate();
        rotate();
    }

    void age(long nowNanos) {
        youngNanos += Math.max(0, Math.min(MAX_GAP_NANOS, nowNanos - lastNanos));
        lastNanos = nowNanos;
        if (youngNanos >= GENERATION_NANOS) {
            rotate();
        }
    }

    private void rotate() {
        old = young;
        young = new HashMap<>();
        youngBytes = 0;
        youngNanos = 0;
    }

    @Nullable
    IndexLookup lookup(byte[] indexKey) {
        Slot slot = find(indexKey);
        return slot == null ? null : slot.lookup;
    }

    Storage.@Nullable ReadOutcome record(byte[] indexKey) {
        Slot slot = find(indexKey);
        return slot == null ? null : slot.record;
    }

    private @Nullable Slot find(byte[] indexKey) {
        if (!enabled) {
            return null;
        }
        ByteBuffer key = ByteBuffer.wrap(indexKey);
        Slot slot = young.get(key);
        if (slot == null) {
            slot = old.remove(key);
            if (slot != null) {
                add(key, slot);
            }
        }
        return slot;
    }

    private void add(ByteBuffer key, Slot slot) {
        if (youngBytes >= GENERATION_BYTES) {
            rotate();
        }
        young.put(key, slot);
        youngBytes += SLOT_BYTES + key.capacity() + bytesOf(slot.record);
    }

    /** Keeps a lookup, and forgets the key's record. Damage is not kept, because a read error may be transient. */
    void put(byte[] indexKey, IndexLookup lookup) {
        Slot slot = find(indexKey);
        if (slot != null) {
            slot.lookup = lookup;
            slot.record = null;
        } else if (enabled && !(lookup instanceof IndexLookup.Damaged)) {
            add(ByteBuffer.wrap(indexKey), new Slot(lookup));
        }
    }

    /** Keeps the record that the key's lookup points to, unless it is very large or may be readable later. */
    void putRecord(byte[] indexKey, Storage.@Nullable ReadOutcome record) {
        Slot slot = find(indexKey);
        boolean isFinal =
                record instanceof Storage.Found || (record instanceof Storage.Unreadable failed && failed.corrupt());
        if (slot != null && isFinal && bytesOf(record) <= GENERATION_BYTES / 2) {
            slot.record = record;
            youngBytes += bytesOf(record);
            if (youngBytes >= GENERATION_BYTES) {
                rotate();
            }
        }
    }

    private static int bytesOf(Storage.@Nullable ReadOutcome record) {
        return record instanceof Storage.Found found ? found.entry().payload().length : 0;
    }
}
