package io.gramme.ring;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One immutable ring version, with everything that a node needs to place a key.
 *
 * <p>A ring is seen from one region, the local one. Its N, replica sets and fallbacks are those of that region, so code
 * that works within a region need not know about the others. The members and voters are those of the whole cluster.
 * {@link #seenFromRegion} changes the viewpoint, which is not part of the ring's encoding.
 *
 * @param shape the parameters of placement, with the local region's N
 * @param epoch the identifier of this version
 * @param members the members of all regions
 * @param ownership the local region's current and target replica sets
 * @param voters the voters for the next ring version
 * @param level the feature level that all members use
 * @param regions all regions, including the local one
 */
public record Ring(
        RingShape shape,
        Epoch epoch,
        Members members,
        Ownership ownership,
        VoterGroup voters,
        FeatureLevel level,
        Regions regions) {

    /** Throws {@link IllegalArgumentException} if the parts are inconsistent. */
    public Ring {
        if (epoch.equals(Epoch.NONE)) {
            throw new IllegalArgumentException("a ring needs an epoch");
        }
        if (!ownership.equals(regions.local().ownership()) || !shape.equals(shape.forRegion(regions.local()))) {
            throw new IllegalArgumentException("N or the replica sets are not those of region " + regions.local());
        }
        if (!regions.isSingleDefault() && !level.allows(FeatureLevel.REGIONS)) {
            throw new IllegalArgumentException("regions need feature level " + FeatureLevel.REGIONS + ", not " + level);
        }
        for (int node : voters.nodes()) {
            if (members.at(node) == null) {
                throw new IllegalArgumentException("voter " + node + " is not a member");
            }
        }
        for (Member member : members.all()) {
            if (regions.byId(member.region()) == null) {
                throw new IllegalArgumentException(member.name() + " is in the unknown region " + member.region());
            }
        }
        for (Region region : regions.all()) {
            checkRegion(region, shape.partitions().count(), epoch, members, level);
        }
    }

    /** A ring with a single region that has no name. */
    public Ring(
            RingShape shape, Epoch epoch, Members members, Ownership ownership, VoterGroup voters, FeatureLevel level) {
        this(shape, epoch, members, ownership, voters, level, Regions.singleDefault(shape, ownership));
    }

    private static void checkRegion(Region region, int partitions, Epoch epoch, Members members, FeatureLevel level) {
        Ownership ownership = region.ownership();
        if (ownership.current().partitionCount() != partitions) {
            throw new IllegalArgumentException(
                    "tables of " + ownership.current().partitionCount() + " replica sets in a ring of " + partitions
                            + " partitions");
        }
        if (region.since() > epoch.packed()) {
            throw new IllegalArgumentException("region " + region + " changed after epoch " + epoch);
        }
        // After N was lowered, a current replica set stays larger than N until it switches.
        int maxSize = !level.allows(FeatureLevel.REGIONS) ? region.replicas() : RingShape.MAX_REPLICAS;
        for (int p = 0; p < partitions; p++) {
            checkReplicaSet(region, members, p, region.current(p), maxSize);
            checkReplicaSet(region, members, p, region.target(p), region.replicas());
            if (region.current(p).isEmpty()) {
                throw new IllegalArgumentException("partition " + p + " has no owner");
            }
            if (ownership.changedAt(p) > epoch.packed()) {
                throw new IllegalArgumentException("partition " + p + " changed after epoch " + epoch);
            }
        }
    }

    private static void checkReplicaSet(
            Region region, Members members, int partition, ReplicaSet replicaSet, int maxSize) {
        if (replicaSet.size() > maxSize) {
            throw new IllegalArgumentException(
                    "partition " + partition + " has " + replicaSet.size() + " owners, N is " + region.replicas());
        }
        for (int slot = 0; slot < replicaSet.size(); slot++) {
            Member owner = members.at(replicaSet.owner(slot));
            if (owner == null || owner.region() != region.id()) {
                throw new IllegalArgumentException("partition " + partition + " is owned by " + replicaSet.owner(slot)
                        + ", which is not a member" + (owner == null ? "" : " of region " + region.name()));
            }
        }
    }

    /** The same ring at another feature level. */
    public Ring with(FeatureLevel newLevel) {
        return new Ring(shape, epoch, members, ownership, voters, newLevel, regions);
    }

    /** A version of this cluster's ring with other contents, seen from the local region of {@code newRegions}. */
    public Ring with(Epoch newEpoch, Members newMembers, Regions newRegions, VoterGroup newGroup) {
        Region local = newRegions.local();
        return new Ring(shape.forRegion(local), newEpoch, newMembers, local.ownership(), newGroup, level, newRegions);
    }

    /** The region from which this ring is seen. */
    public Region region() {
        return regions.local();
    }

    /** The same ring, seen from the region with this id. Validates the whole ring, so cache the result. */
    public Ring seenFromRegion(int regionId) {
        return regionId == region().id() ? this : with(epoch, members, regions.seenFrom(regionId), voters);
    }

    /** The same ring, seen from the home region. */
    public Ring seenFromHome() {
        return seenFromRegion(regions.home().id());
    }

    /** The same ring, seen from a member's region; unchanged if the node is not a member. */
    public Ring seenBy(int node) {
        Member member = member(node);
        return member == null ? this : seenFromRegion(member.region());
    }

    /** The members of the local region, by ascending index. */
    public List<Member> localMembers() {
        return regions.isMultiRegion() ? members.inRegion(region().id()) : members.all();
    }

    /** Whether a node is a member of the local region. Allocates nothing. */
    public boolean isLocal(int node) {
        Member member = member(node);
        return member != null && member.region() == region().id();
    }

    /** The current owners of a partition in all regions, by region id and slot. */
    public int[] ownersInAllRegions(int partition) {
        return regions.all().stream()
                .flatMapToInt(region -> Arrays.stream(region.current(partition).toArray()))
                .toArray();
    }

    /** Whether a node is a current owner of the partition in its own region. Allocates nothing. */
    public boolean isOwnerAnywhere(int partition, int node) {
        Member member = member(node);
        Region region = member == null ? null : regions.byId(member.region());
        return region != null && region.current(partition).contains(node);
    }

    /** Whether the partition has a target replica set in any region. */
    public boolean isMovingAnywhere(int partition) {
        for (Region region : regions.all()) {
            if (!region.target(partition).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Whether strong keys are enabled. They stay enabled in all later ring versions. */
    public boolean hasStrongKeys() {
        return level.strongSince() > 0;
    }

    /** Whether the local region is the home region. */
    public boolean isHome() {
        return region().id() == regions.home().id();
    }

    /** Whether the local region's owners vote on strong keys. Those of other regions hold only copies. */
    public boolean hasAcceptors() {
        return hasStrongKeys() && isHome();
    }

    /** The partition of a key, 0..Q-1. Allocates nothing. */
    public int partition(Key key) {
        return shape.partitions().of(key.hash());
    }

    /** The current owners of a key. Allocates nothing. */
    public ReplicaSet ownersOf(Key key) {
        return ownership.current().replicaSet(partition(key));
    }

    /** The current owners of a partition. Allocates nothing. */
    public ReplicaSet current(int partition) {
        return ownership.current().replicaSet(partition);
    }

    /** The target replica set of a partition; empty if it is not moving. Allocates nothing. */
    public ReplicaSet target(int partition) {
        return ownership.targets().replicaSet(partition);
    }

    /** Whether a node is a member that was declared lost. */
    public boolean isLost(int node) {
        Member member = member(node);
        return member != null && member.state() == MemberState.LOST;
    }

    /** Whether all current owners of a partition were declared lost. */
    public boolean hasOnlyLostOwners(int partition) {
        return Arrays.stream(current(partition).toArray()).allMatch(this::isLost);
    }

    /**
     * The {@link ReplicaSet#majorityOverlapSize} of the current owners, or the number that were not declared lost if
     * that is lower.
     */
    public int survivorsToIntersectMajority(int partition) {
        long surviving = Arrays.stream(current(partition).toArray())
                .filter(node -> !isLost(node))
                .count();
        return (int) Math.min(surviving, current(partition).majorityOverlapSize());
    }

    /** Whether a node is in the partition's current replica set. Allocates nothing. */
    public boolean isOwner(int partition, int node) {
        return current(partition).contains(node);
    }

    /** Whether a node is in the partition's current or target replica set. Allocates nothing. */
    public boolean isOwnerOrTarget(int partition, int node) {
        return isOwner(partition, node) || target(partition).contains(node);
    }

    /** The last epoch that changed the partition's replica sets, packed. Requests with an earlier one are stale. */
    public long changedAt(int partition) {
        return ownership.changedAt(partition);
    }

    /** The member with a node index, or null. Allocates nothing. */
    public @Nullable Member member(int node) {
        return members.at(node);
    }

    /** The partition's fallbacks, in order of preference; see {@link Fallbacks}. */
    public int[] fallbacks(int partition) {
        return Fallbacks.of(this, partition);
    }

    @Override
    public String toString() {
        return "ring " + epoch + " of " + shape.cluster() + ": " + members.all().size() + " members, " + ownership;
    }
}
