package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.DeadRanges.Range;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Scans a range of the name index or of a secondary index. Each call does a bounded amount of work, so deleted names are reported as {@link
 * Step#SKIPPED}. The cursor jumps over known {@link DeadRanges} and records those that it scans. It must be closed
 * before the index changes.
 */
public final class NameCursor implements AutoCloseable {
    /** Fewer dead names than this are cheaper to scan than to jump over, which seeks in every sorted run. */
    private static final int MIN_DEAD_NAMES = 32;

    private final IndexGroup index;
    private final DeadRanges deadRanges;
    private final Consumer<IndexDamage> onDamage;
    private final long nowMillis;

    /** The range, in index keys. */
    private final NameRange range;

    private IndexCursor entries;
    private byte[] previous;
    private byte[] position;
    private byte @Nullable [] current;

    /** The dead names since the last visible one. */
    private @Nullable Range pendingDeadRange;

    private int deadNames;

    /** The result of {@link #next}. */
    public enum Step {
        /** The cursor is at a {@link #name}. */
        NAME,
        /** The cursor has passed one deleted name. */
        SKIPPED,
        /** The cursor has passed a known range of dead names. */
        JUMPED,
        END,
        /** The index is unreadable here, so the remaining names are unknown. */
        DAMAGED
    }

    NameCursor(
            IndexGroup index, DeadRanges deadRanges, NameRange range, long nowMillis, Consumer<IndexDamage> onDamage) {
        this.index = index;
        this.deadRanges = deadRanges;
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
            saveDeadRange();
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
        Range deadRange = deadRanges.findDead(indexKey, nowMillis);
        if (deadRange != null) {
            jumpOver(deadRange);
            return Step.JUMPED;
        }
        moveTo(range.after(indexKey));
        if (entries.entry().removed()) {
            extendDeadRange(lastPassedRange(0), 1);
            return Step.SKIPPED;
        }
        current = indexKey;
        return Step.NAME;
    }

    private void jumpOver(Range deadRange) {
        NameRange remaining = range.remainderAfter(range.reverse() ? deadRange.from : deadRange.to);
        moveTo(remaining.start());
        extendDeadRange(lastPassedRange(deadRange.deadSinceMillis), MIN_DEAD_NAMES);
        entries.close();
        entries = index.scanWithRemovals(remaining.from(), remaining.to(), remaining.reverse());
    }

    private void moveTo(byte[] next) {
        previous = position;
        position = next;
    }

    /** Includes the gap before the name, so that the ranges of consecutive scans touch and are joined. */
    private Range lastPassedRange(long deadSinceMillis) {
        return range.reverse()
                ? new Range(position, previous, deadSinceMillis)
                : new Range(previous, position, deadSinceMillis);
    }

    private void extendDeadRange(Range passed, int nameCount) {
        pendingDeadRange = pendingDeadRange == null ? passed : pendingDeadRange.join(passed);
        deadNames += nameCount;
    }

    private void saveDeadRange() {
        if (pendingDeadRange != null && deadNames >= MIN_DEAD_NAMES) {
            deadRanges.add(pendingDeadRange);
        }
        pendingDeadRange = null;
        deadNames = 0;
    }

    public byte[] name() {
        return IndexKey.name(Invariants.checkNotNull(current, "the cursor is not at a name"));
    }

    /** The header of the current name's own entry. */
    public Header header() {
        return entries.entry().header();
    }

    /** Reports that all values of the current name's key have expired, the last of them at the given time. */
    public void markExpired(long sinceMillis) {
        Invariants.check(current != null, "the cursor is not at a name");
        extendDeadRange(lastPassedRange(sinceMillis), 1);
        current = null;
    }

    /** The position after everything that the cursor has returned or passed. */
    public byte[] position() {
        return IndexKey.name(position);
    }

    @Override
    public void close() {
        saveDeadRange();
        entries.close();
    }
}
