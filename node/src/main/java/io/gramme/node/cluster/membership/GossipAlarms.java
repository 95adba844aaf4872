package io.gramme.node.cluster.membership;

import io.gramme.gossip.Effect;

/** Describes the findings of gossip that need an operator. */
final class GossipAlarms {
    private GossipAlarms() {}

    static String describe(Effect.IdentityConflict conflict) {
        return "two processes run as node " + conflict.known().node() + ": " + conflict.known() + " and "
                + conflict.newProcess() + ", which receives the verdict " + conflict.verdict()
                + "; a data directory was copied";
    }

    static String describe(Effect.ForeignClusterDetected foreign) {
        return "ignoring packets of another cluster, " + foreign.cluster() + ", from " + foreign.from()
                + "; check the seeds of both clusters";
    }
}
