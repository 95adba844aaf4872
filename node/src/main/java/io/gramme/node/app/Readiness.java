package io.gramme.node.app;

import io.gramme.node.membership.Bar;
import io.gramme.node.membership.ClusterView;
import java.util.ArrayList;
import java.util.List;

/** Whether clients may be sent to a node. */
final class Readiness {
    private Readiness() {}

    /** What the node waits for, in words for people; empty when it is ready. On the control loop. */
    static List<String> waitingFor(Node node) {
        List<String> waiting = new ArrayList<>();
        ClusterView view = node.views(0).current();
        if (view.ring() == null) {
            waiting.add("a ring: the cluster is being founded or joined");
        } else if (!node.isReady()) {
            waiting.add("the store, or the end of draining");
        } else if (!view.isDiskConfirmed()) {
            // Until then its copies give no vote where a key is absent, so reads of all owners fail.
            waiting.add("peers to confirm that this data directory is not an old copy");
        } else if (node.shards.drain().isDrained()) {
            waiting.add("gramme node undrain");
        } else if (node.isBarred(Bar.UNANSWERED) || node.isBarred(Bar.SETTINGS)) {
            // Until then it forwards writes, and among new founders nobody takes them.
            waiting.add("a first answer of other nodes, with the settings of the buckets");
        }
        if (node.tokens(0).get().isBehind()) {
            waiting.add("other nodes to say which tokens there are");
        }
        return waiting;
    }
}
