package io.gramme.node.store.storage;

import io.gramme.ring.Partitions;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One group's part of the name index (decision 64). Names are entries of the group's own {@link IndexGroup} and change
 * in the same event loop task as the live entries that they describe, so every flush captures both consistently. They
 * have no frames: replaying the log recreates them. Creating or deleting a key costs one more entry, and overwriting
 * it costs none.
 *
 * <p>Items and strong keys always have names. Plain keys get theirs once the {@linkplain #backfill fill} has begun,
 * because older releases cannot read them. The fill's progress is itself an index entry, so it becomes durable together
 * with the names that it accounts for, and it is lost with them when the index is rebuilt.
 *
 * <p>Confined to the group's event loop.
 */
public final class NameIndex {
    /** A partition number that no ring has. */
    private static final byte[] PROGRESS_KEY = IndexKey.ofName(0xffff, new byte[0]);

    private static final int COMPLETE_FLAG = 1;

    /** No segment has the number 0, so any merge that includes the oldest run drops a removed name. */
    private static final IndexEntry REMOVED = IndexEntry.removal(0, 0, 0);

    private static final IndexEntry PRESENT = IndexEntry.live(0, 0, 0, new Header(0, 0, 0, 0));

    private final IndexGroup index;
    private final Partitions partitions;
    private final DeadRanges deadRanges = new DeadRanges();
    private State state = State.NOT_BEGUN;
    private @Nullable IndexDamage damage;

    /** The first hash that the fill has not examined. */
    private long nextHash;

    /** Whether the index lacks the progress entry. An empty group stays empty, and so needs no sorted run. */
    private boolean progressUnwritten;

    private enum State {
        NOT_BEGUN,
        FILLING,
        COMPLETE
    }

    /** Reads the progress of the fill. Call it before the log is replayed. */
    public NameIndex(IndexGroup index, Partitions partitions) {
        this.index = index;
        this.partitions = partitions;
        IndexLookup progress = index.get(PROGRESS_KEY);
        if (progress instanceof IndexLookup.Hit hit) {
            state = hit.entry().header().flags() == COMPLETE_FLAG ? State.COMPLETE : State.FILLING;
            nextHash = hit.entry().header().versionHash();
        } else if (progress instanceof IndexLookup.Damaged damaged) {
            damage = damaged.damage();
        }
    }

    /** The damage that keeps the plain keys from being filled in until the group is rebuilt, or {@code null}. */
    public @Nullable IndexDamage damage() {
        return damage;
    }

    /** Whether all plain keys have names. */
    public boolean isComplete() {
        return state == State.COMPLETE;
    }

    /** Updates a key's name when an entry replaces its previous one. */
    public void onReplaced(byte[] indexKey, IndexLookup old, IndexEntry entry) {
        if (IndexKey.spaceCode(indexKey) != KeySpace.LIVE.code()
                || (state == State.NOT_BEGUN && IndexKey.isPlain(indexKey))) {
            return;
        }
        if (progressUnwritten) {
            putProgress();
        }
        IndexEntry before = old instanceof IndexLookup.Hit hit && hasName(hit.entry()) ? hit.entry() : null;
        if (!hasName(entry)) {
            if (before != null || old instanceof IndexLookup.Damaged) {
                index.put(nameKey(indexKey), REMOVED);
            }
        } else if (before == null) {
            add(indexKey);
        } else if (!deadRanges.isEmpty() && mayBecomeVisible(before.header(), entry.header())) {
            deadRanges.exclude(nameKey(indexKey));
        }
    }

    private static boolean hasName(IndexEntry entry) {
        return !entry.removed() && (entry.header().flags() & Header.TOMBSTONE) == 0;
    }

    /** Whether a write may have made an expired key visible. */
    private static boolean mayBecomeVisible(Header before, Header after) {
        return before.versionHash() != after.versionHash() && !before.isVisibleAt(Long.MAX_VALUE);
    }

    private void add(byte[] indexKey) {
        byte[] nameKey = nameKey(indexKey);
        index.put(nameKey, PRESENT);
        deadRanges.exclude(nameKey);
    }

    private static byte[] nameKey(byte[] indexKey) {
        return IndexKey.ofName(IndexKey.partition(indexKey), KeyNames.of(IndexKey.key(indexKey)));
    }

    /**
     * Names the next plain keys in hash order. Reading a live entry and adding its name happen in one call, so a
     * concurrent delete cannot leave a stale name behind. Must not be called once the index is complete or damaged. It
     * keeps its progress if {@link Prefetcher#read} abandons it.
     *
     * @return the number of entries examined
     */
    public int backfill(int maxEntries) {
        state = State.FILLING;
        progressUnwritten = true;
        boolean resumed = nextHash != 0;
        int examined = 0;
        byte[] from = IndexKey.hashBound(partitions, KeySpace.LIVE, nextHash);
        byte[] to = IndexKey.partitionBound(KeySpace.LIVE, partitions.count());
        try (IndexCursor cursor = index.scanWithRemovals(from, to, false)) {
            IndexCursor.Step step = cursor.next();
            for (; step == IndexCursor.Step.ENTRY; step = cursor.next()) {
                boolean sameHash = nextHash == IndexKey.hash(cursor.key());
                nextHash = IndexKey.hash(cursor.key());
                if (examined >= maxEntries && !sameHash) {
                    break;
                }
                examined++;
                if (hasName(cursor.entry()) && IndexKey.isPlain(cursor.key())) {
                    add(cursor.key());
                }
            }
            state = step == IndexCursor.Step.END ? State.COMPLETE : state;
            damage = step == IndexCursor.Step.DAMAGED ? cursor.damage() : null;
        }
        if (resumed || examined > 0) {
            putProgress();
        }
        return examined;
    }

    private void putProgress() {
        progressUnwritten = false;
        index.put(PROGRESS_KEY, IndexEntry.live(0, 0, 0, new Header(nextHash, isComplete() ? COMPLETE_FLAG : 0, 0, 0)));
    }

    /** See {@link ShardNameIndex#scan}. */
    public NameCursor scan(int partition, NameRange range, long nowMillis, Consumer<IndexDamage> onDamage) {
        return new NameCursor(index, deadRanges, indexKeys(partition, range), nowMillis, onDamage);
    }

    /** See {@link ShardNameIndex#scanAll}. */
    public NameCursor scanAll(int partition, NameRange range, Consumer<IndexDamage> onDamage) {
        return new NameCursor(index, new DeadRanges(), indexKeys(partition, range), 0, onDamage);
    }

    private static NameRange indexKeys(int partition, NameRange range) {
        return new NameRange(
                IndexKey.ofName(partition, range.from()), IndexKey.ofName(partition, range.to()), range.reverse());
    }
}
