package io.gramme.backup.catalog;

import io.gramme.backup.format.Commit.Mark;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The times that can be restored without {@code --allow-gap}. Immutable.
 *
 * @param list disjoint and in order
 */
public record Ranges(List<Range> list) {
    /** A time lies in a gap if the backup of that moment lacked more than this. */
    public static final long MAX_BEHIND_MILLIS = 60_000;

    public static final Ranges NONE = new Ranges(List.of());

    private static final int MAX_DESCRIBED = 5;

    /** Cluster times in epoch milliseconds; both ends are included. */
    public record Range(long from, long until) {}

    /** The restorable times from the first to the last of some consecutive marks. */
    public static Ranges of(List<Mark> marks) {
        List<Range> ranges = new ArrayList<>();
        for (int i = 0; i < marks.size(); i++) {
            Mark mark = marks.get(i);
            long validUntil = i + 1 < marks.size() ? marks.get(i + 1).at() - 1 : mark.at();
            long until = Math.min(validUntil, mark.complete() + MAX_BEHIND_MILLIS);
            if (until >= mark.at()) {
                append(ranges, new Range(mark.at(), until));
            }
        }
        return new Ranges(List.copyOf(ranges));
    }

    public Ranges union(Ranges other) {
        List<Range> all = new ArrayList<>(list);
        all.addAll(other.list);
        all.sort(Comparator.comparingLong(Range::from));
        List<Range> merged = new ArrayList<>();
        all.forEach(range -> append(merged, range));
        return new Ranges(List.copyOf(merged));
    }

    private static void append(List<Range> ranges, Range next) {
        int last = ranges.size() - 1;
        if (last >= 0 && next.from <= ranges.get(last).until + 1) {
            ranges.set(last, new Range(ranges.get(last).from, Math.max(ranges.get(last).until, next.until)));
        } else {
            ranges.add(next);
        }
    }

    public boolean contains(long millis) {
        return list.stream().anyMatch(range -> range.from <= millis && millis <= range.until);
    }

    /** Only the newest ranges. */
    public Ranges last(int count) {
        return new Ranges(list.subList(Math.max(0, list.size() - count), list.size()));
    }

    /** A clause for an error message. */
    public String describe() {
        if (list.isEmpty()) {
            return "no time can be restored";
        }
        return last(MAX_DESCRIBED).list.stream()
                .map(range -> Instant.ofEpochMilli(range.from) + " to " + Instant.ofEpochMilli(range.until))
                .collect(Collectors.joining(
                        ", ", "the restorable times " + (list.size() > MAX_DESCRIBED ? "include " : "are "), ""));
    }
}
