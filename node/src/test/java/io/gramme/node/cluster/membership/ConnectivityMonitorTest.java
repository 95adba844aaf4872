package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.nio.SystemClock;
import io.gramme.node.cluster.membership.ClusterView.PeerView;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.Recovery;
import io.gramme.ring.plan.JoiningNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConnectivityMonitorTest {
    private static final NodeId SELF = new NodeId(0, 0);
    private static final PeerView DEAD = new PeerView(Liveness.DEAD, false, Set.of(), Set.of());

    private final ConnectivityMonitor monitor =
            new ConnectivityMonitor(node -> Optional.empty(), () -> false, new ClusterEvents(new SystemClock()));

    private static Ring initialRing() {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String address = "127.0.0.1:" + (7070 + i);
            initialMembers.add(
                    new JoiningNode(new NodeId(0, i), "n" + i, "z", 1, new Addresses(address, address, address)));
        }
        return ringAfter(InitialRing.create(RingShape.of(new ClusterId(1, 1), 16, 3), initialMembers));
    }

    private static Ring ringAfter(ChangeResult change) {
        return ((ChangeResult.Changed) change).next();
    }

    /** Returns the report after the other two members have been dead for some seconds. */
    private String lostMajorityReport(@Nullable Ring ring) {
        ClusterView view = new ClusterView(ring, SELF, Map.of(1, DEAD, 2, DEAD), true);
        for (int second = 0; second < 20; second++) {
            monitor.check(view, new PeerProblemDetector(), 1_000L * second);
        }
        return monitor.lostMajorityMessage();
    }

    @Test
    void abandonedMembersAreNoLongerReportedAsMissing() {
        Ring ring = initialRing();
        assertThat(lostMajorityReport(ring)).contains("no contact with n1, n2;");
        assertThat(lostMajorityReport(ringAfter(Recovery.recover(ring, Set.of(1, 2), Set.of(1, 2)))))
                .isEmpty();
    }

    /** The view of a ring arrives in a separate task, and a stalled loop may run the check first. */
    @Test
    void reportsNothingBeforeTheViewHasARing() {
        assertThat(lostMajorityReport(null)).isEmpty();
    }
}
