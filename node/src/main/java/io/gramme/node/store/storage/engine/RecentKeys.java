package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.ReadOutcome;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The index lookups and records that a shard has used in the last few seconds, kept only while its reads miss the page
 * cache. A request waits for the disk once, and finds its key here in its later steps and when its write commits. Keys
 * in frequent use need no system call. Confined to the shard's event loop.
 *
 * <p>Invariant: an entry equals what the index and the log hold, except that a merge may have dropped a removal.
 *
 * <p>There are two generations. A key that is used moves to the young one, and the old one is dropped whenever the young
 * one is full or has reached its age. The keys of requests in flight are kept, up to the size of another generation,
 * because other keys can fill both while a request waits for a peer. Keys with uncommitted writes always keep their
 * lookups, because a commit cannot wait for the disk.
 */
final class RecentKeys {
    static final long GENERATION_NANOS = 5_000_000_000L;
    private static final int GENERATION_BYTES = 4 << 20;
    private static final int SLOT_BYTES = 300;

    /** A longer gap between two uses does not count, so that a pause does not drop the keys of requests in flight. */
    private static final long MAX_GAP_NANOS = 100_000_000;

    /** Reused for each search, and never stored in a generation. */
    private final Slot query = new Slot(new byte[0]);

    private Map<Slot, Slot> young = new HashMap<>();
    private Map<Slot, Slot> old = new HashMap<>();
    /** The young slot that was used last. A task uses one key many times in a row. */
    private @Nullable Slot last;

    private Supplier<Stream<Key>> keysInFlight = Stream::empty;
    private boolean enabled;
    private long youngBytes;
    private long youngNanos;
    private long lastNanos;

    /** One key in all key spaces, which are looked up together. Slots are equal if they are for the same key. */
    private static final class Slot implements Comparable<Slot> {
        private static final int SPACES = KeySpace.values().length;

        final @Nullable IndexLookup[] lookups = new IndexLookup[SPACES];
        final @Nullable ReadOutcome[] records = new ReadOutcome[SPACES];
        byte[] indexKey;
        int uncommittedWrites;

        Slot(byte[] indexKey) {
            this.indexKey = indexKey;
        }

        long bytes() {
            long bytes = (long) SLOT_BYTES + indexKey.length;
            for (ReadOutcome record : records) {
                bytes += bytesOf(record);
            }
            return bytes;
        }

        @Override
        public int compareTo(Slot other) {
            return IndexKey.compareWithoutSpace(indexKey, other.indexKey);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Slot slot && compareTo(slot) == 0;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(IndexKey.hash(indexKey));
        }
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Starts or stops keeping keys. Either drops them all. */
    void setEnabled(boolean newEnabled) {
        enabled = newEnabled;
        young.clear();
        rotate();
    }

    void retain(Supplier<Stream<Key>> keys) {
        keysInFlight = keys;
    }

    /** Counts the start (1) or the commit (-1) of a write. The write may be older than the key's slot. */
    void addUncommitted(byte[] indexKey, int writes) {
        Slot slot = find(indexKey);
        if (slot != null) {
            slot.uncommittedWrites = Math.max(0, slot.uncommittedWrites + writes);
        }
    }

    void age(long nowNanos) {
        youngNanos += Math.max(0, Math.min(MAX_GAP_NANOS, nowNanos - lastNanos));
        lastNanos = nowNanos;
        if (youngNanos >= GENERATION_NANOS) {
            evict();
        }
    }

    /** Drops the old generation, except for the keys in use. */
    private void evict() {
        Set<Long> hashes = keysInFlight.get().map(Key::hash).collect(Collectors.toSet());
        long freeBytes = GENERATION_BYTES;
        for (Slot slot : old.keySet()) {
            if (hashes.contains(IndexKey.hash(slot.indexKey)) && slot.bytes() <= freeBytes) {
                freeBytes -= slot.bytes();
                young.put(slot, slot);
            } else if (slot.uncommittedWrites > 0) {
                Arrays.fill(slot.records, null);
                young.put(slot, slot);
            }
        }
        rotate();
    }

    private void rotate() {
        old = young;
        young = new HashMap<>();
        last = null;
        youngBytes = 0;
        youngNanos = 0;
    }

    @Nullable
    IndexLookup lookup(byte[] indexKey) {
        Slot slot = find(indexKey);
        return slot == null ? null : slot.lookups[IndexKey.spaceCode(indexKey)];
    }

    @Nullable
    ReadOutcome record(byte[] indexKey) {
        Slot slot = find(indexKey);
        return slot == null ? null : slot.records[IndexKey.spaceCode(indexKey)];
    }

    private @Nullable Slot find(byte[] indexKey) {
        if (!enabled) {
            return null;
        }
        query.indexKey = indexKey;
        if (query.equals(last)) {
            return last;
        }
        Slot slot = young.get(query);
        if (slot == null) {
            slot = old.remove(query);
            if (slot != null) {
                add(slot);
            }
        }
        last = slot;
        return slot;
    }

    private void add(Slot slot) {
        if (youngBytes >= GENERATION_BYTES) {
            evict();
        }
        young.put(slot, slot);
        youngBytes += slot.bytes();
        last = slot;
    }

    /** Keeps a lookup, and forgets the key's record. Damage is not kept, because a read error may be transient. */
    void put(byte[] indexKey, IndexLookup lookup) {
        if (!enabled || lookup instanceof IndexLookup.Damaged) {
            return;
        }
        Slot slot = find(indexKey);
        if (slot == null) {
            slot = new Slot(indexKey);
            add(slot);
        }
        slot.lookups[IndexKey.spaceCode(indexKey)] = lookup;
        slot.records[IndexKey.spaceCode(indexKey)] = null;
    }

    /** Keeps the key's record or its absence, unless it is very large or may be readable later. */
    void putRecord(byte[] indexKey, @Nullable ReadOutcome record) {
        Slot slot = find(indexKey);
        boolean isFinal = record != null && !(record instanceof Storage.Unreadable failed && !failed.corrupt());
        if (slot != null && isFinal && bytesOf(record) <= GENERATION_BYTES / 2) {
            slot.records[IndexKey.spaceCode(indexKey)] = record;
            youngBytes += bytesOf(record);
            if (youngBytes >= GENERATION_BYTES) {
                evict();
            }
        }
    }

    private static int bytesOf(@Nullable ReadOutcome record) {
        return record instanceof Storage.Found found ? found.entry().payload().length : 0;
    }
}
