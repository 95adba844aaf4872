package io.gramme.node.store.storage;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.TermIndex.State;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One group's secondary indexes (decision 74). Like names, their entries have no frames and change in the same event
 * loop task as the live entries that they describe. A replay of the log recreates them under the definitions of the
 * last flush; a rebuilt group has no definitions, and is filled again.
 *
 * <p>Confined to the opening thread during recovery, and to the group's event loop afterwards.
 */
public final class TermIndexes {
    /** Differs from every expiry, so that the successor of an unreadable record writes all of its entries. */
    private static final long UNKNOWN_EXPIRY = -1;
    /** The heap that an entry needs besides its term and key. */
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private final IndexGroup group;
    private final Partitions partitions;
    private final TermIndexSizes sizes;
    private final DeadRanges deadRanges = new DeadRanges();
    private final Map<Long, TermIndex> byId = new LinkedHashMap<>();
    private Map<ByteBuffer, List<TermIndex>> maintainedByBucket = Map.of();
    private long uncommittedBytes;
    private Set<IndexSpec> wanted = Set.of();
    private boolean awaitsFlush;
    private @Nullable IndexDamage damage;

    /** Reads the definitions. Call it before the log is replayed. */
    public TermIndexes(IndexGroup group, Partitions partitions, TermIndexSizes sizes) {
        this.group = group;
        this.partitions = partitions;
        this.sizes = sizes;
        byte[] from = IndexKey.ofTerm(TermIndex.DEFINITIONS, new byte[] {0});
        try (IndexCursor cursor = group.scan(from, IndexKey.ofTerm(TermIndex.DEFINITIONS, new byte[] {1}))) {
            IndexCursor.Step step = cursor.next();
            for (; step == IndexCursor.Step.ENTRY; step = cursor.next()) {
                IndexSpec spec = IndexSpec.decode(Arrays.copyOfRange(cursor.key(), from.length, cursor.key().length));
                byId.put(
                        spec.id(),
                        TermIndex.open(spec, group, deadRanges, cursor.entry().header()));
            }
            damage = step == IndexCursor.Step.DAMAGED ? cursor.damage() : null;
        } catch (MalformedRecordException e) {
            damage = new IndexDamage("all", IndexDamage.WHOLE_RUN, String.valueOf(e.getMessage()));
        }
        onDefinitionsChanged();
    }

    /** The damage that stops fills and drops until the group is rebuilt, or {@code null}. */
    public @Nullable IndexDamage damage() {
        return damage;
    }

    public void onDamage(IndexDamage found) {
        damage = found;
    }

    /**
     * Begins to fill the missing indexes and to drop all others. An index that is being dropped is created by a later
     * call, once its entries are gone.
     *
     * @return whether an index was created
     */
    public boolean define(Set<IndexSpec> wanted) {
        this.wanted = wanted;
        int countBefore = byId.size();
        for (TermIndex index : byId.values()) {
            if (!index.isDropped() && !wanted.contains(index.spec())) {
                index.beginDrop();
                awaitsFlush = true;
            }
        }
        if (damage == null) {
            wanted.forEach(spec -> byId.computeIfAbsent(spec.id(), id -> TermIndex.create(spec, group, deadRanges)));
        }
        onDefinitionsChanged();
        return byId.size() > countBefore;
    }

    private void onDefinitionsChanged() {
        maintainedByBucket = byId.values().stream()
                .filter(index -> !index.isDropped())
                .collect(Collectors.groupingBy(
                        index -> ByteBuffer.wrap(index.spec().bucket())));
        sizes.setIndexes(
                byId.values().stream().filter(index -> !index.isDropped()).toList(), group);
    }

    public Collection<TermIndex> all() {
        return byId.values();
    }

    public @Nullable TermIndex get(long id) {
        return byId.get(id);
    }

    /** Whether a write of this live key has to call {@link #prepare}. */
    public boolean covers(Key key) {
        return !maintainedByBucket.isEmpty()
                && !key.isStrong()
                && maintainedByBucket.containsKey(ByteBuffer.wrap(key.bucket()));
    }

