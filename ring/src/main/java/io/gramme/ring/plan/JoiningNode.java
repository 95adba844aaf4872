package io.gramme.ring.plan;

import io.gramme.ring.Addresses;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.NodeId;
import io.gramme.ring.Region;

/**
 * A node that requests to join. Throws {@link IllegalArgumentException} for values that {@link Member} rejects.
 *
 * @param region the name of the node's region, or empty if it names none and joins a cluster's only region
 */
public record JoiningNode(NodeId id, String name, String zone, int weight, Addresses addresses, String region) {
    public JoiningNode {
        new Member(0, id, name, zone, weight, addresses, MemberState.SEATED);
        if (!region.isEmpty()) {
            Region.checkName(region);
        }
    }

    /** A node that names no region. */
    public JoiningNode(NodeId id, String name, String zone, int weight, Addresses addresses) {
        this(id, name, zone, weight, addresses, "");
    }

    /** This node as an active member of the first region, with the given node index. */
    public Member toMember(int index) {
        return new Member(index, id, name, zone, weight, addresses, MemberState.SEATED);
    }
}
