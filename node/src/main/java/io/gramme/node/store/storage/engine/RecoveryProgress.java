package io.gramme.node.store.storage.engine;

import org.jspecify.annotations.Nullable;

/**
 * How far recovery has read the log.
 *
 * @param rebuiltGroups the number of index groups that are rebuilt; 0 in an ordinary start
 * @param segmentsRead the segments that have been read
 * @param totalSegments the segments to read in total, at least 1
 * @param writeFailure why the index could not be written and is kept on the heap, or {@code null}
 */
public record RecoveryProgress(
        int rebuiltGroups,
        int segmentsRead,
        int totalSegments,
        @Nullable String writeFailure) {
    /** Describes the progress for operators. */
    public String text() {
        String work = rebuiltGroups == 0
                ? "replaying the log"
                : "rebuilding " + rebuiltGroups + " of " + IndexGroups.COUNT + " index groups";
        String warning = writeFailure == null
                ? ""
                : "; the index is kept on the heap because it cannot be written (" + writeFailure
                        + "): if the node runs out of memory, free disk space and start it again";
        return work + ", " + 100L * segmentsRead / totalSegments + "% done (" + segmentsRead + " of " + totalSegments
                + " log segments)" + warning;
    }
}
