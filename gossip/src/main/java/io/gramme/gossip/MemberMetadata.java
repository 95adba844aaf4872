package io.gramme.gossip;

/**
 * The description that a member publishes about itself. Each change needs a new incarnation, so frequently changing
 * values belong in {@link DiskWatermarks}.
 *
 * @param name a display name of 1 to 63 UTF-8 bytes; not unique
 * @param peerAddress the address for peers: UDP for this protocol, and TCP
 * @param dataAddress the address for clients
 * @param adminAddress the address for operators
 * @param zone the failure zone, up to 63 bytes; empty if there is none
 * @param weight the member's share of the data, 0 to 1,000,000
 * @param ring the newest ring version that the member has
 * @param features the feature bits that its software supports
 * @param flags a mask of {@link MemberFlag} bits; unknown bits are preserved
 */
public record MemberMetadata(
        String name,
        Address peerAddress,
        Address dataAddress,
        Address adminAddress,
        String zone,
        int weight,
        RingVersionId ring,
        long features,
        int flags) {
    public MemberMetadata {
        Bounds.require(!name.isEmpty(), "a member's name must not be empty");
        Bounds.requireText(name, Bounds.MAX_NAME_BYTES, "name");
        Bounds.requireText(zone, Bounds.MAX_NAME_BYTES, "zone");
        Bounds.require(
                weight >= 0 && weight <= Bounds.MAX_WEIGHT, "weight " + weight + " is not in 0.." + Bounds.MAX_WEIGHT);
        Bounds.require(flags >= 0, "flags must fit in 31 bits");
    }

    /** Whether the flag is set. */
    public boolean has(MemberFlag flag) {
        return (flags & flag.mask()) != 0;
    }
}
