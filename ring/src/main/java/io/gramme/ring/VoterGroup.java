package io.gramme.ring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The voters that agree on the next ring version. Epoch e names the voters for epoch e+1, so a group's membership is
 * fixed while it decides.
 *
 * @param nodes 1 to 5 distinct node indices, in ascending order
 */
public record VoterGroup(List<Integer> nodes) {
    public static final int MAX_SIZE = 5;

    public VoterGroup {
        nodes = List.copyOf(new TreeSet<>(nodes));
        if (nodes.isEmpty() || nodes.size() > MAX_SIZE) {
            throw new IllegalArgumentException("a voter group of " + nodes.size() + ", allowed 1.." + MAX_SIZE);
        }
    }

    /**
     * The number of voters for a number of active members: 1 for up to two, 3 for up to six, and 5 for seven or more. A
     * group of two is never used: its majority is two, so it is less available than one voter and no safer.
     */
    public static int sizeFor(int activeMembers) {
        if (activeMembers < 3) {
            return 1;
        }
        return activeMembers < 7 ? 3 : 5;
    }

    public boolean contains(int node) {
        return nodes.contains(node);
    }

    /** The number of voters that must agree. */
    public int majority() {
        return nodes.size() / 2 + 1;
    }

    /** Whether a majority of the group remains without the given nodes. */
    public boolean hasMajorityWithout(Collection<Integer> excluded) {
        return nodes.stream().filter(node -> !excluded.contains(node)).count() >= majority();
    }

    /**
     * Chooses the voters for a ring version with the given members. Previous voters that are active and alive stay.
     * Vacancies go to live active members, preferring zones that the group lacks and then the lowest index. A dead
     * member is chosen only if there are too few live ones. Each region fills its own {@linkplain VoterAllocation
     * allocation}.
     *
     * @param previous the previous voters; empty at bootstrap
     * @param dead the nodes that cannot be relied on: dead, or restored and not yet named by a later ring version
     */
    public static VoterGroup choose(Members members, Regions regions, List<Integer> previous, Set<Integer> dead) {
        List<Integer> voters = new ArrayList<>();
        VoterAllocation.of(members, regions)
                .forEach((region, count) -> voters.addAll(choose(members.activeIn(region), count, previous, dead)));
        return new VoterGroup(voters);
    }

    /**
     * Exchanges one voter for another member of its region, if that spreads the region's voters over more zones, or
     * replaces a dead voter and keeps as many zones. Repeated calls end, because each one improves the group.
     *
     * @param region the members of the region
     * @param dead the members that have been down for long
     * @param steady the members that have been up for long, which alone may become voters
     * @return empty if no exchange improves the group
     */
    public Optional<VoterGroup> improve(List<Member> region, Set<Integer> dead, Set<Integer> steady) {
        List<Member> voters = region.stream()
                .filter(member -> contains(member.index()))
                .sorted(Comparator.comparing(member -> !dead.contains(member.index())))
                .toList();
        List<Member> candidates = region.stream()
                .filter(member -> member.isActive() && steady.contains(member.index()) && !contains(member.index()))
                .toList();
        for (Member leaving : voters) {
            long requiredZones = countZones(voters.stream()) + (dead.contains(leaving.index()) ? 0 : 1);
            for (Member candidate : candidates) {
                if (countZones(voters.stream().map(voter -> voter.equals(leaving) ? candidate : voter))
                        >= requiredZones) {
                    return Optional.of(new VoterGroup(nodes.stream()
                            .map(node -> node == leaving.index() ? candidate.index() : node)
                            .toList()));
                }
            }
        }
        return Optional.empty();
    }

    private static long countZones(Stream<Member> members) {
        return members.map(Member::zone).distinct().count();
    }

    private static List<Integer> choose(List<Member> active, int size, List<Integer> previous, Set<Integer> dead) {
        List<Member> chosen = new ArrayList<>();
        Predicate<Member> wasVoter = member -> previous.contains(member.index());
        Predicate<Member> isAlive = member -> !dead.contains(member.index());
        fill(chosen, active.stream().filter(wasVoter.and(isAlive)).toList(), size);
        fill(chosen, active.stream().filter(isAlive).toList(), size);
        fill(chosen, active.stream().filter(wasVoter).toList(), size);
        fill(chosen, active, size);
        return chosen.stream().map(Member::index).toList();
    }

    /** Adds candidates up to {@code size}, preferring new zones and then the lowest index. */
    private static void fill(List<Member> chosen, List<Member> candidates, int size) {
        List<Member> remaining = new ArrayList<>(candidates);
        remaining.removeAll(chosen);
        while (chosen.size() < size && !remaining.isEmpty()) {
            Set<String> zones = new HashSet<>();
            chosen.forEach(member -> zones.add(member.zone()));
            Member next = remaining.stream()
                    .filter(member -> !zones.contains(member.zone()))
                    .findFirst()
                    .orElse(remaining.get(0));
            chosen.add(next);
            remaining.remove(next);
        }
    }
}
