package io.gramme.node.store.causality;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One part of a mergeable document. Each entry is a {@link Sibling} with its own dot, so the ordinary record merge
 * keeps it until a write that has seen it drops it. A path is the list of member names from the root.
 */
public sealed interface DocumentEntry {
    /** Whether the entry adds to the document's value. The others are stored as tombstones. */
    default boolean isValue() {
        return this instanceof Register || this instanceof Element || this instanceof Share;
    }

    /**
     * The number of times that folding has changed the entry. Of two entries with one dot, the higher revision wins.
     */
    default long revision() {
        return 0;
    }

    /** A field that was set to a scalar, an array or the empty object. */
    record Register(List<String> path, String json) implements DocumentEntry {}

    /** A scalar that was added to a set. */
    record Element(List<String> path, String json) implements DocumentEntry {}

    /** A scalar that was removed from the array in a register. */
    record Exclusion(List<String> path, String json) implements DocumentEntry {}

    /**
     * The sum of one actor's increments of a counter, from the dot counter {@code first} to that of the entry's own
     * dot. Each increment replaces the entry. The actor and {@code first} identify all its versions, the series.
     *
     * @param revision 0 while the actor may continue the series
     */
    record Share(List<String> path, long first, long total, long revision) implements DocumentEntry {
        /** The revision of a share that folding has closed, but not yet combined with others. */
        public static final long CLOSED = 1;
    }

    /** A share as its remover saw it. Any later version of the series counts only what was added since. */
    record Reset(Dot series, long last, long total) implements DocumentEntry {}

    /**
     * The trace of one patch.
     *
     * @param tag identifies the patch across retries, or {@code null} if it cannot be retried
     * @param writes the number of dots after the receipt's own that the patch gave to its registers and elements
     * @param seen for each actor, the newest receipt with writes that the coordinator held; {@code null} if the patch
     *     has no writes or was applied below feature level 5
     * @param digest a hash of the patch that does not depend on its serialization; 0 below feature level 5
     */
    record PatchReceipt(
            @Nullable PatchTag tag,
            int writes,
            List<Increment> increments,
            @Nullable List<Dot> seen,
            long digest) implements DocumentEntry {
        public PatchReceipt(@Nullable PatchTag tag, int writes, List<Increment> increments) {
            this(tag, writes, increments, null, 0);
        }
    }

    /**
     * Distinguishes the removal of fields and elements from their overwriting, while their patches may be doubled. It
     * has the actor and the timestamp of its patch's receipt. Written from feature level 5 on.
     *
     * @param subjects hashes of the removed fields, subtrees and elements; empty if there were too many to list
     * @param seen for each actor, the newest receipt with writes that the remover had seen
     * @param replaced whether the patch only set other values in their place, as a put does
     */
    record Removal(List<Long> subjects, List<Dot> seen, boolean replaced) implements DocumentEntry {}

    /**
     * Identifies a patch across retries.
     *
     * @param sender a hash of the sender's name, or of the request id
     * @param number the sender's number for the patch, or 0 for a request id
     * @param fingerprint a hash of the request's bytes
     */
    record PatchTag(long sender, long number, long fingerprint) {
        /** Identifies the patch with this tag and {@link PatchReceipt#digest}, however it was serialized. */
        public long fingerprintWith(long digest) {
            return RequestTag.fingerprintOf(sender, number, digest);
        }
    }

    record Increment(List<String> path, long amount) {}
}
