package io.gramme.node.cluster.membership;

import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.NodeId;
import io.gramme.ring.ProvisionalNames;
import java.util.Optional;

/** Notifies the operator if this node has not joined the ring, or is a member under another name. */
final class JoinNotices {
    private JoinNotices() {}

    /** @param name the configured node name */
    static void tell(ClusterEvents events, Members members, NodeId self, String name) {
        Optional<Member> seat = members.byId(self);
        String shown = nameBeforeJoining(members, self, name);
        if (seat.isPresent()) {
            if (!seat.get().name().equals(name)) {
                events.tell("this node is " + seat.get().name() + " in the ring and " + name
                        + " in its configuration; the ring's name is in use");
            }
        } else if (members.byName(name).isPresent()) {
            events.alarm("the ring has a node " + name + " with another identity, so this node is named " + shown
                    + " and has not joined the ring; to replace that node, run gramme plan replace " + name + " "
                    + shown);
        } else {
            events.tell("this node has not joined the ring; to add it, run gramme plan join " + name);
        }
    }

    /** Returns the node's configured name, or a derived name if a ring member already has it. */
    static String nameBeforeJoining(Members members, NodeId self, String name) {
        return members.byName(name).isPresent() ? ProvisionalNames.waiting(name, self) : name;
    }
}
