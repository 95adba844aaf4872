package io.gramme.ring.plan;

import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.List;

/**
 * A proposed ring that has not been committed. Its table is stored and committed as it is, never recomputed.
 *
 * @param base the ring that the plan was made for
 * @param members the resulting members
 * @param wanted the resulting replica set of every partition
 */
public record Plan(Ring base, Members members, OwnerTable wanted) {

    /** The members that the plan adds or changes, in their new state. */
    public List<Member> changedMembers() {
        return members.all().stream()
                .filter(member -> !member.equals(base.members().at(member.index())))
                .toList();
    }

    /**
     * Whether the plan is still valid for a later ring. It is if only switches, retirements and address changes have
     * happened, so that the active members and each partition's intended replica set are unchanged.
     */
    public boolean fits(Ring ring) {
        if (!ring.shape().equals(base.shape())
                || ring.epoch().term() != base.epoch().term()
                || ring.members().nextIndex() != base.members().nextIndex()
                || !sameMembers(ring)) {
            return false;
        }
        for (int p = 0; p < wanted.partitions(); p++) {
            if (!ring.ownership().intended(p).equals(base.ownership().intended(p))) {
                return false;
            }
        }
        return true;
    }

    private boolean sameMembers(Ring ring) {
        for (Member before : base.members().all()) {
            Member now = ring.members().at(before.index());
            boolean retired = now == null && !before.activeInRing();
            if (!retired
                    && (now == null || !now.withAddresses(before.addresses()).equals(before))) {
                return false;
            }
        }
        return true;
    }

    /** The number of replicas to transfer: owners in the plan that are not current owners of the partition. */
    public int moves() {
        int moves = 0;
        for (int p = 0; p < wanted.partitions(); p++) {
            ReplicaSet row = wanted.row(p);
            for (int slot = 0; slot < row.size(); slot++) {
                moves += base.isOwner(p, row.owner(slot)) ? 0 : 1;
            }
        }
        return moves;
    }
}