    /**
     * Extracts the terms of a write, and returns the task that updates the entries at its commit. If the previous
     * record is unreadable, its entries remain; they only cost reads.
     *
     * @param before the record that the write replaces, including an uncommitted one
     */
    public Runnable prepare(Key key, Storage.ReadOutcome before, Storage.ReadOutcome after, KeyGuard guard) {
        List<Runnable> updates = new ArrayList<>(1);
        long entryBytes = 0;
        int partition = partitions.of(key.hash());
        Function<IndexSpec, Terms> ofBefore = termsOf(key, before, UNKNOWN_EXPIRY, guard);
        Function<IndexSpec, Terms> ofAfter = termsOf(key, after, 0, guard);
        for (TermIndex index : maintainedByBucket.getOrDefault(ByteBuffer.wrap(key.bucket()), List.of())) {
            Terms termsBefore = ofBefore.apply(index.spec());
            Terms termsAfter = ofAfter.apply(index.spec());
            updates.add(() -> index.replace(key, partition, termsBefore, termsAfter));
            // The successor of an unreadable record is usually its repaired copy, whose entries count already.
            if (termsBefore.expiryMillis() != UNKNOWN_EXPIRY) {
                updates.add(() -> sizes.onReplaced(index, key, partition, termsBefore, termsAfter));
            }
            entryBytes += heapBytes(termsBefore, key) + heapBytes(termsAfter, key);
        }
        long addedBytes = entryBytes;
        uncommittedBytes += addedBytes;
        return () -> {
            uncommittedBytes -= addedBytes;
            updates.forEach(Runnable::run);
        };
    }

    private static long heapBytes(Terms terms, Key key) {
        long bytes = (long) terms.encoded().size() * (ENTRY_OVERHEAD_BYTES + KeyNames.of(key).length);
        for (byte[] term : terms.encoded()) {
            bytes += term.length;
        }
        return bytes;
    }

    /** The most heap that the entries of the prepared writes will take. A small value can have megabytes of them. */
    public long uncommittedBytes() {
        return uncommittedBytes;
    }

    /** Adds the entries of a committed record to an index that is being filled, and returns their number. */
    public int fill(TermIndex index, Key key, Storage.ReadOutcome committed, KeyGuard guard) {
        Terms terms = termsOf(key, committed, 0, guard).apply(index.spec());
        index.replace(key, partitions.of(key.hash()), Terms.NONE, terms);
        sizes.onFilled(index, key, partitions.of(key.hash()), terms);
        return terms.encoded().size();
    }

    /** A record whose terms are unknown counts as an overflow, so that every find reads it. */
    private static Function<IndexSpec, Terms> termsOf(
            Key key, Storage.ReadOutcome stored, long expiryIfUnknown, KeyGuard guard) {
        if (stored instanceof Storage.Absent) {
            return index -> Terms.NONE;
        }
        Terms unknown = Terms.overflow(expiryIfUnknown);
        Function<IndexSpec, Terms> extractor = guard.attempt(
                Work.INDEX,
                key,
                () -> {
                    KeyRecord record = decode(stored);
                    return record == null ? index -> unknown : Terms.extractor(record);
                },
                index -> unknown);
        return index -> guard.attempt(Work.INDEX, key, () -> extractor.apply(index), unknown);
    }

    private static @Nullable KeyRecord decode(Storage.ReadOutcome stored) {
        try {
            return stored instanceof Storage.Found found
                    ? RecordCodec.decodeStored(found.entry().payload()).record()
                    : null;
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    /** The ids of the dropped indexes whose entries a merge may discard. */
    public Set<Long> discardable() {
        return byId.values().stream()
                .filter(index -> index.state() == State.DISCARDING)
                .map(index -> index.spec().id())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether an index has been created again, and cannot be filled before its earlier entries are discarded. */
    public boolean awaitsDiscard() {
        return byId.values().stream().anyMatch(index -> index.isDropped() && wanted.contains(index.spec()));
    }

    /** Forgets a dropped index whose entries a merge of all runs has discarded. */
    public void onDiscarded(long id) {
        Objects.requireNonNull(byId.remove(id)).endDrop();
        awaitsFlush = true;
    }

    /** Requests a flush, after which a filled index is ready. */
    public void requestFlush() {
        awaitsFlush = true;
    }

    public boolean awaitsFlush() {
        return awaitsFlush;
    }

    /** Called when a flush freezes the delta. */
    public void onFrozen() {
        awaitsFlush = false;
        byId.values().forEach(index -> index.advance(State.FILLED, State.FLUSHING));
        byId.values().forEach(index -> index.advance(State.DROPPING, State.FLUSHING_DROP));
    }

    /** Called when the manifest of that flush is durable. */
    public void onFlushed() {
        byId.values().forEach(index -> index.advance(State.FLUSHING, State.READY));
        byId.values().forEach(index -> index.advance(State.FLUSHING_DROP, State.DISCARDING));
    }
}
