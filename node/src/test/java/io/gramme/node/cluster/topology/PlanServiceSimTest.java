package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimLoad;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.ring.MemberState;
import io.gramme.ring.Ring;
import io.gramme.ring.codec.RingCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Staging and committing plans on complete nodes. */
@Tag("full")
class PlanServiceSimTest {
    private static List<PlanResult> submit(Process process, BiConsumer<PlanService, Consumer<PlanResult>> command) {
        List<PlanResult> results = new ArrayList<>();
        process.node
                .control()
                .execute(() -> command.accept(process.node.rebalancer().plans(), results::add));
        return results;
    }

    private static PlanResult call(
            SimCluster cluster, Process process, BiConsumer<PlanService, Consumer<PlanResult>> command) {
        List<PlanResult> results = submit(process, command);
        cluster.runUntil("a response", () -> !results.isEmpty());
        return results.get(0);
    }

    private static PlanView stage(SimCluster cluster, Process process, PlanEdit edit) {
        PlanResult result = call(cluster, process, (service, onResult) -> service.stage(edit, Deadline.NONE, onResult));
        assertThat(result).isInstanceOf(PlanResult.Staged.class);
        return ((PlanResult.Staged) result).plan();
    }

    @Test
    void aPlanShowsItsCostAndIsCommittedByItsEtag() throws Exception {
        SimCluster cluster = new SimCluster(71);
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        RingChangeFixture.startJoiningNode(cluster, 4);
        RingChangeFixture.startJoiningNode(cluster, 5);
        cluster.run(Duration.ofSeconds(3));
        Process process = nodes.get(1);
        PlanView firstPlan = stage(cluster, process, new PlanEdit.Join("n4"));
        PlanView combinedPlan = stage(cluster, process, new PlanEdit.Join("n5"));
        assertThat(combinedPlan.edits()).containsExactly("join n4", "join n5");
        assertThat(combinedPlan.warnings()).as("there is only one zone").isEmpty();
        assertThat(combinedPlan.cost().moves()).isGreaterThan(firstPlan.cost().moves());
        assertThat(combinedPlan.etag()).isNotEqualTo(firstPlan.etag());
        assertThat(call(
                        cluster,
                        process,
                        (service, callback) -> service.commit(firstPlan.etag(), false, Deadline.NONE, callback)))
                .isEqualTo(new PlanResult.EtagMismatch(combinedPlan.etag()));
        assertThat(call(
                        cluster,
                        process,
                        (plans, onResult) -> plans.commit(combinedPlan.etag(), false, Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
        assertThat(call(cluster, process, PlanService::show)).isInstanceOf(PlanResult.NothingStaged.class);
        RingChangeFixture.awaitBalanced(cluster, cluster.alive());
        int[] loads = process.knownRing().ownership().current().loads(5);
        for (int load : loads) {
            assertThat(load).isBetween(9, 10);
        }
    }

    @Test
    void explainsWhyAMistypedNameIsRefused() throws Exception {
        SimCluster cluster = new SimCluster(75);
        Process process = RingChangeFixture.startThreeNodes(cluster).get(0);
        assertThat(refusalText(cluster, process, new PlanEdit.Leave("n9")))
                .isEqualTo("leave n9: the ring has no member n9");
        assertThat(refusalText(cluster, process, new PlanEdit.Join("n2")))
                .isEqualTo("join n2: n2 is already a ring member");
        assertThat(refusalText(cluster, process, new PlanEdit.Join("n9")))
                .startsWith("join n9: no node n9 is waiting to join the ring");
        assertThat(refusalText(cluster, process, new PlanEdit.Replace("n2", "n9")))
                .startsWith("replace n2 by n9: no node n9 is waiting to join the ring");
        assertThat(call(cluster, process, PlanService::show)).isInstanceOf(PlanResult.NothingStaged.class);
    }

    private static String refusalText(SimCluster cluster, Process process, PlanEdit edit) {
        PlanResult result = call(cluster, process, (service, onResult) -> service.stage(edit, Deadline.NONE, onResult));
        assertThat(result).isInstanceOf(PlanResult.Refused.class);
        return ((PlanResult.Refused) result).text();
    }

    @Test
    void aRepeatedEditIsStagedOnceAndReportedAsSuch() throws Exception {
        SimCluster cluster = new SimCluster(77);
        Process process = RingChangeFixture.startThreeNodes(cluster).get(0);
        RingChangeFixture.startJoiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(3));
        stage(cluster, process, new PlanEdit.Join("n4"));
        PlanView once = stage(cluster, process, new PlanEdit.Leave("n3"));
        PlanView twice = stage(cluster, process, new PlanEdit.Leave("n3"));
        assertThat(twice.etag()).isEqualTo(once.etag());
        assertThat(twice.edits()).containsExactly("join n4", "leave n3");
        assertThat(twice.warnings()).containsExactly("leave n3 was already staged");
        assertThat(stage(cluster, process, new PlanEdit.Join("n4")).etag()).isEqualTo(once.etag());
        assertThat(call(
                        cluster,
                        process,
                        (service, onResult) -> service.commit(twice.etag(), false, Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
        assertThat(refusalText(cluster, process, new PlanEdit.Leave("n3"))).isEqualTo("n3 is already leaving");
    }

    @Test
    void anEditRightAfterACommitIsStagedOnTheNewRing() throws Exception {
        SimCluster cluster = new SimCluster(79);
        Process process = RingChangeFixture.startThreeNodes(cluster).get(0);
        PlanView halfWeightPlan = stage(cluster, process, new PlanEdit.SetWeight("n2", 50));
        PlanEdit restoreWeight = new PlanEdit.SetWeight("n2", 100);
        PlanResult secondResult = call(
                cluster,
                process,
                (service, onResult) -> service.commit(halfWeightPlan.etag(), false, Deadline.NONE, committed -> {
                    assertThat(committed).isInstanceOf(PlanResult.Decided.class);
                    service.stage(restoreWeight, Deadline.NONE, onResult);
                }));
        assertThat(secondResult).isInstanceOf(PlanResult.Staged.class);
        assertThat(((PlanResult.Staged) secondResult).plan().edits()).containsExactly("weight of n2 1.0");
    }

    @Test
    void theLaterOfTwoWeightsForANodeApplies() throws Exception {
        SimCluster cluster = new SimCluster(78);
        Process process = RingChangeFixture.startThreeNodes(cluster).get(0);
        stage(cluster, process, new PlanEdit.SetWeight("n2", 50));
        stage(cluster, process, new PlanEdit.SetWeight("n2", 80));
        assertThat(stage(cluster, process, new PlanEdit.SetWeight("n2", 50)).edits())
                .containsExactly("weight of n2 0.5", "weight of n2 0.8", "weight of n2 0.5");
    }

    @Test
    void oneOfTwoConcurrentCommitsWinsAndTheOtherIsRefused() throws Exception {
        SimCluster cluster = new SimCluster(72);
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        RingChangeFixture.startJoiningNode(cluster, 4);
        RingChangeFixture.startJoiningNode(cluster, 5);
        cluster.run(Duration.ofSeconds(3));
        PlanView firstPlan = stage(cluster, nodes.get(0), new PlanEdit.Join("n4"));
        PlanView secondPlan = stage(cluster, nodes.get(1), new PlanEdit.Join("n5"));
        List<PlanResult> first = submit(
                nodes.get(0), (service, callback) -> service.commit(firstPlan.etag(), false, Deadline.NONE, callback));
        List<PlanResult> second = submit(
                nodes.get(1), (plans, onResult) -> plans.commit(secondPlan.etag(), false, Deadline.NONE, onResult));
        cluster.runUntil("both responses", () -> !first.isEmpty() && !second.isEmpty());
        assertThat(List.of(first.get(0), second.get(0)))
                .hasAtLeastOneElementOfType(PlanResult.Decided.class)
                .hasAtLeastOneElementOfType(PlanResult.Superseded.class);
    }

    @Test
    void planningAtANodeWithAClosedStoreCausesNoFatalFault() throws Exception {
        SimCluster cluster = new SimCluster(76);
        Process process = RingChangeFixture.startThreeNodes(cluster).get(0);
        RingChangeFixture.startJoiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(3));
        List<String> events = new ArrayList<>();
        process.node.stop(() -> events.add("closed"));
        cluster.runUntil("the store is closed", () -> !events.isEmpty());
        submit(process, (service, onResult) -> service.stage(new PlanEdit.Join("n4"), Deadline.NONE, onResult));
        cluster.run(Duration.ofSeconds(1));
        assertThat(process.fatalFaults).isEmpty();
    }

    @Test
    void aPlanMadeBeforeSwitchesIsCommittedAfterThem() throws Exception {
        SimCluster cluster = new SimCluster(73);
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(3));
        RingChangeFixture.commit(cluster, nodes.get(0), RingChangeFixture.joinPlan(fourth));
        cluster.run(Duration.ofMillis(200));
        PlanView weightPlan = stage(cluster, nodes.get(0), new PlanEdit.SetWeight("n4", 50));
        RingChangeFixture.awaitBalanced(cluster, cluster.alive());
        assertThat(nodes.get(0).knownRing().epoch().isAfter(weightPlan.base())).isTrue();
        assertThat(call(
                        cluster,
                        nodes.get(0),
                        (service, onResult) -> service.commit(weightPlan.etag(), false, Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
    }

    @Test
    void fewerOwnersThanNRequireAllowFewer() throws Exception {
        SimCluster cluster = new SimCluster(74);
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        SimLoad load = new SimLoad(cluster, 74, 40, 20);
        load.start();
        cluster.run(Duration.ofSeconds(3));
        PlanView plan = stage(cluster, nodes.get(0), new PlanEdit.Leave("n3"));
        assertThat(plan.needsAllowFewer()).isTrue();
        assertThat(plan.warnings()).isNotEmpty();
        assertThat(call(
                        cluster,
                        nodes.get(0),
                        (service, callback) -> service.commit(plan.etag(), false, Deadline.NONE, callback)))
                .isInstanceOf(PlanResult.Refused.class);
        assertThat(call(
                        cluster,
                        nodes.get(0),
                        (plans, onResult) -> plans.commit(plan.etag(), true, Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
        RingChangeFixture.awaitBalanced(cluster, nodes.subList(0, 2));
        load.restrictTo(nodes.subList(0, 2)::contains);
        assertThat(nodes.get(0).knownRing().current(0).size()).isEqualTo(2);
        load.stop();
        load.assertNothingLost();
    }

    @Test
    void movesAreCancelled() throws Exception {
        SimCluster cluster = new SimCluster(75);
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        cluster.run(Duration.ofSeconds(3));
        RingChangeFixture.commit(cluster, nodes.get(0), RingChangeFixture.joinPlan(fourth));
        assertThat(call(cluster, nodes.get(2), (service, callback) -> service.cancelMoves(Deadline.NONE, callback)))
                .isInstanceOf(PlanResult.Decided.class);
        RingChangeFixture.awaitBalanced(cluster, cluster.alive());
        assertThat(nodes.get(0).knownRing().isOwner(0, 3)).isFalse();
    }

    @Test
    void cancellingMovesReportsADisputedRingAtOnce() throws Exception {
        SimCluster cluster = new SimCluster(77);
        Process process = RingChangeFixture.startThreeNodes(cluster).get(0);
        Process joining = RingChangeFixture.startJoiningNode(cluster, 4);
        joining.kill();
        Ring moving = RingChangeFixture.commit(cluster, process, RingChangeFixture.joinPlan(joining));
        cluster.run(Duration.ofSeconds(1));
        process.node
                .control()
                .execute(() -> process.node.ringStore().onPeerHash(moving.epoch(), RingCodec.hash(moving) + 1));

        List<PlanResult> results = submit(process, (service, callback) -> service.cancelMoves(Deadline.NONE, callback));
        cluster.run(Duration.ofMillis(100));

        assertThat(results)
                .containsExactly(new PlanResult.Refused(
                        "conflict", "two different rings have the same epoch, so ring changes are suspended"));
    }

    @Test
    void aRecoveryDecidesInAHigherTermAfterTheMajorityIsLost() throws Exception {
        SimCluster cluster = new SimCluster(76);
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        Process alone = nodes.get(0);
        nodes.get(1).kill();
        nodes.get(2).kill();
        cluster.run(Duration.ofSeconds(20));
        List<PlanResult> oneLostResults =
                submit(alone, (service, callback) -> service.recover(List.of("n2"), Deadline.NONE, callback));
        cluster.runUntil("a response", () -> !oneLostResults.isEmpty());
        assertThat(oneLostResults.get(0)).as("a majority is left without n2").isInstanceOf(PlanResult.Refused.class);
        PlanResult bothLostResult =
                call(cluster, alone, (plans, onResult) -> plans.recover(List.of("n2", "n3"), Deadline.NONE, onResult));
        assertThat(bothLostResult).isInstanceOf(PlanResult.Decided.class);
        cluster.runUntil("the higher term", () -> alone.knownRing().epoch().term() == 2);
        assertThat(Objects.requireNonNull(alone.knownRing().member(RingChangeFixture.index(alone)))
                        .state())
                .isEqualTo(MemberState.SEATED);
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        Process fifth = RingChangeFixture.startJoiningNode(cluster, 5);
        cluster.run(Duration.ofSeconds(3));
        RingChangeFixture.commit(cluster, alone, RingChangeFixture.joinPlan(fourth, fifth));
        RingChangeFixture.awaitBalanced(cluster, List.of(alone, fourth, fifth));
        assertThat(alone.knownRing().current(0).contains(256)).isTrue();
    }

    @Test
    void plansOffTheControlLoopAndAppliesConcurrentEditsInOrder() throws Exception {
        SimCluster cluster = new SimCluster(81);
        Process process = RingChangeFixture.startThreeNodes(cluster).get(0);
        SimExecutor admin = (SimExecutor) process.ports.admin();
        admin.pause();
        List<PlanResult> first = submit(
                process, (plans, callback) -> plans.stage(new PlanEdit.SetWeight("n2", 50), Deadline.NONE, callback));
        List<PlanResult> second = submit(
                process, (plans, onResult) -> plans.stage(new PlanEdit.SetWeight("n3", 50), Deadline.NONE, onResult));
        cluster.run(Duration.ofSeconds(5));
        assertThat(first).isEmpty();
        admin.resume();
        cluster.runUntil("both responses", () -> !first.isEmpty() && !second.isEmpty());
        assertThat(((PlanResult.Staged) first.get(0)).plan().edits()).containsExactly("weight of n2 0.5");
        assertThat(((PlanResult.Staged) second.get(0)).plan().edits())
                .containsExactly("weight of n2 0.5", "weight of n3 0.5");
    }

    @Test
    void anEditWhoseDeadlinePassesWhileItIsPlannedIsNotStaged() throws Exception {
        SimCluster cluster = new SimCluster(82);
        Process process = RingChangeFixture.startThreeNodes(cluster).get(0);
        SimExecutor admin = (SimExecutor) process.ports.admin();
        admin.pause();
        List<PlanResult> results = submit(
                process,
                (plans, onResult) -> plans.stage(new PlanEdit.SetWeight("n2", 50), process.deadline(1_000), onResult));
        cluster.run(Duration.ofSeconds(5));
        admin.resume();
        cluster.runUntil("the response", () -> !results.isEmpty());

        assertThat(results).singleElement().isInstanceOf(PlanResult.Late.class);
        assertThat(call(cluster, process, PlanService::show)).isInstanceOf(PlanResult.NothingStaged.class);
    }

    @Test
    void boundsTheWaitingRequestsAndRefusesThemIfThePlanIsCleared() throws Exception {
        SimCluster cluster = new SimCluster(83);
        Process process = RingChangeFixture.startThreeNodes(cluster).get(0);
        SimExecutor admin = (SimExecutor) process.ports.admin();
        admin.pause();
        List<PlanResult> results = submit(process, (plans, onResult) -> {
            for (int weight = 1; weight <= 258; weight++) {
                plans.stage(new PlanEdit.SetWeight("n2", weight), Deadline.NONE, onResult);
            }
            plans.clear();
        });
        cluster.run(Duration.ofSeconds(1));
        assertThat(results).singleElement().asString().contains("256 plan requests are waiting");
        admin.resume();
        cluster.runUntil("all responses", () -> results.size() == 258);
        assertThat(results).allMatch(PlanResult.Refused.class::isInstance);
        assertThat(call(cluster, process, PlanService::show)).isInstanceOf(PlanResult.NothingStaged.class);
    }
}
