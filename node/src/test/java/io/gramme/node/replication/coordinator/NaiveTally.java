package io.gramme.node.replication.coordinator;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Counts by trying every way to assign each responding node at most one of its slots. */
public final class NaiveTally {
    private final List<Set<Integer>> slotsPerReply = new ArrayList<>();

    /** Records a node's reply for the given slots, which are identified by their owners. */
    public void add(Set<Integer> owners) {
        slotsPerReply.add(owners);
    }

    public int count() {
        return maxMatching(0, List.of());
    }

    private int maxMatching(int replyIndex, List<Integer> assigned) {
        if (replyIndex == slotsPerReply.size()) {
            return assigned.size();
        }
        int max = maxMatching(replyIndex + 1, assigned);
        for (int owner : slotsPerReply.get(replyIndex)) {
            if (!assigned.contains(owner)) {
                List<Integer> extended = new ArrayList<>(assigned);
                extended.add(owner);
                max = Math.max(max, maxMatching(replyIndex + 1, extended));
            }
        }
        return max;
    }
}
