package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.node.cluster.topology.PlanView;
import io.gramme.ring.MemberState;
import io.gramme.ring.Ring;
import io.gramme.ring.codec.RingCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Staging and committing plans on complete nodes. */
class PlanServiceSimTest {
    private static List<PlanResult> submit(Process at, BiConsumer<PlanService, Consumer<PlanResult>> command) {
        List<PlanResult> results = new ArrayList<>();
        at.node.control().execute(() -> command.accept(at.node.moves().plans(), results::add));
        return results;
    }

    private static PlanResult call(
            SimCluster cluster, Process at, BiConsumer<PlanService, Consumer<PlanResult>> command) {
        List<PlanResult> results = submit(at, command);
        cluster.runUntil("an answer", () -> !results.isEmpty());
        return results.get(0);
    }

    private static PlanView staged(SimCluster cluster, Process at, PlanEdit edit) {
        PlanResult result = call(cluster, at, (service, then) -> service.stage(edit, then));
        assertThat(result).isInstanceOf(PlanResult.Staged.class);
        return ((PlanResult.Staged) result).plan();
    }

    @Test
    void aPlanShowsItsCostAndIsCommittedByItsEtag() throws Exception {
        SimCluster cluster = new SimCluster(71);
        List<Process> nodes = RingMoves.three(cluster);
        RingMoves.joiningNode(cluster, 4);
        RingMoves.joiningNode(cluster, 5);
        cluster.run(Duration.ofSeconds(3));
        Process at = nodes.get(1);
        PlanView one = staged(cluster, at, new PlanEdit.Join("n4"));
        PlanView both = staged(cluster, at, new PlanEdit.Join("n5"));
        assertThat(both.edits()).containsExactly("join n4", "join n5");
        assertThat(both.warnings()).as("there is but one zone").isEmpty();
        assertThat(both.cost().moves()).isGreaterThan(one.cost().moves());
        assertThat(both.etag()).isNotEqualTo(one.etag());
        assertThat(call(cluster, at, (service, then) -> service.commit(one.etag(), false, then)))
                .isEqualTo(new PlanResult.OtherPlan(both.etag()));
        assertThat(call(cluster, at, (plans, then) -> plans.commit(both.etag(), false, then)))
                .isInstanceOf(PlanResult.Decided.class);
        assertThat(call(cluster, at, PlanService::show)).isInstanceOf(PlanResult.NothingStaged.class);
        RingMoves.untilBalanced(cluster, cluster.alive());
        int[] loads = at.knownRing().ownership().current().loads(5);
        for (int load : loads) {
            assertThat(load).isBetween(9, 10);
        }
    }

    @Test
    void explainsWhyAMistypedNameIsRefused() throws Exception {
        SimCluster cluster = new SimCluster(75);
        Process at = RingMoves.three(cluster).get(0);
        assertThat(refusal(cluster, at, new PlanEdit.Leave("n9"))).isEqualTo("leave n9: the ring has no member n9");
        assertThat(refusal(cluster, at, new PlanEdit.Join("n2"))).isEqualTo("join n2: n2 is already a ring member");
        assertThat(refusal(cluster, at, new PlanEdit.Join("n9")))
                .startsWith("join n9: no node n9 is waiting to join the ring");
        assertThat(refusal(cluster, at, new PlanEdit.Replace("n2", "n9")))
                .startsWith("replace n2 by n9: no node n9 is waiting to join the ring");
        assertThat(call(cluster, at, PlanService::show)).isInstanceOf(PlanResult.NothingStaged.class);
    }

    private static String refusal(SimCluster cluster, Process at, PlanEdit edit) {
        PlanResult result = call(cluster, at, (service, then) -> service.stage(edit, then));
        assertThat(result).isInstanceOf(PlanResult.Refused.class);
        return ((PlanResult.Refused) result).text();
    }

