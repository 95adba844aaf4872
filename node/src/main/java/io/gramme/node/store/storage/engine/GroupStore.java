package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameIndex;
import io.gramme.node.store.storage.RunBuild;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TermIndexes;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of one index group: its index, its applied but uncommitted writes, and its live bytes per segment.
 *
 * <p>The index holds only committed frames. A write stays in {@code pending}, which reads check first, until its commit
 * moves it to the index. Sorted runs, Merkle trees and the manifest therefore never reflect a write that a crash could
 * lose.
 *
 * <p>Confined to the opening thread during recovery, and to the shard's event loop afterwards.
 */
final class GroupStore {
    private static final int MAX_DISCARDS_DURING_FLUSH = 50_000;

    final int number;
    /** Whether this start has rebuilt the group from the log, so that its secondary indexes have to be built again. */
    boolean wasRebuilt;

    private final IndexGroup index;
    private final GroupTrees trees;
    private final NameIndex names;
    private final TermIndexes terms;
    private final LiveBytes liveBytes;
    private final TreeMap<byte[], PendingWrite> pending = new TreeMap<>(IndexKey::compare);
    private final IndexEntryCache cache = new IndexEntryCache();
    private final KeyCounts counts;
    private RecentKeys recentKeys = new RecentKeys();
    private BiConsumer<byte[], IndexEntry> onReplaced = (indexKey, entry) -> {};
    private long sequence;
    private Predicate<Key> garbage = key -> false;
    /** The log position of the newest state that was taken for the manifest. */
    private long capturedPosition;

    private int uncommittedWrites;
    /** The uncommitted writes that began before the newest secondary index was defined. Commits are in order. */
    private int writesBeforeDefinition;

    private int firstReleasedSegment = Integer.MAX_VALUE;

    GroupStore(GroupState state, IndexGroup index, GroupTrees trees, Partitions partitions) {
        this.number = state.group();
        this.index = index;
        this.trees = trees;
        this.names = new NameIndex(index, partitions);
        this.terms = new TermIndexes(index, partitions, trees.termSizes());
        this.counts = new KeyCounts(index, number, partitions);
        this.liveBytes = state.liveBytes().copy();
        this.sequence = state.sequence();
        this.capturedPosition = state.position();
    }

    /** Routes this group's reads through its shard's prefetcher. Call it once, after recovery. */
    void readThrough(ShardPrefetcher prefetcher) {
        index.readThrough(prefetcher);
        recentKeys = prefetcher.recentKeys();
        onReplaced = prefetcher::onReplaced;
    }

    /** See {@link Storage#isEmpty}. */
    boolean isEmpty(KeySpace space, int partition) {
        PartitionTree tree = trees.tree(partition);
        boolean noneCommitted =
                space == KeySpace.LIVE ? tree == null || tree.keyCount() == 0 : counts.isZero(space, partition);
        return noneCommitted
                && (pending.isEmpty()
                        || pending.subMap(
                                        IndexKey.partitionBound(space, partition),
                                        IndexKey.partitionBound(space, partition + 1))
                                .isEmpty());
    }

    IndexGroup index() {
        return index;
    }

    GroupTrees trees() {
        return trees;
    }

    NameIndex names() {
        return names;
    }

    TermIndexes terms() {
        return terms;
    }

    void defineIndexes(Set<IndexSpec> wanted) {
        if (terms.define(wanted)) {
            writesBeforeDefinition = uncommittedWrites;
        }
    }

    /** A fill must wait for this, because an earlier write would replace a record without updating its entries. */
    boolean allWritesKnowTheIndexes() {
        return writesBeforeDefinition == 0;
    }

    LiveBytes liveBytes() {
        return liveBytes;
    }

    long sequence() {
        return sequence;
    }

    long nextSequence() {
        return ++sequence;
    }

    /** Records that a frame with this sequence number exists. */
    void observeSequence(long seen) {
        sequence = Math.max(sequence, seen);
    }

    /** The newest write of a key that is not yet committed. */
    @Nullable
    PendingWrite pending(byte[] indexKey) {
        return pending.isEmpty() ? null : pending.get(indexKey);
    }

    /** A sorted copy of the keys with uncommitted writes, from {@code from} (inclusive) to {@code to} (exclusive). */
    Deque<byte[]> pendingBetween(byte[] from, byte[] to) {
        return pending.isEmpty()
                ? new ArrayDeque<>(1)
                : new ArrayDeque<>(pending.subMap(from, to).keySet());
    }

    void addPending(PendingWrite write) {
        pending.put(write.indexKey, write);
        uncommittedWrites++;
        recentKeys.addUncommitted(write.indexKey, 1);
    }

    void onCommitted(PendingWrite write, long position) {
        int segment = LogPosition.segment(position);
        int offset = LogPosition.offset(position);
        apply(
                write.indexKey,
                write.entry == null
                        ? IndexEntry.removal(segment, offset, write.frameBytes)
                        : IndexEntry.live(segment, offset, write.frameBytes, write.entry.header()));
        if (write.termUpdate != null) {
            write.termUpdate.run();
        }
        uncommittedWrites--;
        recentKeys.addUncommitted(write.indexKey, -1);
        writesBeforeDefinition = Math.max(0, writesBeforeDefinition - 1);
        if (write.entry != null && recentKeys.isEnabled()) {
            recentKeys.putRecord(write.indexKey, new Storage.Found(write.entry));
        }
        if (pending.get(write.indexKey) == write) {
            pending.remove(write.indexKey);
        }
    }

