package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates operators who join, remove, replace and reweight nodes and cancel changes, on any node and without waiting
 * for earlier changes. They remove a member only if it is alive or its disk is lost, because data that exists only on a
 * forcibly removed member is not guaranteed to survive.
 */
final class Operators {
    private static final int MIN_RING_MEMBERS = 3;
    private static final Duration PROVISION_DELAY = Duration.ofSeconds(3);
    private static final int[] WEIGHTS = {50, 100, 150, 200};

    private final Cluster cluster;
    private final FaultInjector faults;
    private final CoverageCollector coverage;
    private final int initialMembers;
    private final String victimRegion;
    private int deadMachine;
    private @Nullable PlanResult lastResult;

    Operators(Cluster cluster, FaultInjector faults, CoverageCollector coverage, SwarmPlan plan) {
        this.cluster = cluster;
        this.faults = faults;
        this.coverage = coverage;
        this.initialMembers = plan.shape().nodes();
        this.victimRegion = plan.shape().topology().regionOf(Math.max(0, plan.diskFaultMachine()));
        this.deadMachine = plan.deadMachine();
    }

    /** Records that the dead machine is running again. */
    void onDeadMachineRestarted() {
        deadMachine = -1;
    }

    /** Performs one operator's change, occasionally with a second operator's concurrent change. */
    void changeRing(Randomness random) {
        attemptChange(random.fork("first"), true);
        if (random.nextInt(4) == 0) {
            attemptChange(random.fork("second"), true);
        }
    }

    private void attemptChange(Randomness random, boolean mayProvision) {
        RunningNode adminNode = pickAdminNode(random);
        Ring ring = adminNode == null ? null : adminNode.ring();
        if (adminNode == null || ring == null || activeMembers(ring).isEmpty()) {
            return;
        }
        PlanEdit lostDiskEdit = editForLostDisk(ring);
        int choice = random.nextInt(10);
        if (lostDiskEdit != null) {
            commit(adminNode, List.of(lostDiskEdit));
        } else if (choice < 2) {
            cancel(adminNode);
        } else {
            List<PlanEdit> edits = new ArrayList<>();
            add(edits, randomEdit(ring, choice, random));
            if (random.nextInt(4) == 0) {
                add(
                        edits,
                        new PlanEdit.SetWeight(randomActiveMember(ring, random).name(), randomWeight(random)));
            }
            if (!edits.isEmpty()) {
                commit(adminNode, edits);
            } else if (mayProvision && provision(ring, random)) {
                faults.unlessHealed(PROVISION_DELAY, () -> attemptChange(random.fork("hired"), false));
            }
        }
    }

    /** Requests the newest feature level on a random node. */
    void raiseFeatureLevel(Randomness random) {
        RunningNode adminNode = pickAdminNode(random);
        if (adminNode != null) {
            adminNode
                    .loops()
                    .get(0)
                    .execute(() -> adminNode
                            .node()
                            .rebalancer()
                            .featureLevels()
                            .raise(Deadline.NONE, result -> lastResult = result));
        }
    }

    /** Tries to enable strong keys on a random node. */
    void enableStrongKeys(Randomness random) {
        RunningNode adminNode = pickAdminNode(random);
        if (adminNode != null) {
            adminNode
                    .loops()
                    .get(0)
                    .execute(() -> adminNode.node().rebalancer().plans().enableStrongKeys(Deadline.NONE, result -> {}));
        }
    }

    private static void add(List<PlanEdit> edits, @Nullable PlanEdit edit) {
        if (edit != null) {
            edits.add(edit);
        }
    }

    private static int randomWeight(Randomness random) {
        return WEIGHTS[random.nextInt(WEIGHTS.length)];
    }

    private @Nullable PlanEdit randomEdit(Ring ring, int choice, Randomness random) {
        Member leaving = pickRemovableMember(ring, random);
        if (choice == 2) {
            return new PlanEdit.SetWeight(randomActiveMember(ring, random).name(), randomWeight(random));
        } else if (choice < 5) {
            return leaving == null || !canShrink(ring) ? null : new PlanEdit.Leave(leaving.name());
        }
        NodeId joiningNode = pickJoinCandidate(ring, random);
        if (joiningNode == null) {
            return null;
        } else if (choice < 7 && leaving != null) {
            return new PlanEdit.Replace(leaving.name(), joiningNode.toString());
        }
        return new PlanEdit.Join(joiningNode.toString());
    }

