package io.gramme.node.cluster.membership;

import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.NodeId;
import io.gramme.ring.ProvisionalNames;
import io.gramme.ring.Ring;
import java.util.Optional;

/**
 * Notifies the operator if this node has not joined the ring, or is a member under another name or in another region.
 */
public final class JoinNotices {
    /** A removed node cannot know whether it has handed over all writes, so no advice erases its data. */
    public static final String REMOVAL_ADVICE =
            "keep its data directory, which may hold the only copy of some writes unless the node left while it was"
                    + " connected; save them with gramme snapshot create --node NODE and gramme snapshot export (see"
                    + " docs/how-to/recover-a-lost-majority.md); to join again, start it on a new data directory";

    private JoinNotices() {}

    static void report(ClusterEvents events, Ring ring, NodeId self, NodeProfile profile) {
        Members members = ring.members();
        String name = profile.name();
        Optional<Member> member = members.byId(self);
        String displayName = nameBeforeJoining(members, self, name);
        if (member.isPresent()) {
            if (!member.get().name().equals(name)) {
                events.report("this node is " + member.get().name() + " in the ring and " + name
                        + " in its configuration; the ring's name is in use");
            }
            reportRegion(events, ring, profile.region());
        } else if (members.hasDeparted(self)) {
            reportRemoval(events);
        } else if (members.byName(name).isPresent()) {
            events.reportAlarm("the ring has a node " + name + " with another identity, so this node is named "
                    + displayName
                    + " and has not joined the ring; to replace that node, run gramme plan replace " + name + " "
                    + displayName);
        } else if (profile.region().isEmpty() && ring.regions().isMultiRegion()) {
            events.raise(
                    NodeWarning.WRONG_REGION,
                    "this node cannot join the ring, because the cluster has several regions and node.region is"
                            + " empty; set it and restart the node");
        } else if (!profile.region().isEmpty()
                && ring.regions().byName(profile.region()).isEmpty()) {
            events.report("this node has not joined the ring, which has no region " + profile.region()
                    + "; to add the region, start all of its nodes and run gramme plan region add " + profile.region());
        } else {
            events.report("this node has not joined the ring; to add it, run gramme plan join " + name);
        }
    }

    static void reportRemoval(ClusterEvents events) {
        events.report("this node was removed from the ring; " + REMOVAL_ADVICE);
    }

    /** A name that the ring lacks is expected after a region was renamed. The name of another region is a mistake. */
    private static void reportRegion(ClusterEvents events, Ring ring, String configured) {
        if (configured.isEmpty() || configured.equals(ring.region().name())) {
            return;
        }
        String difference = "this node is in region " + ring.region().name() + " in the ring and in " + configured
                + " in its configuration; the ring's region is in use";
        if (ring.regions().byName(configured).isPresent()) {
            events.raise(
                    NodeWarning.WRONG_REGION,
                    difference + "; correct node.region, or move the node: remove it with gramme plan leave, and"
                            + " let it join again on a new data directory");
        } else {
            events.report(difference);
        }
    }

    /** Returns the node's configured name, or a derived name if a ring member already has it. */
    static String nameBeforeJoining(Members members, NodeId self, String name) {
        return members.byName(name).isPresent() ? ProvisionalNames.provisionalName(name, self) : name;
    }
}
