package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Scans the index, overlaid with the writes that were uncommitted when the scan began.
 *
 * <p>Such a write may commit during the scan. Its key is still returned only once, because both sources are read in key
 * order.
 */
final class OverlayCursor implements Storage.Cursor {
    private final ShardStorage shard;
    private final GroupStore group;
    private final KeySpace space;
    private final IndexCursor index;
    private final Deque<byte[]> pendingKeys;
    private IndexCursor.@Nullable Step peeked;
    private byte @Nullable [] currentKey;
    private @Nullable Key key;
    private @Nullable Header header;
    private int payloadBytes;
    private int segment;
    private Storage.@Nullable Unreadable interruption;

    OverlayCursor(ShardStorage shard, GroupStore group, KeySpace space, byte[] from, byte[] to) {
        this.shard = shard;
        this.group = group;
        this.space = space;
        this.pendingKeys = group.pendingBetween(from, to);
        this.index = shard.scanIndex(group, from, to);
    }

    @Override
    public boolean next() {
        while (true) {
            IndexCursor.Step step = peeked == null ? index.next() : peeked;
            peeked = step;
            byte[] pendingKey = pendingKeys.peekFirst();
            if (pendingKey == null && step == IndexCursor.Step.END) {
                return false;
            }
            if (step == IndexCursor.Step.DAMAGED) {
                interruption = shard.reportUnreadable(group, index.damage());
                return false;
            }
            int order = pendingKey == null
                    ? 1
                    : step == IndexCursor.Step.END ? -1 : IndexKey.compare(pendingKey, index.key());
            segment = 0;
            boolean present = order <= 0 ? advancePending(pendingKey, order == 0) : advanceIndexed();
            if (present) {
                return true;
            }
        }
    }

    @Override
    public Storage.@Nullable Unreadable readFailure() {
        return interruption;
    }

    private boolean advancePending(byte @Nullable [] pendingKey, boolean isAlsoIndexed) {
        pendingKeys.pollFirst();
        if (isAlsoIndexed) {
            peeked = null;
        }
        byte[] indexKey = Invariants.checkNotNull(pendingKey, "a pending key was compared");
        Key nextKey = IndexKey.key(indexKey);
        if (!(shard.header(space, nextKey) instanceof Storage.HeaderFound found)) {
            return false;
        }
        return setCurrent(indexKey, nextKey, found.header(), found.payloadBytes());
    }

    private boolean advanceIndexed() {
        peeked = null;
        byte[] indexKey = index.key();
        PendingWrite newer = group.pending(indexKey);
        Key nextKey = IndexKey.key(indexKey);
        if (newer == null) {
            IndexEntry entry = index.entry();
            segment = entry.segment();
            return setCurrent(indexKey, nextKey, entry.header(), ShardStorage.payloadBytes(entry, nextKey));
        }
        return newer.entry != null && setCurrent(indexKey, nextKey, newer.entry.header(), newer.entry.payload().length);
    }

    private boolean setCurrent(byte[] indexKey, Key newKey, Header newHeader, int newPayloadBytes) {
        currentKey = indexKey.clone();
        key = newKey;
        header = newHeader;
        payloadBytes = newPayloadBytes;
        return true;
    }

    @Override
    public Key key() {
        return Invariants.checkNotNull(key, "next() was not called");
    }

    @Override
    public Header header() {
        return Invariants.checkNotNull(header, "next() was not called");
    }

    @Override
    public int payloadBytes() {
        return payloadBytes;
    }

    @Override
    public int segment() {
        return segment;
    }

    @Override
    public Storage.ReadOutcome read() {
        return shard.read(group, Invariants.checkNotNull(currentKey, "next() was not called"), space, key());
    }

    @Override
    public void close() {
        index.close();
    }
}