    /** Makes a committed frame the newest of its key. */
    void apply(byte[] indexKey, IndexEntry entry) {
        replace(indexKey, lookup(indexKey), entry);
    }

    /** Like {@link #lookup}, but may report a removal as missing. */
    IndexLookup lookupToRead(byte[] indexKey) {
        return recentKeys.record(indexKey) instanceof Storage.Absent ? IndexLookup.Missing.MISSING : lookup(indexKey);
    }

    /** Looks up a key in the index, through the cache of recent entries. */
    IndexLookup lookup(byte[] indexKey) {
        IndexLookup result = recentKeys.lookup(indexKey);
        if (result != null) {
            return result;
        }
        result = cache.get(indexKey);
        if (result == null) {
            result = index.get(indexKey);
            cache.onLookup(indexKey, result);
        }
        recentKeys.put(indexKey, result);
        return result;
    }

    /** Keeps the key's lookup until {@link #move}, which cannot wait for the disk. */
    void startMove(byte[] indexKey) {
        recentKeys.addUncommitted(indexKey, 1);
    }

    /**
     * Points a key to the copy of its frame, if it still points to the original.
     *
     * @return whether the entry was updated
     */
    boolean move(byte[] indexKey, long source, long target) {
        IndexLookup found = lookup(indexKey);
        recentKeys.addUncommitted(indexKey, -1);
        IndexEntry old = entryOf(found);
        if (old == null || !pointsTo(old, source)) {
            return false;
        }
        Storage.ReadOutcome record = recentKeys.record(indexKey);
        replace(indexKey, found, old.movedTo(LogPosition.segment(target), LogPosition.offset(target)));
        recentKeys.putRecord(indexKey, record);
        return true;
    }

    /** Returns the state for the manifest, without its runs. */
    GroupState capture(long position) {
        capturedPosition = position;
        return new GroupState(number, List.of(), position, sequence, liveBytes.copy());
    }

    /**
     * See {@link Storage#discard}. A dead segment is deleted once the manifest has reached the log's end, so a state at
     * that position must not have been taken yet: it would still point into the segment.
     */
    Storage.Discard discard(byte[] indexKey, Key key, long committedEnd) {
        if (index.isFlushing() && index.deltaEntries() >= MAX_DISCARDS_DURING_FLUSH) {
            return Storage.Discard.LATER;
        }
        IndexLookup found = lookup(indexKey);
        if (capturedPosition >= committedEnd
                || pending(indexKey) != null
                || terms.covers(key)
                || !(found instanceof IndexLookup.Hit)) {
            return Storage.Discard.NEEDS_FRAME;
        }
        // No segment has the number 0, so any merge that includes the oldest run drops this entry.
        replace(indexKey, found, IndexEntry.removal(0, 0, 0));
        return Storage.Discard.DONE;
    }

    void setGarbage(Predicate<Key> test) {
        garbage = test;
    }

    /** Discards a frame's key if it is garbage. Hints are not, because their store counts them. */
    boolean tryDiscardGarbage(byte[] indexKey, Frame frame, long committedEnd) {
        return frame.keySpace() != KeySpace.HINT
                && garbage.test(frame.key())
                && discard(indexKey, frame.key(), committedEnd) == Storage.Discard.DONE;
    }

    /** Releases a removal whose key has no older frames, so that its frame need not outlive its segment. */
    void releaseRemoval(byte[] indexKey, IndexEntry removal) {
        firstReleasedSegment = Math.min(firstReleasedSegment, removal.segment());
        replace(indexKey, IndexLookup.of(removal), IndexEntry.removal(removal.segment(), removal.offset(), 0));
    }

    /** Whether the delta has released removals from earlier segments, which a merge can drop after a flush. */
    boolean hasDroppableRemovalsBefore(int segment) {
        return firstReleasedSegment < segment;
    }

    /** Freezes the delta for a flush. */
    RunBuild freeze() {
        firstReleasedSegment = Integer.MAX_VALUE;
        terms.onFrozen();
        return index.freeze();
    }

    private void replace(byte[] indexKey, IndexLookup found, IndexEntry entry) {
        IndexEntry old = entryOf(found);
        if (old != null) {
            liveBytes.add(old.segment(), -old.length());
        }
        liveBytes.add(entry.segment(), entry.length());
        trees.onReplaced(indexKey, found, entry);
        names.onReplaced(indexKey, found, entry);
        index.put(indexKey, entry);
        cache.onReplaced(indexKey, entry);
        counts.onReplaced(indexKey, found, entry);
        if (recentKeys.isEnabled()) {
            recentKeys.put(indexKey, IndexLookup.of(entry));
        }
        onReplaced.accept(indexKey, entry);
    }

    static @Nullable IndexEntry entryOf(IndexLookup found) {
        if (found instanceof IndexLookup.Hit hit) {
            return hit.entry();
        }
        return found instanceof IndexLookup.Removed removed ? removed.entry() : null;
    }

    static boolean pointsTo(IndexEntry entry, long position) {
        return entry.pointsTo(LogPosition.segment(position), LogPosition.offset(position));
    }
}
