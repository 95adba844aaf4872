package io.gramme.ring.plan;

import io.gramme.ring.Member;
import io.gramme.ring.Partitions;
import io.gramme.ring.Refusal;
import io.gramme.ring.Ring;
import io.gramme.ring.RingFixture;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.RingChanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** A random history of operator changes to a ring: single edits, several at once, and edits during another change. */
final class RingHistory {
    static final int MAX_NODES = 7;

    private static final int[] WEIGHTS = {50, 100, 100, 100, 200, 500};

    final Random random;
    Ring ring;
    private int nextNode;

    RingHistory(long seed, int partitions) {
        this.random = new Random(seed);
        int replicas = 1 + random.nextInt(4);
        int zones = 1 + random.nextInt(replicas);
        RingShape shape =
                new RingShape(RingFixture.CLUSTER, RingShape.HASH, new Partitions(partitions), replicas, zones);
        List<JoiningNode> initialMembers = new ArrayList<>();
        int count = 1 + random.nextInt(5);
        for (int i = 0; i < count; i++) {
            initialMembers.add(randomNode());
        }
        this.ring = RingFixture.changed(InitialRing.create(shape, initialMembers));
    }

    private JoiningNode randomNode() {
        return RingFixture.node(nextNode++, randomZone(), WEIGHTS[random.nextInt(WEIGHTS.length)]);
    }

    private String randomZone() {
        return "z" + random.nextInt(4);
    }

    /** Up to four edits that make sense for the ring as it is. */
    PlanRequest randomRequest() {
        List<Edit> edits = new ArrayList<>();
        List<Integer> active = new ArrayList<>();
        ring.members().active().forEach(member -> active.add(member.index()));
        Collections.shuffle(active, random);
        int activeAfter = active.size();
        int count = random.nextInt(5);
        for (int i = 0; i < count; i++) {
            int kind = random.nextInt(6);
            if (kind <= 1 && activeAfter < MAX_NODES) {
                edits.add(new Edit.Join(randomNode()));
                activeAfter++;
            } else if (kind == 2 && activeAfter > 1 && !active.isEmpty()) {
                edits.add(new Edit.Leave(active.remove(0)));
                activeAfter--;
            } else if (!active.isEmpty()) {
                edits.add(randomMemberEdit(kind, active.remove(0)));
            }
        }
        return new PlanRequest(edits, true);
    }

    private Edit randomMemberEdit(int kind, int node) {
        return switch (kind) {
            case 3 -> new Edit.SetWeight(node, WEIGHTS[random.nextInt(WEIGHTS.length)]);
            case 4 -> new Edit.SetZone(node, randomZone());
            default -> new Edit.Replace(node, randomNode());
        };
    }

    void commit(Plan plan) {
        ring = RingFixture.changed(RingChanges.commit(ring, plan, Set.of()));
    }

    /** Switches some or all pending partitions, sometimes retires members that own nothing, and rarely cancels. */
    void advance() {
        List<Integer> pending = RingFixture.movingPartitions(ring);
        Collections.shuffle(pending, random);
        int count = random.nextInt(3) == 0 ? pending.size() : random.nextInt(pending.size() + 1);
        if (count > 0) {
            apply(RingChanges.switchPartitions(ring, pending.subList(0, count), Set.of()));
        }
        if (random.nextInt(8) == 0) {
            apply(RingChanges.cancel(ring, Set.of()));
        }
        if (random.nextInt(2) == 0) {
            apply(RingChanges.retire(ring, RingChanges.retirable(ring), Set.of()));
        }
    }

    private void apply(ChangeResult change) {
        if (change instanceof ChangeResult.Changed changed) {
            ring = changed.next();
        } else {
            Refusal refusal = ((ChangeResult.Refused) change).refusal();
            PlanChecks.require(refusal.reason() == Refusal.Reason.NOTHING_TO_DO, refusal.toString());
        }
    }

    /** The current replica sets must contain distinct members of the ring, even during a change. */
    void checkCurrentReplicaSets() {
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            for (int node : ring.current(p).toArray()) {
                Member owner = ring.members().at(node);
                PlanChecks.require(owner != null, "partition " + p + " has the unknown owner " + node);
            }
            PlanChecks.require(
                    ring.current(p).toArray().length
                            == (int) Arrays.stream(ring.current(p).toArray())
                                    .distinct()
                                    .count(),
                    "partition " + p + " has " + ring.current(p));
        }
    }
}
