package io.gramme.ring.plan;

import io.gramme.ring.Addresses;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.NodeId;

/** A node that requests to join. Throws {@link IllegalArgumentException} for values that {@link Member} rejects. */
public record JoiningNode(NodeId id, String name, String zone, int weight, Addresses addresses) {
    public JoiningNode {
        new Member(0, id, name, zone, weight, addresses, MemberState.SEATED);
    }

    /** This node as an active member with the given node index. */
    public Member seat(int index) {
        return new Member(index, id, name, zone, weight, addresses, MemberState.SEATED);
    }
}
