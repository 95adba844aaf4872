package io.gramme.ring;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Divides the voters among the serving regions. The division depends only on the number of active members, and not on
 * their liveness, so a region that is cut off keeps its voters.
 *
 * <p>Of two regions, the home region has a majority by itself: three and two. Three or more regions get voters in turn,
 * starting at home, so that a majority remains without any one of them.
 */
final class VoterAllocation {
    private VoterAllocation() {}

    /** Returns the number of voters by region id. */
    static Map<Integer, Integer> of(Members members, Regions regions) {
        Map<Integer, Integer> active = new LinkedHashMap<>();
        active.put(regions.home().id(), 0);
        regions.all().stream().filter(Region::isServing).forEach(region -> active.put(region.id(), 0));
        active.replaceAll((region, zero) -> members.activeIn(region).size());
        List<Integer> ids = List.copyOf(active.keySet());
        int activeAtHome = members.activeIn(regions.home().id()).size();
        if (ids.size() == 1) {
            return Map.of(ids.get(0), VoterGroup.sizeFor(activeAtHome));
        }
        if (ids.size() > 2) {
            return roundRobin(active);
        }
        int homeVoters = Math.min(activeAtHome, 3);
        int otherVoters = members.activeIn(ids.get(1)).size() >= homeVoters - 1 ? homeVoters - 1 : 0;
        return Map.of(ids.get(0), homeVoters, ids.get(1), otherVoters);
    }

    private static Map<Integer, Integer> roundRobin(Map<Integer, Integer> active) {
        // With a third voter, a region would hold the majority by itself.
        int candidates = active.values().stream()
                .mapToInt(members -> Math.min(members, 2))
                .sum();
        int remaining = Math.min(VoterGroup.MAX_SIZE, candidates % 2 == 0 ? candidates - 1 : candidates);
        Map<Integer, Integer> voters = new TreeMap<>();
        for (int round = 1; remaining > 0; round++) {
            for (Map.Entry<Integer, Integer> region : active.entrySet()) {
                if (remaining > 0 && region.getValue() >= round) {
                    voters.put(region.getKey(), round);
                    remaining--;
                }
            }
        }
        return voters;
    }
}
