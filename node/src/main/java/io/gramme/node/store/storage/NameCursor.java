package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.DeadStretches.Stretch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Scans a range of the name index. Each call does a bounded amount of work, so deleted names are reported as {@link
 * Step#SKIPPED}. The cursor jumps over known {@link DeadStretches} and records those that it walks. It must be closed
 * before the index changes.
 */
public final class NameCursor implements AutoCloseable {
    /** Fewer dead names than this are cheaper to walk than to jump over, which seeks in every sorted run. */
    private static final int MIN_DEAD_NAMES = 32;

    private final IndexGroup index;
    private final DeadStretches stretches;
    private final Consumer<IndexDamage> onDamage;
    private final long nowMillis;

    /** The range, in index keys. */
    private final NameRange range;

    private IndexCursor entries;
    private byte[] previous;
    private byte[] position;
    private byte @Nullable [] current;

    /** The dead names since the last visible one. */
    private @Nullable Stretch dead;

    private int deadNames;

    /** The result of {@link #next}. */
    public enum Step {
        /** The cursor is at a {@link #name}. */
        NAME,
        /** The cursor has passed one deleted name. */
        SKIPPED,
        /** The cursor has passed a known stretch of dead names. */
        JUMPED,
        END,
        /** The index is unreadable here, so the remaining names are unknown. */
        DAMAGED
    }

    NameCursor(
            IndexGroup index,
            DeadStretches stretches,
            NameRange range,
            long nowMillis,
            Consumer<IndexDamage> onDamage) {
        this.index = index;
        this.stretches = stretches;
        this.range = range;
        this.nowMillis = nowMillis;
        this.onDamage = onDamage;
        this.previous = range.start();
        this.position = range.start();
        this.entries = index.scanWithRemovals(range.from(), range.to(), range.reverse());
    }

    public Step next() {
        if (current != null) {
            current = null;
            remember();
        }
        IndexCursor.Step step = entries.next();
        if (step == IndexCursor.Step.END) {
            return Step.END;
        }
        if (step == IndexCursor.Step.DAMAGED) {
            onDamage.accept(entries.damage());
            return Step.DAMAGED;
        }
        byte[] indexKey = entries.key();
        Stretch known = stretches.around(indexKey, nowMillis);
        if (known != null) {
            jumpOver(known);
            return Step.JUMPED;
        }
        moveTo(range.after(indexKey));
        if (entries.entry().removed()) {
            extend(lastMove(0), 1);
            return Step.SKIPPED;
        }
        current = indexKey;
        return Step.NAME;
    }

    private void jumpOver(Stretch known) {
        NameRange rest = range.rest(range.reverse() ? known.from : known.to);
        moveTo(rest.start());
        extend(lastMove(known.deadSinceMillis), MIN_DEAD_NAMES);
        entries.close();
        entries = index.scanWithRemovals(rest.from(), rest.to(), rest.reverse());
    }

    private void moveTo(byte[] next) {
        previous = position;
        position = next;
    }

    /** Includes the gap before the name, so that the stretches of consecutive scans touch and are joined. */
    private Stretch lastMove(long deadSinceMillis) {
        return range.reverse()
                ? new Stretch(position, previous, deadSinceMillis)
                : new Stretch(previous, position, deadSinceMillis);
    }

    private void extend(Stretch more, int names) {
        dead = dead == null ? more : dead.join(more);
        deadNames += names;
    }

    private void remember() {
        if (dead != null && deadNames >= MIN_DEAD_NAMES) {
            stretches.add(dead);
        }
        dead = null;
        deadNames = 0;
    }

    public byte[] name() {
        return IndexKey.name(Invariants.present(current, "the cursor is not at a name"));
    }

    /** Reports that all values of the current name's key have expired, the last of them at the given time. */
    public void expired(long sinceMillis) {
        Invariants.check(current != null, "the cursor is not at a name");
        extend(lastMove(sinceMillis), 1);
        current = null;
    }

    /** The position after everything that the cursor has returned or passed. */
    public byte[] position() {
        return IndexKey.name(position);
    }

    @Override
    public void close() {
        remember();
        entries.close();
    }
}
