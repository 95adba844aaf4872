package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.log.LogPosition;

/**
 * The progress of a reader of the {@link ChangeLog}.
 *
 * @param position the log position of the next frame to read
 * @param gapStart the first position that the reader has had to skip since it last reached the log's end, or
 *     {@link #NO_GAP}
 */
public record ChangeLogPosition(long position, long gapStart) {
    public static final long NO_GAP = Long.MAX_VALUE;

    /** The position of a reader that has read nothing. */
    public static final ChangeLogPosition BEGINNING = at(LogPosition.START);

    /** The position of a reader that needs nothing before the position. */
    public static ChangeLogPosition at(long position) {
        return new ChangeLogPosition(position, NO_GAP);
    }
}