    /** The members of the ring's local region that are not leaving. */
    private static List<Member> activeMembers(Ring ring) {
        return ring.localMembers().stream().filter(Member::isActive).toList();
    }

    private static boolean canShrink(Ring ring) {
        return activeMembers(ring).size()
                > Math.max(MIN_RING_MEMBERS, ring.shape().replicas());
    }

    private static Member randomActiveMember(Ring ring, Randomness random) {
        List<Member> members = activeMembers(ring);
        return members.get(random.nextInt(members.size()));
    }

    /** Picks a serving ring member to send the operator's commands to. */
    @Nullable
    RunningNode pickAdminNode(Randomness random) {
        Ring newest = cluster.newestRing();
        List<RunningNode> candidates = cluster.running().stream()
                .filter(RunningNode::isServing)
                .filter(node -> {
                    Ring ring = node.ring();
                    return ring != null
                            && ring.members().byId(node.id()).isPresent()
                            && !isInRemovedRegion(node, newest);
                })
                .toList();
        return candidates.isEmpty() ? null : candidates.get(random.nextInt(candidates.size()));
    }

    private static boolean isInRemovedRegion(RunningNode node, @Nullable Ring newest) {
        return newest != null && newest.regions().byName(node.region()).isEmpty();
    }

    private @Nullable Member pickRemovableMember(Ring ring, Randomness random) {
        List<Member> candidates = activeMembers(ring).stream()
                .filter(member -> cluster.running().stream()
                        .anyMatch(node -> node.id().equals(member.id()) && willKeepRunning(node)))
                .toList();
        return candidates.isEmpty() ? null : candidates.get(random.nextInt(candidates.size()));
    }

    /** Plans exclude the machine that will stay dead, and clones, which will be switched off. */
    private boolean willKeepRunning(RunningNode node) {
        boolean staysDead =
                deadMachine >= 0 && cluster.machine(deadMachine).name().equals(node.machine());
        return !staysDead && !isClone(node);
    }

    private boolean isClone(RunningNode node) {
        return IntStream.range(0, cluster.machines().size())
                .anyMatch(i ->
                        faults.disks().isClone(i) && cluster.machine(i).name().equals(node.machine()));
    }

    /** Picks a running node that has not joined the ring. */
    private @Nullable NodeId pickJoinCandidate(Ring ring, Randomness random) {
        List<NodeId> candidates = joinCandidates(ring);
        return candidates.isEmpty() ? null : candidates.get(random.nextInt(candidates.size()));
    }

    List<NodeId> joinCandidates(Ring ring) {
        return cluster.running().stream()
                .filter(node -> willKeepRunning(node)
                        && node.region().equals(ring.region().name()))
                .map(RunningNode::id)
                .filter(id ->
                        ring.members().byId(id).isEmpty() && !ring.members().hasDeparted(id))
                .toList();
    }

    private static @Nullable NodeId firstOrNull(List<NodeId> nodes) {
        return nodes.isEmpty() ? null : nodes.get(0);
    }

    /** Provides a node that can join, by starting a spare or wiping a machine whose node was removed. */
    boolean provision(Ring ring, Randomness random) {
        List<Integer> idle = new ArrayList<>();
        for (int i = 0; i < cluster.machines().size(); i++) {
            SimNode<RunningNode> machine = cluster.machine(i);
            boolean unusedSpare = i >= initialMembers && machine.startCount() == 0;
            boolean removed = machine.isRunning()
                    && ring.members().hasDeparted(cluster.node(i).id());
            boolean inRegion =
                    cluster.shape().topology().regionOf(i).equals(ring.region().name());
            if ((unusedSpare || removed) && inRegion && i != deadMachine) {
                idle.add(i);
            }
        }
        if (idle.isEmpty()) {
            return false;
        }
        faults.startWithEmptyDisk(idle.get(random.nextInt(idle.size())));
        return true;
    }

    /** Stages the edits on a node, and commits them unless the last one is refused. */
    void commit(RunningNode adminNode, List<PlanEdit> edits) {
        adminNode.loops().get(0).execute(() -> {
            PlanService plans = adminNode.node().rebalancer().plans();
            plans.clear();
            stage(plans, edits, 0);
        });
    }

    /** Drops a lost region without the voters. */
    void recoverWithout(RunningNode adminNode, String region) {
        adminNode
                .loops()
                .get(0)
                .execute(() -> adminNode
                        .node()
                        .rebalancer()
                        .plans()
                        .recoverWithoutRegion(region, Deadline.NONE, result -> lastResult = result));
    }

