package io.gramme.ring;

/**
 * A ring member.
 *
 * @param index the node index, 0..4095; never reused for another node
 * @param id the node's identity
 * @param name unique in the ring, at most 64 characters
 * @param zone the failure domain, at most 64 characters
 * @param weight the node's share of the partitions relative to the other members, 1..65535
 * @param addresses the node's listening addresses
 * @param state whether the node may own partitions
 * @param region the id of the node's region
 */
public record Member(
        int index,
        NodeId id,
        String name,
        String zone,
        int weight,
        Addresses addresses,
        MemberState state,
        int region) {
    /** The exclusive upper bound of node indices, which occupy 12 bits of an actor. */
    public static final int MAX_INDICES = 4096;

    public static final int MAX_NAME_LENGTH = 64;
    public static final int MAX_ZONE_LENGTH = 64;
    public static final int MAX_WEIGHT = 65535;

    public Member {
        if (index < 0 || index >= MAX_INDICES) {
            throw new IllegalArgumentException("node index " + index + ", allowed 0.." + (MAX_INDICES - 1));
        }
        if (weight < 1 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException("weight " + weight + " of " + name + ", allowed 1.." + MAX_WEIGHT);
        }
        PrintableText.check("name", name, MAX_NAME_LENGTH);
        PrintableText.check("zone", zone, MAX_ZONE_LENGTH);
    }

    /** A member of the first region. */
    public Member(int index, NodeId id, String name, String zone, int weight, Addresses addresses, MemberState state) {
        this(index, id, name, zone, weight, addresses, state, 0);
    }

    public boolean isActive() {
        return state == MemberState.SEATED;
    }

    public Member withName(String newName) {
        return new Member(index, id, newName, zone, weight, addresses, state, region);
    }

    public Member withZone(String newZone) {
        return new Member(index, id, name, newZone, weight, addresses, state, region);
    }

    public Member withWeight(int newWeight) {
        return new Member(index, id, name, zone, newWeight, addresses, state, region);
    }

    public Member withAddresses(Addresses newAddresses) {
        return new Member(index, id, name, zone, weight, newAddresses, state, region);
    }

    public Member withState(MemberState newState) {
        return new Member(index, id, name, zone, weight, addresses, newState, region);
    }

    public Member withRegion(int regionId) {
        return new Member(index, id, name, zone, weight, addresses, state, regionId);
    }
}
