package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.Presence.Observation;
import io.gramme.node.cluster.membership.Presence.Observed;
import io.gramme.node.cluster.membership.Presence.Spare;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.Recovery;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The checks of a plan that replaces member 0 of five. A partition has 1,000 bytes, and takes twice that on disk. */
class ReplacementRulesTest {
    private static final long DELAY_MILLIS = 600_000;
    private static final long AMPLE_BYTES = 1 << 30;
    private static final JoiningNode SPARE = node(9);
    private static final Edit REPLACE = new Edit.Replace(0, SPARE);

    private final Ring ring = ((ChangeResult.Changed) InitialRing.create(
                    RingShape.of(new ClusterId(1, 2), 16, 3),
                    IntStream.range(0, 5).mapToObj(ReplacementRulesTest::node).toList()))
            .next();

    private static JoiningNode node(int number) {
        String host = "h" + number;
        return new JoiningNode(
                new NodeId(1, number), "n" + number, "a", 100, new Addresses(host + ":1", host + ":2", host + ":3"));
    }

    private static Brake check(Ring ring, Edit edit, long freeBytes) {
        List<Observed> members = ring.members().all().stream()
                .map(member -> new Observed(
                        member, member.index() == 0 ? Liveness.DEAD : Liveness.ALIVE, DELAY_MILLIS, Set.of(), 1))
                .toList();
        Spare spare = new Spare(SPARE, DELAY_MILLIS, DELAY_MILLIS, Set.of());
        Map<Integer, Long> free = new HashMap<>(Map.of(1, 0L, 2, 0L, 3, 0L, 4, 0L));
        free.put(ring.members().nextIndex(), freeBytes);
        PlanDraft.Valid draft = (PlanDraft.Valid) PlanDraft.of(ring, List.of(edit));
        return ReplacementRules.of(new Observation(ring, members, List.of(spare), List.of()), 0, 0)
                .orElseThrow()
                .checkPlan(draft.plan(), new SizeEstimates(Map.of(0, 1_000L), free, 1, 2));
    }

    @Test
    void needsKnownSpaceForMoreThanTwiceTheData() {
        long neededBytes = ring.ownership().current().loads(5)[0] * 4_500L;

        assertThat(check(ring, REPLACE, neededBytes + 1)).isNull();
        assertThat(check(ring, REPLACE, neededBytes).kind()).isEqualTo(Brake.Kind.NO_SPACE);
        assertThat(check(ring, REPLACE, -1).text()).contains("unknown");
    }

    @Test
    void refusesAPlanThatSendsDataToOtherMembers() {
        assertThat(check(ring, new Edit.Leave(0), AMPLE_BYTES).text()).contains("other members would receive data");
    }

    @Test
    void leavesTheLastNodeIndicesToTheOperator() {
        assertThat(check(withNextIndex(2_999), REPLACE, AMPLE_BYTES)).isNull();
        assertThat(check(withNextIndex(3_000), REPLACE, AMPLE_BYTES).text()).contains("few node indices");
    }

    private Ring withNextIndex(int next) {
        return ring.with(ring.epoch(), ring.members().withNextIndex(next), ring.regions(), ring.voters());
    }

    @Test
    void aLostMemberIsMovingOnceAPlanReplacesIt() {
        Ring lost = ((ChangeResult.Changed) Recovery.markLost(ring, Set.of(0), Set.of(0))).next();
        assertThat(outage(lost, 0).overdue()).isTrue();

        Ring replacing = commitReplacement(lost);
        assertThat(outage(replacing, 0).stage()).isEqualTo(ReplacementStatus.Stage.MOVING);
        assertThat(outage(replacing, 0).overdue()).isFalse();
    }

    @Test
    void theOutageIsThatOfTheMemberThatNoPlanRemoves() {
        assertThat(outage(commitReplacement(ring), 0, 1).member()).isEqualTo("n1");
    }

    private static Ring commitReplacement(Ring ring) {
        PlanDraft.Valid draft = (PlanDraft.Valid) PlanDraft.of(ring, List.of(REPLACE));
        return ((ChangeResult.Changed) RingChanges.commit(ring, draft.plan(), Set.of(0))).next();
    }

    /** The member with the lowest index has been down the longest. */
    private static ReplacementStatus.Outage outage(Ring ring, Integer... down) {
        List<Observed> members = ring.members().all().stream()
                .map(member -> new Observed(
                        member,
                        List.of(down).contains(member.index()) ? Liveness.DEAD : Liveness.ALIVE,
                        2 * DELAY_MILLIS - member.index(),
                        Set.of(),
                        1))
                .toList();
        return ReplacementRules.of(new Observation(ring, members, List.of(), List.of()), 0, DELAY_MILLIS)
                .orElseThrow()
                .outage();
    }
}
