package io.gramme.ring.plan;

import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.Ownership;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import java.util.List;

/**
 * A proposed ring that has not been committed. Its table is stored and committed as it is, never recomputed.
 *
 * @param base the ring that the plan was made for, seen from the plan's region if that is in it
 * @param members the resulting members
 * @param owners the resulting replica set of every partition in the plan's region
 * @param regions the resulting regions, seen from the plan's region, or from home if that is dropped as lost
 */
public record Plan(Ring base, Members members, OwnerTable owners, Regions regions) {
    /** A plan that leaves the regions as they are. */
    public Plan(Ring base, Members members, OwnerTable owners) {
        this(base, members, owners, base.regions());
    }

    /** The region whose replica sets the plan sets, with its resulting name and N. */
    public Region region() {
        return regions.local();
    }

    /** The resulting shape of the plan's region. */
    public RingShape shape() {
        return base.shape().forRegion(region());
    }

    /** The resulting active members of the plan's region. */
    public List<Member> activeMembers() {
        return members.activeIn(region().id());
    }

    public boolean addsRegion() {
        return base.regions().byId(region().id()) == null;
    }

    /** The owners of a partition in the plan's region before the plan; empty if the plan adds the region. */
    public ReplicaSet previousOwners(int partition) {
        return addsRegion() ? ReplicaSet.EMPTY : base.current(partition);
    }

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
    public boolean isValidFor(Ring ring) {
        if (!ring.regions().hasSameSettings(base.regions())
                || !ring.shape().forRegion(base.region()).equals(base.shape())
                || ring.epoch().term() != base.epoch().term()
                || ring.members().nextIndex() != base.members().nextIndex()
                || !hasSameMembers(ring)) {
            return false;
        }
        Ownership current = ring.seenFromRegion(base.region().id()).ownership();
        for (int p = 0; p < owners.partitionCount(); p++) {
            if (!current.targetOrCurrent(p).equals(base.ownership().targetOrCurrent(p))) {
                return false;
            }
        }
        return true;
    }

    private boolean hasSameMembers(Ring ring) {
        for (Member previous : base.members().all()) {
            Member current = ring.members().at(previous.index());
            boolean retired = current == null && !previous.isActive();
            if (!retired
                    && (current == null
                            || !current.withAddresses(previous.addresses()).equals(previous))) {
                return false;
            }
        }
        return true;
    }

    /** The number of replicas to transfer: owners in the plan that are not current owners of the partition. */
    public int moveCount() {
        int moves = 0;
        for (int p = 0; p < owners.partitionCount(); p++) {
            ReplicaSet replicaSet = owners.replicaSet(p);
            for (int slot = 0; slot < replicaSet.size(); slot++) {
                moves += previousOwners(p).contains(replicaSet.owner(slot)) ? 0 : 1;
            }
        }
        return moves;
    }
}