    /** Declares members lost without the voters. */
    void recover(RunningNode adminNode, List<String> lostMembers) {
        adminNode
                .loops()
                .get(0)
                .execute(() ->
                        adminNode.node().rebalancer().plans().recover(lostMembers, Deadline.NONE, this::onCommitted));
    }

    private void stage(PlanService plans, List<PlanEdit> edits, int editIndex) {
        plans.stage(edits.get(editIndex), Deadline.NONE, result -> {
            if (editIndex + 1 < edits.size()) {
                stage(plans, edits, editIndex + 1);
            } else if (result instanceof PlanResult.Staged staged) {
                // Small regions are founded with fewer than N members.
                plans.commit(staged.plan().etag(), cluster.shape().hasRegions(), Deadline.NONE, this::onCommitted);
            } else {
                lastResult = result;
            }
        });
    }

    private void onCommitted(PlanResult result) {
        lastResult = result;
        if (result instanceof PlanResult.Decided) {
            coverage.count(CoverageEvent.PLAN_COMMITTED);
        } else if (result instanceof PlanResult.Superseded) {
            coverage.count(CoverageEvent.PLAN_LOST_RACE);
        }
    }

    void cancel(RunningNode adminNode) {
        adminNode
                .loops()
                .get(0)
                .execute(() -> adminNode.node().rebalancer().plans().cancelMoves(Deadline.NONE, result -> {
                    if (result instanceof PlanResult.Decided) {
                        coverage.count(CoverageEvent.MOVES_CANCELLED);
                    }
                }));
    }

    /**
     * Returns the edit that replaces a member whose disk was lost with the node now on its machine. If that node is
     * already a member, the lost one leaves; if too few members would remain, any node that has not joined replaces it.
     * A leaving node is not eligible, and may be waiting to deliver hints to the lost member.
     */
    @Nullable
    PlanEdit editForLostDisk(Ring anyRing) {
        Ring ring = ringInVictimRegion(anyRing);
        boolean canLeave = canShrink(ring);
        for (RunningNode node : cluster.running()) {
            Member lost = memberOfLostDisk(ring, node);
            boolean isMember = ring.members().byId(node.id()).isPresent();
            NodeId replacement = lost != null && isMember && !canLeave ? firstOrNull(joinCandidates(ring)) : null;
            if (lost != null && isMember && canLeave) {
                return new PlanEdit.Leave(lost.name());
            } else if (lost != null && replacement != null) {
                return new PlanEdit.Replace(lost.name(), replacement.toString());
            } else if (lost != null && !isMember && !ring.members().hasDeparted(node.id())) {
                return new PlanEdit.Replace(lost.name(), node.id().toString());
            }
        }
        return null;
    }

    /** Returns a ring as seen from the region in which disks are lost. */
    Ring ringInVictimRegion(Ring ring) {
        return ring.regions()
                .byName(victimRegion)
                .map(region -> ring.seenFromRegion(region.id()))
                .orElse(ring);
    }

    /** Returns the member that was on a machine's previous, lost disk, or {@code null}. */
    @Nullable
    Member memberOfLostDisk(Ring ring, RunningNode node) {
        for (Member member : ring.members().all()) {
            boolean sameMachine = faults.disks().machineOf(member).equals(node.machine());
            boolean runsElsewhere =
                    cluster.running().stream().anyMatch(other -> other.id().equals(member.id()) && !isClone(other));
            if (sameMachine && !runsElsewhere && !member.id().equals(node.id()) && ownsPartitions(ring, member)) {
                return member;
            }
        }
        return null;
    }

    /** A member that was declared lost keeps its partitions until a plan removes or replaces it. */
    static boolean ownsPartitions(Ring ring, Member member) {
        return member.isActive()
                || IntStream.range(0, ring.shape().partitions().count())
                        .anyMatch(p -> ring.seenFromRegion(member.region())
                                .ownership()
                                .targetOrCurrent(p)
                                .contains(member.index()));
    }

    /** Whether a machine's node is a ring member. */
    boolean isInRing(int machine) {
        Ring newest = cluster.newestRing();
        if (newest == null) {
            return true;
        }
        SimNode<RunningNode> simNode = cluster.machine(machine);
        if (simNode.isRunning()) {
            return newest.members().byId(simNode.process().id()).isPresent();
        }
        return newest.members().all().stream()
                .anyMatch(member -> member.name().split("~", 2)[0].equals(simNode.name()));
    }

    /** The last response to a command, for messages. */
    @Nullable
    PlanResult lastResult() {
        return lastResult;
    }
}
