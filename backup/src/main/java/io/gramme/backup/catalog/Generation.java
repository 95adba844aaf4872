package io.gramme.backup.catalog;

import io.gramme.backup.format.Commit;
import io.gramme.backup.format.Commit.Mark;
import io.gramme.backup.format.Names;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The commits of one generation. They form a tree, because two agents may continue from the same commit; each path from
 * the root is a valid backup. A commit is <em>intact</em> if it, its objects and all its ancestors are undamaged. Pure.
 */
final class Generation {
    private final String name;
    private final NavigableMap<String, Commit> intact = new TreeMap<>();
    private final SortedMap<String, String> damage;
    private final Set<String> parents = new HashSet<>();
    private final boolean cutShort;
    private final long startedMillis;
    private final long lastMillis;
    private final long bytes;

    /**
     * @param commits the readable commits, by name
     * @param damage the faults that are known so far, by object
     * @param highestSequence of all listed commits, readable or not
     */
    Generation(
            String name,
            NavigableMap<String, Commit> commits,
            Map<String, String> damage,
            long highestSequence,
            long bytes) {
        this.name = name;
        this.damage = new TreeMap<>(damage);
        this.bytes = bytes;
        for (Commit commit : commits.values()) {
            String parent = commit.parent();
            if (parent != null && !commits.containsKey(parent)) {
                this.damage.putIfAbsent(parent, "is missing");
            } else if ((parent == null || intact.containsKey(parent)) && !namesDamage(commit)) {
                intact.put(commit.name(), commit);
                parents.add(parent == null ? "" : parent);
            }
        }
        this.cutShort = highestSequence > (intact.isEmpty() ? 0 : Names.sequenceOf(intact.lastKey()));
        this.startedMillis =
                commits.isEmpty() ? 0 : commits.firstEntry().getValue().totals().started();
        this.lastMillis = commits.values().stream().mapToLong(Commit::at).max().orElse(0);
    }

    private boolean namesDamage(Commit commit) {
        return damage.containsKey(commit.name())
                || damage.containsKey(commit.metadata().name())
                || commit.data().stream().anyMatch(object -> damage.containsKey(object.name()));
    }

    String name() {
        return name;
    }

    /** The time from which the generation's feed reports changes, or 0. */
    long startedMillis() {
        return startedMillis;
    }

    /** The time of the newest readable commit, or 0. */
    long lastMillis() {
        return lastMillis;
    }

    /** Whether damage keeps a restore from reaching commits that may be needed for this time. */
    boolean hides(long atMillis) {
        return cutShort
                && atMillis >= startedMillis
                && intact.values().stream().noneMatch(commit -> commit.at() >= atMillis);
    }

    /** Names the first damaged object and its fault. */
    String describeDamage() {
        String first = damage.firstKey();
        return first + " " + damage.get(first) + (damage.size() > 1 ? " (and " + (damage.size() - 1) + " more)" : "");
    }

    /** The most complete state at a time, or {@code null} if no copy was complete by then. */
    @Nullable
    RestorePoint at(long atMillis) {
        RestorePoint best = null;
        for (Commit head : heads()) {
            RestorePoint point = RestorePoint.of(chainTo(head), atMillis);
            if (point != null && (best == null || point.completeMillis() > best.completeMillis())) {
                best = point;
            }
        }
        return best;
    }

    /** The earliest state that is complete until a time, or {@code null} if there is none. */
    @Nullable
    RestorePoint completeUntil(long millis) {
        return intact.values().stream()
                .flatMap(commit -> commit.marks().stream())
                .filter(mark -> mark.complete() >= millis)
                .map(Mark::at)
                .min(Long::compare)
                .map(this::at)
                .orElse(null);
    }

    GenerationSummary summary() {
        Ranges ranges = Ranges.NONE;
        long completeMillis = 0;
        for (Commit head : heads()) {
            List<Mark> marks = chainTo(head).stream()
                    .flatMap(commit -> commit.marks().stream())
                    .toList();
            ranges = ranges.union(Ranges.of(marks));
            completeMillis =
                    Math.max(completeMillis, head.hasMarks() ? head.lastMark().complete() : 0);
        }
        return new GenerationSummary(name, ranges, completeMillis, bytes, damage);
    }

    private List<Commit> heads() {
        return intact.values().stream()
                .filter(commit -> !parents.contains(commit.name()))
                .toList();
    }

    private List<Commit> chainTo(Commit head) {
        List<Commit> chain = new ArrayList<>(List.of(head));
        for (Commit commit = head; commit.parent() != null; chain.add(commit)) {
            commit = Objects.requireNonNull(intact.get(commit.parent()));
        }
        Collections.reverse(chain);
        return chain;
    }
}
