package io.gramme.node.store.storage;

import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.Key;
import java.util.function.Consumer;

/**
 * One group's part of one secondary index. Its definition and the progress of its fill are an index entry too, so every
 * flush captures them together with the entries that they account for. Confined to the group's event loop.
 */
public final class TermIndex {
    /** No index has this id. Its entries are the definitions. */
    static final long DEFINITIONS = 0;

    /** No segment has the number 0, so any merge that includes the oldest run drops a removed entry. */
    private static final IndexEntry REMOVED = IndexEntry.removal(0, 0, 0);

    private final IndexSpec spec;
    private final IndexGroup group;
    private final DeadRanges deadRanges;
    private State state;
    private int fillPartition;
    /** The next name to fill in. After a restart, the fill repeats its current partition. */
    private byte[] position = {};

    /**
     * The codes are stored. An index is ready only after a flush, because a restart would otherwise undo its fill. Its
     * entries are discarded only after the flush of its drop, because a restart would otherwise find it ready and empty.
     */
    public enum State {
        FILLING(0),
        FILLED(1),
        FLUSHING(1),
        READY(1),
        DROPPING(2),
        FLUSHING_DROP(2),
        DISCARDING(2);

        private final int code;

        State(int code) {
            this.code = code;
        }
    }

    private TermIndex(IndexSpec spec, IndexGroup group, DeadRanges deadRanges, State state) {
        this.spec = spec;
        this.group = group;
        this.deadRanges = deadRanges;
        this.state = state;
    }

    static TermIndex create(IndexSpec spec, IndexGroup group, DeadRanges deadRanges) {
        TermIndex index = new TermIndex(spec, group, deadRanges, State.FILLING);
        index.saveDefinition();
        return index;
    }

    static TermIndex open(IndexSpec spec, IndexGroup group, DeadRanges deadRanges, Header definition) {
        State state = definition.flags() == State.FILLING.code
                ? State.FILLING
                : definition.flags() == State.READY.code ? State.READY : State.DISCARDING;
        TermIndex index = new TermIndex(spec, group, deadRanges, state);
        index.fillPartition = (int) definition.versionHash();
        return index;
    }

    private byte[] definitionKey() {
        byte[] encoded = spec.encode();
        // The leading zero puts all definitions into one section.
        byte[] entry = new byte[1 + encoded.length];
        System.arraycopy(encoded, 0, entry, 1, encoded.length);
        return IndexKey.ofTerm(DEFINITIONS, entry);
    }

    private void saveDefinition() {
        group.put(definitionKey(), IndexEntry.live(0, 0, 0, new Header(fillPartition, state.code, 0, 0)));
    }

    public IndexSpec spec() {
        return spec;
    }

    public State state() {
        return state;
    }

    public boolean isDropped() {
        return state.code == State.DROPPING.code;
    }

    /** Moves on if the index is in the given state. Both states must have the same code. */
    void advance(State from, State to) {
        state = state == from ? to : state;
    }

    /**
     * Replaces a key's entries. Their headers hold the key's partition, so that a scan need not hash the key, and the
     * record's expiry.
     */
    public void replace(Key key, int partition, Terms before, Terms after) {
        if (isDropped()) {
            return;
        }
        for (byte[] term : before.encoded()) {
            if (!after.encoded().contains(term)) {
                group.put(IndexKey.ofTerm(spec.id(), TermEntry.of(term, key)), REMOVED);
            }
        }
        for (byte[] term : after.encoded()) {
            if (before.expiryMillis() != after.expiryMillis()
                    || !before.encoded().contains(term)) {
                byte[] indexKey = IndexKey.ofTerm(spec.id(), TermEntry.of(term, key));
                group.put(indexKey, IndexEntry.live(0, 0, 0, new Header(partition, 0, 0, after.expiryMillis())));
                deadRanges.exclude(indexKey);
            }
        }
    }

    /** All of the group's partitions below this one are filled in. */
    public int fillPartition() {
        return fillPartition;
    }

    /** The names in the current partition that the fill has not passed. */
    public NameRange unfilledNames() {
        byte[] none = {};
        return new NameRange(
                        NameRange.ofKeys(spec.bucket(), none).from(),
                        NameRange.ofStrongKeys(spec.bucket(), none).from(),
                        false)
                .remainderAfter(position);
    }

    public void onFilledUpTo(byte[] namePosition) {
        position = namePosition;
    }

    /** Moves the fill to the start of a partition, or ends it if there is none. */
    public void onPartitionFilled(int nextPartition, boolean isLast) {
        fillPartition = nextPartition;
        position = new byte[0];
        state = isLast ? State.FILLED : state;
        saveDefinition();
    }

    void beginDrop() {
        state = State.DROPPING;
        saveDefinition();
    }

    /** Removes the definition, once a merge has discarded the entries. */
    void endDrop() {
        group.put(definitionKey(), REMOVED);
    }

    /** See {@link ShardTermIndexes#scan}. */
    public NameCursor scan(NameRange range, long nowMillis, Consumer<IndexDamage> onDamage) {
        return new NameCursor(group, deadRanges, indexKeys(range), nowMillis, onDamage);
    }

    private NameRange indexKeys(NameRange range) {
        return new NameRange(
                IndexKey.ofTerm(spec.id(), range.from()), IndexKey.ofTerm(spec.id(), range.to()), range.reverse());
    }
}
