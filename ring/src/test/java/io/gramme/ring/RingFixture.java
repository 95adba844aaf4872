package io.gramme.ring;

import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.Plan;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import io.gramme.ring.plan.PlanningResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Rings for tests: nodes n0, n1, ... with ids derived from their numbers. */
public final class RingFixture {
    public static final ClusterId CLUSTER = new ClusterId(0x1234567890abcdefL, 0x0fedcba987654321L);

    private RingFixture() {}

    public static JoiningNode node(int number, String zone, int weight) {
        NodeId id = new NodeId(NumberHash.of(number, 1), NumberHash.of(number, 2));
        return new JoiningNode(id, "n" + number, zone, weight, addresses(number));
    }

    public static Addresses addresses(int number) {
        return new Addresses("h" + number + ":7000", "h" + number + ":7001", "h" + number + ":7002");
    }

    /** An initial ring of {@code nodes} nodes of weight 100, node i in zone {@code i mod zones}. */
    public static Ring ring(int partitions, int replicas, int nodes, int zones) {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            initialMembers.add(node(i, "z" + i % zones, 100));
        }
        return changed(InitialRing.create(RingShape.of(CLUSTER, partitions, replicas), initialMembers));
    }

    public static Edit join(int number, String zone) {
        return new Edit.Join(node(number, zone, 100));
    }

    public static Ring changed(ChangeResult change) {
        if (change instanceof ChangeResult.Changed changed) {
            return changed.next();
        }
        throw new AssertionError("refused: " + ((ChangeResult.Refused) change).refusal());
    }

    public static Refusal refusalOf(ChangeResult change) {
        return ((ChangeResult.Refused) change).refusal();
    }

    public static Plan plan(Ring ring, Edit... edits) {
        return planned(Planner.plan(ring, PlanRequest.of(edits)));
    }

    public static Plan planned(PlanningResult result) {
        if (result instanceof PlanningResult.Planned planned) {
            return planned.plan();
        }
        throw new AssertionError("refused: " + ((PlanningResult.Refused) result).refusal());
    }

    public static Refusal refusalOf(PlanningResult result) {
        return ((PlanningResult.Refused) result).refusal();
    }

    public static Ring commit(Ring ring, Edit... edits) {
        return changed(RingChanges.commit(ring, plan(ring, edits), Set.of()));
    }

    /** Switches every partition that has a target. */
    public static Ring switchAll(Ring ring) {
        List<Integer> pending = movingPartitions(ring);
        return pending.isEmpty() ? ring : changed(RingChanges.switchPartitions(ring, pending, Set.of()));
    }

    public static List<Integer> movingPartitions(Ring ring) {
        List<Integer> pending = new ArrayList<>();
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            if (!ring.target(p).isEmpty()) {
                pending.add(p);
            }
        }
        return pending;
    }
}
