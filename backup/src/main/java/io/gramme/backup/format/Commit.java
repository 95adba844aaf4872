package io.gramme.backup.format;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One link in a generation's chain. It is stored after the objects that it names, and has everything that another agent
 * needs to continue. Times are cluster times in epoch milliseconds. The components' names are part of the format.
 *
 * @param parent the name of the previous commit; {@code null} for a generation's first
 * @param term the ring term of the nodes that were copied
 * @param ring the number of their ring, which has the region {@code home} as its home; 0 if a commit lacks both
 * @param at the time of the last page. The pages of all parts form one sequence, whose times never decrease
 * @param data the objects with the entries since the parent, in order
 * @param marks the progress since the parent, in order; empty until the initial copy is complete
 * @param metadata the object with the current bucket settings, index definitions and access tokens
 * @param regionLagMillis how far the other regions' writes were behind, by region
 * @param highestToken the highest fence or fencing token that the backup has seen
 */
public record Commit(
        String name,
        @Nullable String parent,
        String cluster,
        int term,
        long ring,
        int home,
        long at,
        List<DataObject> data,
        List<Mark> marks,
        DataObject metadata,
        Map<String, Long> regionLagMillis,
        long highestToken,
        Totals totals,
        List<Part> parts) {

    /** The entries up to the time {@code at} include every write up to the time {@code complete}. */
    public record Mark(long at, long complete) {}

    /** When the generation began, and the bytes of its entries during and after the initial copy. */
    public record Totals(long started, long copyBytes, long changeBytes) {}

    /**
     * The position of one part of the feed.
     *
     * @param cursor {@code null} before its first page
     * @param copied the finished fraction of the initial copy
     */
    public record Part(@Nullable String cursor, long complete, boolean copying, double copied) {
        public static final Part START = new Part(null, 0, true, 0);
    }

    public boolean hasMarks() {
        return !marks.isEmpty();
    }

    public Mark lastMark() {
        return marks.get(marks.size() - 1);
    }

    public String generation() {
        return Names.generationOf(name);
    }

    public long sequence() {
        return Names.sequenceOf(name);
    }

    /** Drops the cursors, which a reader of many commits has no memory for. */
    public Commit withoutParts() {
        return new Commit(
                name,
                parent,
                cluster,
                term,
                ring,
                home,
                at,
                data,
                marks,
                metadata,
                regionLagMillis,
                highestToken,
                totals,
                List.of());
    }
}
