package io.gramme.node.api.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterView.PeerView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.PeerProblem;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HealthProblemTrackerTest {
    private static final PeerView DEAD = new PeerView(Liveness.DEAD, false);
    private static final PeerView ALIVE = new PeerView(Liveness.ALIVE, true);

    private final List<ClusterViews.Listener> listeners = new ArrayList<>();
    private long nowMillis = 1_000;

    private final Clock clock = new Clock() {
        @Override
        public long monotonicNanos() {
            return nowMillis * 1_000_000;
        }

        @Override
        public long wallMillis() {
            return nowMillis;
        }
    };

    private final ClusterViews views = new ClusterViews() {
        @Override
        public ClusterView current() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onChange(Listener listener) {
            listeners.add(listener);
        }

        @Override
        public void requestRing(Epoch epoch, NodeId from) {}

        @Override
        public void reportPeerDelivery(NodeId peer, boolean arrived) {}
    };

    private final Ring ring = initialRing();

    private static Ring initialRing() {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String address = "127.0.0.1:" + (7070 + i);
            initialMembers.add(
                    new JoiningNode(new NodeId(0, i), "n" + (i + 1), "z", 1, new Addresses(address, address, address)));
        }
        return ((ChangeResult.Changed) InitialRing.create(RingShape.of(new ClusterId(1, 1), 16, 3), initialMembers))
                .next();
    }

    private static HealthInputs inputs(String... unjoinedWithKeys) {
        return new HealthInputs(CoordinatorSettings.DEFAULT, List.of(unjoinedWithKeys), ReplicationLag.NONE);
    }

    private ClusterView view(PeerView second, PeerView third) {
        return new ClusterView(ring, new NodeId(0, 0), Map.of(1, second, 2, third), true);
    }

    @Test
    void reportsWhenAProblemStartedRegardlessOfQueryTime() {
        HealthProblemTracker tracker = new HealthProblemTracker(views, () -> inputs(), clock);
        listeners.get(0).onView(view(ALIVE, ALIVE), view(DEAD, ALIVE));
        nowMillis = 5_000;
        ClusterView later = view(DEAD, DEAD);
        List<HealthReason> reasons = tracker.evaluate(later, ring).reasons();

        assertThat(reasons).extracting(HealthReason::reason).containsExactly("dead", "dead");
        assertThat(reasons).extracting(tracker::sinceMillis).containsExactly(1_000L, 5_000L);

        listeners.get(0).onView(later, view(ALIVE, DEAD));
        nowMillis = 9_000;
        assertThat(tracker.evaluate(later, ring).reasons())
                .extracting(tracker::sinceMillis)
                .as("a recurring problem has a new start time")
                .containsExactly(9_000L, 5_000L);
    }

    @Test
    void aSingleFailureIsJudgedForEachNode() {
        assertThat(SingleFailures.of(view(ALIVE, ALIVE), ring, inputs()).risks())
                .isEmpty();
        assertThat(SingleFailures.of(view(DEAD, ALIVE), ring, inputs()).risks())
                .extracting(SingleFailures.Risk::text)
                .containsExactly(
                        "if n1 or n3 fails, some partitions have no quorum",
                        "if n1 or n3 fails, too few voters remain to replace it");
    }

    @Test
    void everyDegradedStateNamesItsCauseAndRemedy() {
        for (Liveness liveness : List.of(Liveness.DEAD, Liveness.LEFT, Liveness.UNKNOWN)) {
            ClusterHealth health = ClusterHealth.of(view(new PeerView(liveness, false), ALIVE), ring, inputs());
            assertThat(health.degraded()).isPositive();
            assertThat(health.reasons()).as("%s", liveness).hasSize(1);
        }
        PeerView withAllProblems =
                new PeerView(Liveness.ALIVE, true, Set.of(Condition.values()), Set.of(PeerProblem.values()));
        List<HealthReason> reasons = ClusterHealth.of(view(withAllProblems, DEAD), ring, inputs("n9"))
                .reasons();
        // Two conditions are deliberate, one is that of a node outside the ring, two need strong keys, and two warn.
        // The node's own problems with the link replace cut-link.
        assertThat(reasons).hasSize(Condition.values().length - 8 + PeerProblem.values().length + 2);
        assertThat(reasons).allSatisfy(reason -> {
            assertThat(reason.text()).startsWith(reason.member() + " ");
            assertThat(reason.remedy()).isNotBlank();
        });
    }
}
