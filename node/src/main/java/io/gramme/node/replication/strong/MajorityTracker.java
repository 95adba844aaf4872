package io.gramme.node.replication.strong;

import io.gramme.ring.ReplicaSet;
import java.util.Arrays;

/** Counts responses until a majority of the current replica set, and of the target if there is one, agrees. Pure. */
final class MajorityTracker {
    private final ReplicaSet current;
    private final ReplicaSet target;
    private int currentYes;
    private int targetYes;
    private int currentNo;
    private int targetNo;

    MajorityTracker(ReplicaSet current, ReplicaSet target) {
        this.current = current;
        this.target = target;
    }

    /** Returns the members of both replica sets, the current ones first. */
    int[] members() {
        int[] members = Arrays.copyOf(current.toArray(), current.size() + target.size());
        int count = current.size();
        for (int slot = 0; slot < target.size(); slot++) {
            if (!current.contains(target.owner(slot))) {
                members[count++] = target.owner(slot);
            }
        }
        return count == members.length ? members : Arrays.copyOf(members, count);
    }

    /** Counts a member, which must not have been counted before. */
    void recordVote(int node, boolean yes) {
        int inCurrent = current.contains(node) ? 1 : 0;
        int inTarget = target.contains(node) ? 1 : 0;
        if (yes) {
            currentYes += inCurrent;
            targetYes += inTarget;
        } else {
            currentNo += inCurrent;
            targetNo += inTarget;
        }
    }

    boolean isReached() {
        return isMajority(current, currentYes) && isMajority(target, targetYes);
    }

    boolean isPossible() {
        return isMajority(current, current.size() - currentNo) && isMajority(target, target.size() - targetNo);
    }

    private static boolean isMajority(ReplicaSet owners, int count) {
        return owners.isEmpty() || count > owners.size() / 2;
    }
}
