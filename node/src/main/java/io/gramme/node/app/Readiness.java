package io.gramme.node.app;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.WriteBlock;
import java.util.ArrayList;
import java.util.List;

/** Determines whether a node is ready for clients. */
final class Readiness {
    private Readiness() {}

    /** Lists the conditions that the node is waiting for; empty if it is ready. Control loop only. */
    static List<String> waitingFor(Node node) {
        List<String> waiting = new ArrayList<>();
        ClusterView view = node.views(0).current();
        if (view.ring() == null) {
            waiting.add("a ring: the node is bootstrapping or joining the cluster");
        } else if (!node.isReady()) {
            waiting.add("the store, or the end of draining");
        } else if (!view.isDiskConfirmed()) {
            // Until then its not-found responses do not count, so reads that need all owners fail.
            waiting.add("peers to confirm that this data directory is not an old copy");
        } else if (node.shards.drain().isDrained()) {
            waiting.add("gramme node undrain");
        } else if (node.isBarred(WriteBlock.UNANSWERED) || node.isBarred(WriteBlock.SETTINGS)) {
            // Until then it forwards writes, and right after bootstrap no node would accept them.
            waiting.add("a first response from other nodes, with the bucket settings");
        }
        if (node.tokens(0).get().isBehind()) {
            waiting.add("the access tokens from other nodes");
        }
        return waiting;
    }
}