    @Test
    void aRepeatedEditIsStagedOnceAndReportedAsSuch() throws Exception {
        SimCluster cluster = new SimCluster(77);
        Process at = RingMoves.three(cluster).get(0);
        RingMoves.joiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(3));
        staged(cluster, at, new PlanEdit.Join("n4"));
        PlanView once = staged(cluster, at, new PlanEdit.Leave("n3"));
        PlanView twice = staged(cluster, at, new PlanEdit.Leave("n3"));
        assertThat(twice.etag()).isEqualTo(once.etag());
        assertThat(twice.edits()).containsExactly("join n4", "leave n3");
        assertThat(twice.warnings()).containsExactly("leave n3 was already staged");
        assertThat(staged(cluster, at, new PlanEdit.Join("n4")).etag()).isEqualTo(once.etag());
        assertThat(call(cluster, at, (service, then) -> service.commit(twice.etag(), false, then)))
                .isInstanceOf(PlanResult.Decided.class);
        assertThat(refusal(cluster, at, new PlanEdit.Leave("n3"))).isEqualTo("n3 is already leaving");
    }

    @Test
    void anEditRightAfterACommitIsStagedOnTheNewRing() throws Exception {
        SimCluster cluster = new SimCluster(79);
        Process at = RingMoves.three(cluster).get(0);
        PlanView half = staged(cluster, at, new PlanEdit.Weight("n2", 50));
        PlanEdit back = new PlanEdit.Weight("n2", 100);
        PlanResult next = call(
                cluster,
                at,
                (service, then) -> service.commit(half.etag(), false, committed -> {
                    assertThat(committed).isInstanceOf(PlanResult.Decided.class);
                    service.stage(back, then);
                }));
        assertThat(next).isInstanceOf(PlanResult.Staged.class);
        assertThat(((PlanResult.Staged) next).plan().edits()).containsExactly("weight of n2 1.0");
    }

    @Test
    void theLaterOfTwoWeightsForANodeApplies() throws Exception {
        SimCluster cluster = new SimCluster(78);
        Process at = RingMoves.three(cluster).get(0);
        staged(cluster, at, new PlanEdit.Weight("n2", 50));
        staged(cluster, at, new PlanEdit.Weight("n2", 80));
        assertThat(staged(cluster, at, new PlanEdit.Weight("n2", 50)).edits())
                .containsExactly("weight of n2 0.5", "weight of n2 0.8", "weight of n2 0.5");
    }

    @Test
    void oneOfTwoConcurrentCommitsWinsAndTheOtherIsRefused() throws Exception {
        SimCluster cluster = new SimCluster(72);
        List<Process> nodes = RingMoves.three(cluster);
        RingMoves.joiningNode(cluster, 4);
        RingMoves.joiningNode(cluster, 5);
        cluster.run(Duration.ofSeconds(3));
        PlanView one = staged(cluster, nodes.get(0), new PlanEdit.Join("n4"));
        PlanView other = staged(cluster, nodes.get(1), new PlanEdit.Join("n5"));
        List<PlanResult> first = submit(nodes.get(0), (service, then) -> service.commit(one.etag(), false, then));
        List<PlanResult> second = submit(nodes.get(1), (plans, then) -> plans.commit(other.etag(), false, then));
        cluster.runUntil("both answers", () -> !first.isEmpty() && !second.isEmpty());
        assertThat(List.of(first.get(0), second.get(0)))
                .hasAtLeastOneElementOfType(PlanResult.Decided.class)
                .hasAtLeastOneElementOfType(PlanResult.Lost.class);
    }

    @Test
    void planningAtANodeWithAClosedStoreCausesNoFatalFault() throws Exception {
        SimCluster cluster = new SimCluster(76);
        Process at = RingMoves.three(cluster).get(0);
        RingMoves.joiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(3));
        List<String> ended = new ArrayList<>();
        at.node.stop(() -> ended.add("closed"));
        cluster.runUntil("the store is closed", () -> !ended.isEmpty());
        submit(at, (service, then) -> service.stage(new PlanEdit.Join("n4"), then));
        cluster.run(Duration.ofSeconds(1));
        assertThat(at.fatal).isEmpty();
    }

    @Test
    void aPlanMadeBeforeSwitchesIsCommittedAfterThem() throws Exception {
        SimCluster cluster = new SimCluster(73);
        List<Process> nodes = RingMoves.three(cluster);
        Process fourth = RingMoves.joiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(3));
        RingMoves.commit(cluster, nodes.get(0), RingMoves.join(fourth));
        cluster.run(Duration.ofMillis(200));
        PlanView weight = staged(cluster, nodes.get(0), new PlanEdit.Weight("n4", 50));
        RingMoves.untilBalanced(cluster, cluster.alive());
        assertThat(nodes.get(0).knownRing().epoch().isAfter(weight.base())).isTrue();
        assertThat(call(cluster, nodes.get(0), (service, then) -> service.commit(weight.etag(), false, then)))
                .isInstanceOf(PlanResult.Decided.class);
    }

    @Test
    void fewerOwnersThanNRequireAllowFewer() throws Exception {
        SimCluster cluster = new SimCluster(74);
        List<Process> nodes = RingMoves.three(cluster);
        SimLoad load = new SimLoad(cluster, 74, 40, 20);
        load.start();
        cluster.run(Duration.ofSeconds(3));
        PlanView plan = staged(cluster, nodes.get(0), new PlanEdit.Leave("n3"));
        assertThat(plan.needsAllowFewer()).isTrue();
        assertThat(plan.warnings()).isNotEmpty();
        assertThat(call(cluster, nodes.get(0), (service, then) -> service.commit(plan.etag(), false, then)))
                .isInstanceOf(PlanResult.Refused.class);
        assertThat(call(cluster, nodes.get(0), (plans, then) -> plans.commit(plan.etag(), true, then)))
                .isInstanceOf(PlanResult.Decided.class);
        RingMoves.untilBalanced(cluster, nodes.subList(0, 2));
        load.use(nodes.subList(0, 2)::contains);
        assertThat(nodes.get(0).knownRing().current(0).size()).isEqualTo(2);
        load.stop();
        load.assertNothingLost();
    }

    @Test
    void movesAreCancelled() throws Exception {
        SimCluster cluster = new SimCluster(75);
        List<Process> nodes = RingMoves.three(cluster);
        Process fourth = RingMoves.joiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(3));
        RingMoves.commit(cluster, nodes.get(0), RingMoves.join(fourth));
        assertThat(call(cluster, nodes.get(2), PlanService::cancelMoves)).isInstanceOf(PlanResult.Decided.class);
        RingMoves.untilBalanced(cluster, cluster.alive());
        assertThat(nodes.get(0).knownRing().isOwner(0, 3)).isFalse();
    }

    @Test
    void cancellingMovesReportsADisputedRingAtOnce() throws Exception {
        SimCluster cluster = new SimCluster(77);
        Process at = RingMoves.three(cluster).get(0);
        Process joining = RingMoves.joiningNode(cluster, 4);
        joining.kill();
        Ring moving = RingMoves.commit(cluster, at, RingMoves.join(joining));
        cluster.run(Duration.ofSeconds(1));
        at.node.control().execute(() -> at.node.ring().onHash(moving.epoch(), RingCodec.hash(moving) + 1));

        List<PlanResult> results = submit(at, PlanService::cancelMoves);
        cluster.run(Duration.ofMillis(100));

        assertThat(results)
                .containsExactly(new PlanResult.Refused(
                        "conflict", "two different rings have the same epoch, so ring changes are suspended"));
    }

    @Test
    void aRecoveryDecidesInAHigherTermAfterTheMajorityIsLost() throws Exception {
        SimCluster cluster = new SimCluster(76);
        List<Process> nodes = RingMoves.three(cluster);
        Process alone = nodes.get(0);
        nodes.get(1).kill();
        nodes.get(2).kill();
        cluster.run(Duration.ofSeconds(20));
        List<PlanResult> recovered = submit(alone, (service, then) -> service.recover(List.of("n2"), then));
        cluster.runUntil("an answer", () -> !recovered.isEmpty());
        assertThat(recovered.get(0)).as("a majority is left without n2").isInstanceOf(PlanResult.Refused.class);
        PlanResult both = call(cluster, alone, (plans, then) -> plans.recover(List.of("n2", "n3"), then));
        assertThat(both).isInstanceOf(PlanResult.Decided.class);
        cluster.runUntil("the higher term", () -> alone.knownRing().epoch().term() == 2);
        assertThat(Objects.requireNonNull(alone.knownRing().member(RingMoves.index(alone)))
                        .state())
                .isEqualTo(MemberState.SEATED);
        Process fourth = RingMoves.joiningNode(cluster, 4);
        Process fifth = RingMoves.joiningNode(cluster, 5);
        cluster.run(Duration.ofSeconds(3));
        RingMoves.commit(cluster, alone, RingMoves.join(fourth, fifth));
        RingMoves.untilBalanced(cluster, List.of(alone, fourth, fifth));
        assertThat(alone.knownRing().current(0).contains(256)).isTrue();
    }

    @Test
    void plansOffTheControlLoopAndAppliesConcurrentEditsInOrder() throws Exception {
        SimCluster cluster = new SimCluster(81);
        Process at = RingMoves.three(cluster).get(0);
        SimExecutor admin = (SimExecutor) at.ports.admin();
        admin.pause();
        List<PlanResult> first = submit(at, (plans, then) -> plans.stage(new PlanEdit.Weight("n2", 50), then));
        List<PlanResult> second = submit(at, (plans, then) -> plans.stage(new PlanEdit.Weight("n3", 50), then));
        cluster.run(Duration.ofSeconds(5));
        assertThat(first).isEmpty();
        admin.resume();
        cluster.runUntil("both responses", () -> !first.isEmpty() && !second.isEmpty());
        assertThat(((PlanResult.Staged) first.get(0)).plan().edits()).containsExactly("weight of n2 0.5");
        assertThat(((PlanResult.Staged) second.get(0)).plan().edits())
                .containsExactly("weight of n2 0.5", "weight of n3 0.5");
    }

    @Test
    void boundsTheWaitingRequestsAndRefusesThemIfThePlanIsCleared() throws Exception {
        SimCluster cluster = new SimCluster(83);
        Process at = RingMoves.three(cluster).get(0);
        SimExecutor admin = (SimExecutor) at.ports.admin();
        admin.pause();
        List<PlanResult> results = submit(at, (plans, then) -> {
            for (int weight = 1; weight <= 258; weight++) {
                plans.stage(new PlanEdit.Weight("n2", weight), then);
            }
            plans.clear();
        });
        cluster.run(Duration.ofSeconds(1));
        assertThat(results).singleElement().asString().contains("256 plan requests are waiting");
        admin.resume();
        cluster.runUntil("all responses", () -> results.size() == 258);
        assertThat(results).allMatch(PlanResult.Refused.class::isInstance);
        assertThat(call(cluster, at, PlanService::show)).isInstanceOf(PlanResult.NothingStaged.class);
    }
}
