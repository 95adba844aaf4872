package io.gramme.ring;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of a ring in index order, and the ids of the nodes that have left.
 *
 * <p>There are at most 4096 entries in total, because indices are never reused.
 */
public final class Members {
    /** A node that has left the ring permanently. It is rejected if it returns with the same id. */
    public record Departed(int index, NodeId id) {}

    private final List<Member> all;
    private final List<Departed> departed;
    private final int nextIndex;
    private final @Nullable Member[] byIndex;

    /**
     * Throws {@link IllegalArgumentException} if an index, id or name occurs twice, or if an index is not below
     * {@code nextIndex}.
     */
    public Members(List<Member> all, List<Departed> departed, int nextIndex) {
        this.all = all.stream().sorted(Comparator.comparingInt(Member::index)).toList();
        this.departed = departed.stream()
                .sorted(Comparator.comparingInt(Departed::index))
                .toList();
        this.nextIndex = nextIndex;
        if (nextIndex < 0 || nextIndex > Member.MAX_INDICES) {
            throw new IllegalArgumentException("next node index " + nextIndex);
        }
        this.byIndex = new Member[nextIndex];
        checkDistinct();
        for (Member member : this.all) {
            byIndex[member.index()] = member;
        }
    }

    private void checkDistinct() {
        Set<Object> seen = new HashSet<>();
        for (Member member : all) {
            checkNew(seen, member.index());
            checkNew(seen, member.id());
            checkNew(seen, member.name());
        }
        for (Departed node : departed) {
            checkNew(seen, node.index());
            checkNew(seen, node.id());
        }
    }

    private void checkNew(Set<Object> seen, Object identity) {
        if (!seen.add(identity)) {
            throw new IllegalArgumentException(identity + " occurs twice among the members");
        }
        if (identity instanceof Integer index && (index < 0 || index >= nextIndex)) {
            throw new IllegalArgumentException(
                    "node index " + index + " is not below the next free index, " + nextIndex);
        }
    }

    /** All members by ascending index. */
    public List<Member> all() {
        return all;
    }

    /** The active members, which may own partitions, by ascending index. */
    public List<Member> active() {
        return all.stream().filter(Member::isActive).toList();
    }

    /** The members of a region, by ascending index. */
    public List<Member> inRegion(int region) {
        return all.stream().filter(member -> member.region() == region).toList();
    }

    /** The active members of a region, by ascending index. */
    public List<Member> activeIn(int region) {
        return inRegion(region).stream().filter(Member::isActive).toList();
    }

    /** The nodes that have left, by ascending index. */
    public List<Departed> departed() {
        return departed;
    }

    /** The index for the next joining node, or 4096 if none is left. */
    public int nextIndex() {
        return nextIndex;
    }

    /** The member with an index, or null. Allocates nothing. */
    public @Nullable Member at(int index) {
        return index >= 0 && index < byIndex.length ? byIndex[index] : null;
    }

    public Optional<Member> byId(NodeId id) {
        return all.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    public Optional<Member> byName(String name) {
        return all.stream().filter(member -> member.name().equals(name)).findFirst();
    }

    /** Whether the node with this id was a member and has left the ring. */
    public boolean hasDeparted(NodeId id) {
        return !departed.isEmpty()
                && departed.stream().anyMatch(node -> node.id().equals(id));
    }

    /** A copy with the given members added or replaced (by index). The next index advances past all of them. */
    public Members with(List<Member> changed) {
        TreeMap<Integer, Member> merged = new TreeMap<>();
        all.forEach(member -> merged.put(member.index(), member));
        changed.forEach(member -> merged.put(member.index(), member));
        int next = merged.isEmpty() ? nextIndex : Math.max(nextIndex, merged.lastKey() + 1);
        return new Members(List.copyOf(merged.values()), departed, next);
    }

    /** A copy without the given members, whose ids are recorded as departed. */
    public Members withDeparted(Set<Integer> indices) {
        List<Departed> allDeparted = new ArrayList<>(departed);
        all.stream()
                .filter(member -> indices.contains(member.index()))
                .forEach(member -> allDeparted.add(new Departed(member.index(), member.id())));
        List<Member> remaining =
                all.stream().filter(member -> !indices.contains(member.index())).toList();
        return new Members(remaining, allDeparted, nextIndex);
    }

    /** A copy in which all members of a region have departed. */
    public Members withoutRegion(int region) {
        return withDeparted(inRegion(region).stream().map(Member::index).collect(Collectors.toSet()));
    }

    public Members withNextIndex(int next) {
        return new Members(all, departed, next);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Members members
                && nextIndex == members.nextIndex
                && all.equals(members.all)
                && departed.equals(members.departed);
    }

    @Override
    public int hashCode() {
        return all.hashCode() * 31 + nextIndex;
    }

    @Override
    public String toString() {
        return all.stream().map(member -> member.name() + "=" + member.index()).collect(Collectors.joining(", "));
    }
}
