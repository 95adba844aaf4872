package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges several cursors, returning each key's entry from the newest source that has it. Damage in any source stops the
 * cursor, because the unreadable part may hold a newer entry. There are few sources, so they are searched linearly.
 */
final class MergedIndexCursor implements IndexCursor {
    private final List<IndexCursor> newestFirst;
    private final boolean[] atEntry;
    private final boolean liveOnly;
    private final boolean descending;
    private int current = -1;
    private @Nullable Step finalStep;
    private @Nullable IndexDamage damage;
    private boolean started;

    /** @param liveOnly whether to skip removals */
    MergedIndexCursor(List<IndexCursor> newestFirst, boolean liveOnly) {
        this(newestFirst, liveOnly, false);
    }

    /** @param descending whether the sources, and therefore this cursor, return keys in descending order */
    MergedIndexCursor(List<IndexCursor> newestFirst, boolean liveOnly, boolean descending) {
        this.descending = descending;
        this.newestFirst = newestFirst;
        this.liveOnly = liveOnly;
        this.atEntry = new boolean[newestFirst.size()];
    }

    @Override
    public Step next() {
        Step step = step();
        while (liveOnly && step == Step.ENTRY && entry().removed()) {
            step = step();
        }
        return step;
    }

    private Step step() {
        if (finalStep != null) {
            return finalStep;
        }
        if (!started) {
            started = true;
            for (int source = 0; source < newestFirst.size(); source++) {
                advance(source);
            }
        } else {
            advancePast(current, key());
        }
        if (finalStep == null) {
            current = nextSource();
            finalStep = current < 0 ? Step.END : null;
        }
        return finalStep == null ? Step.ENTRY : finalStep;
    }

    private void advancePast(int chosen, byte[] key) {
        for (int source = 0; source < newestFirst.size(); source++) {
            if (source == chosen
                    || (atEntry[source]
                            && IndexKey.compare(newestFirst.get(source).key(), key) == 0)) {
                advance(source);
            }
        }
    }

    private void advance(int source) {
        Step step = newestFirst.get(source).next();
        atEntry[source] = step == Step.ENTRY;
        if (step == Step.DAMAGED) {
            finalStep = Step.DAMAGED;
            damage = newestFirst.get(source).damage();
        }
    }

    /** The newest of the sources with the next key, or -1 if all are exhausted. */
    private int nextSource() {
        int best = -1;
        for (int source = 0; source < newestFirst.size(); source++) {
            if (atEntry[source] && (best < 0 || precedes(source, best))) {
                best = source;
            }
        }
        return best;
    }

    private boolean precedes(int source, int other) {
        int order = IndexKey.compare(
                newestFirst.get(source).key(), newestFirst.get(other).key());
        return descending ? order > 0 : order < 0;
    }

    @Override
    public byte[] key() {
        Invariants.check(current >= 0, "the cursor is not at an entry");
        return newestFirst.get(current).key();
    }

    @Override
    public IndexEntry entry() {
        Invariants.check(current >= 0, "the cursor is not at an entry");
        return newestFirst.get(current).entry();
    }

    @Override
    public IndexDamage damage() {
        return Invariants.checkNotNull(damage, "the cursor found no damage");
    }

    @Override
    public void close() {
        newestFirst.forEach(IndexCursor::close);
    }
}
