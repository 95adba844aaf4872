package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.api.http.admin.SimHealth;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.ring.FeatureLevel;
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
    private final Faults machines;
    private final CoverageCollector watch;
    private final int initialMembers;
    private final boolean wantsStrongKeys;
    private final String victimRegion;
    private int crippled;
    private @Nullable PlanResult lastResult;

    Operators(Cluster cluster, Faults machines, CoverageCollector watch, SwarmPlan plan) {
        this.cluster = cluster;
        this.machines = machines;
        this.watch = watch;
        this.initialMembers = plan.shape().nodes();
        this.victimRegion = plan.shape().geography().regionOf(Math.max(0, plan.victim()));
        this.crippled = plan.crippled();
        this.wantsStrongKeys = plan.hasStrongKeys();
    }

    /** Records that the dead machine is running again. */
    void onDeadRevived() {
        crippled = -1;
    }

    /** Performs one operator's change, occasionally with a second operator's concurrent change. */
    void change(Randomness random) {
        turn(random.fork("first"), true);
        if (random.nextInt(4) == 0) {
            turn(random.fork("second"), true);
        }
    }

    private void turn(Randomness random, boolean mayProvision) {
        RunningNode adminNode = adminNode(random);
        Ring ring = adminNode == null ? null : adminNode.ring();
        if (adminNode == null || ring == null || active(ring).isEmpty()) {
            return;
        }
        PlanEdit lost = ofLostDisk(ring);
        int draw = random.nextInt(10);
        if (lost != null) {
            commit(adminNode, List.of(lost));
        } else if (draw < 2) {
            cancel(adminNode);
        } else {
            List<PlanEdit> edits = new ArrayList<>();
            add(edits, edit(ring, draw, random));
            if (random.nextInt(4) == 0) {
                add(edits, new PlanEdit.Weight(anyRingMember(ring, random).name(), weight(random)));
            }
            if (!edits.isEmpty()) {
                commit(adminNode, edits);
            } else if (mayProvision && provision(ring, random)) {
                Runnable again = () -> turn(random.fork("hired"), false);
                cluster.simulation().loop().schedule(PROVISION_DELAY.toNanos(), "operator", again);
            }
        }
    }

    /** Requests the newest feature level on a random node. */
    void raise(Randomness random) {
        RunningNode adminNode = adminNode(random);
        if (adminNode != null) {
            adminNode
                    .loops()
                    .get(0)
                    .execute(() -> adminNode.node().moves().levels().raise(answer -> lastResult = answer));
        }
    }

    /** Tries to enable strong keys on a random node. */
    void enableStrongKeys(Randomness random) {
        RunningNode adminNode = adminNode(random);
        if (adminNode != null) {
            adminNode
                    .loops()
                    .get(0)
                    .execute(() -> adminNode.node().moves().plans().enableStrongKeys(answer -> {}));
        }
    }

    private boolean mustEnableStrongKeys(Ring ring) {
        return wantsStrongKeys && !ring.hasStrongKeys() && ring.level().number() >= FeatureLevel.STRONG_KEYS;
    }

    private static void add(List<PlanEdit> edits, @Nullable PlanEdit edit) {
        if (edit != null) {
            edits.add(edit);
        }
    }

    private static int weight(Randomness random) {
        return WEIGHTS[random.nextInt(WEIGHTS.length)];
    }

    private @Nullable PlanEdit edit(Ring ring, int draw, Randomness random) {
        Member leaver = removable(ring, random);
        if (draw == 2) {
            return new PlanEdit.Weight(anyRingMember(ring, random).name(), weight(random));
        } else if (draw < 5) {
            return leaver == null || !mayShrink(ring) ? null : new PlanEdit.Leave(leaver.name());
        }
        NodeId joiningNode = joiningNode(ring, random);
        if (joiningNode == null) {
            return null;
        } else if (draw < 7 && leaver != null) {
            return new PlanEdit.Replace(leaver.name(), joiningNode.toString());
        }
        return new PlanEdit.Join(joiningNode.toString());
    }

    /** The members of the ring's local region that are not on their way out. */
    private static List<Member> active(Ring ring) {
        return ring.localMembers().stream().filter(Member::activeInRing).toList();
    }

    private static boolean mayShrink(Ring ring) {
        return active(ring).size() > Math.max(MIN_RING_MEMBERS, ring.shape().replicas());
    }

    private static Member anyRingMember(Ring ring, Randomness random) {
        List<Member> activeInRing = active(ring);
        return activeInRing.get(random.nextInt(activeInRing.size()));
    }

    /** Picks a serving ring member to send the operator's commands to. */
    @Nullable
    RunningNode adminNode(Randomness random) {
        Ring newest = newest();
        List<RunningNode> candidates = cluster.running().stream()
                .filter(RunningNode::serves)
                .filter(node -> {
                    Ring ring = node.ring();
                    return ring != null
                            && ring.members().byId(node.id()).isPresent()
                            && !isOfDroppedRegion(node, newest);
                })
                .toList();
        return candidates.isEmpty() ? null : candidates.get(random.nextInt(candidates.size()));
    }

    private static boolean isOfDroppedRegion(RunningNode node, @Nullable Ring newest) {
        return newest != null && newest.regions().byName(node.region()).isEmpty();
    }

    private @Nullable Member removable(Ring ring, Randomness random) {
        List<Member> all = active(ring).stream()
                .filter(member ->
                        cluster.running().stream().anyMatch(node -> node.id().equals(member.id()) && isToStay(node)))
                .toList();
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }

    /** Plans exclude the machine that will stay dead, and clones, which will be switched off. */
    private boolean isToStay(RunningNode node) {
        boolean isCrippled = crippled >= 0 && cluster.machine(crippled).name().equals(node.machine());
        return !isCrippled && !isCopy(node);
    }

    private boolean isCopy(RunningNode node) {
        return IntStream.range(0, cluster.machines().size())
                .anyMatch(i ->
                        machines.disks().isCopy(i) && cluster.machine(i).name().equals(node.machine()));
    }

    /** Picks a running node that has not joined the ring. */
    private @Nullable NodeId joiningNode(Ring ring, Randomness random) {
        List<NodeId> all = incomingNodes(ring);
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }

    private List<NodeId> incomingNodes(Ring ring) {
        return cluster.running().stream()
                .filter(node ->
                        isToStay(node) && node.region().equals(ring.region().name()))
                .map(RunningNode::id)
                .filter(id ->
                        ring.members().byId(id).isEmpty() && !ring.members().hasDeparted(id))
                .toList();
    }

    private static @Nullable NodeId firstOf(List<NodeId> nodes) {
        return nodes.isEmpty() ? null : nodes.get(0);
    }

    /** Provides a node that can join, by starting a spare or wiping a machine whose node was removed. */
    private boolean provision(Ring ring, Randomness random) {
        List<Integer> idle = new ArrayList<>();
        for (int i = 0; i < cluster.machines().size(); i++) {
            SimNode<RunningNode> machine = cluster.machine(i);
            boolean fresh = i >= initialMembers && machine.starts() == 0;
            boolean removed = machine.isRunning()
                    && ring.members().hasDeparted(cluster.node(i).id());
            boolean local =
                    cluster.shape().geography().regionOf(i).equals(ring.region().name());
            if ((fresh || removed) && local && i != crippled) {
                idle.add(i);
            }
        }
        if (idle.isEmpty()) {
            return false;
        }
        machines.startWithEmptyDisk(idle.get(random.nextInt(idle.size())));
        return true;
    }

    /** Stages the edits on a node, and commits them unless the last one is refused. */
    void commit(RunningNode adminNode, List<PlanEdit> edits) {
        adminNode.loops().get(0).execute(() -> {
            PlanService plans = adminNode.node().moves().plans();
            plans.clear();
            stage(plans, edits, 0);
        });
    }

    /** Drops a lost region without the voters. */
    void recoverWithout(RunningNode adminNode, String region) {
        adminNode
                .loops()
                .get(0)
                .execute(() ->
                        adminNode.node().moves().plans().recoverWithoutRegion(region, answer -> lastResult = answer));
    }

    private void stage(PlanService plans, List<PlanEdit> edits, int at) {
        plans.stage(edits.get(at), answer -> {
            if (at + 1 < edits.size()) {
                stage(plans, edits, at + 1);
            } else if (answer instanceof PlanResult.Staged staged) {
                // Small regions are founded with fewer than N members.
                plans.commit(staged.plan().etag(), cluster.shape().hasRegions(), this::onCommitted);
            } else {
                lastResult = answer;
            }
        });
    }

    private void onCommitted(PlanResult answer) {
        lastResult = answer;
        if (answer instanceof PlanResult.Decided) {
            watch.count(CoverageEvent.PLAN_DECIDED);
        } else if (answer instanceof PlanResult.Lost) {
            watch.count(CoverageEvent.PLAN_LOST);
        }
    }

    void cancel(RunningNode adminNode) {
        adminNode
                .loops()
                .get(0)
                .execute(() -> adminNode.node().moves().plans().cancelMoves(answer -> {
                    if (answer instanceof PlanResult.Decided) {
                        watch.count(CoverageEvent.MOVES_CANCELLED);
                    }
                }));
    }

    /**
     * Returns the edit that replaces a member whose disk was lost with the node now on its machine. If that node is
     * already a member, the lost one leaves; if too few members would remain, any node that has not joined replaces it.
     * A leaving node is not eligible, and may be waiting to deliver hints to the lost member.
     */
    private @Nullable PlanEdit ofLostDisk(Ring anyView) {
        Ring ring = atVictim(anyView);
        boolean mayLeave = mayShrink(ring);
        for (RunningNode node : cluster.running()) {
            Member lost = memberOfLostDisk(ring, node);
            boolean member = ring.members().byId(node.id()).isPresent();
            NodeId other = lost != null && member && !mayLeave ? firstOf(incomingNodes(ring)) : null;
            if (lost != null && member && mayLeave) {
                return new PlanEdit.Leave(lost.name());
            } else if (lost != null && other != null) {
                return new PlanEdit.Replace(lost.name(), other.toString());
            } else if (lost != null && !member && !ring.members().hasDeparted(node.id())) {
                return new PlanEdit.Replace(lost.name(), node.id().toString());
            }
        }
        return null;
    }

    /** Returns a ring as seen from the region in which disks are lost. */
    private Ring atVictim(Ring ring) {
        return ring.regions()
                .byName(victimRegion)
                .map(region -> ring.in(region.id()))
                .orElse(ring);
    }

    /** Whether a member with a lost disk can neither leave nor be replaced by a running node. */
    private boolean lacksJoinCandidate(Ring ring) {
        return ofLostDisk(ring) == null
                && cluster.running().stream()
                        .anyMatch(node ->
                                ring.members().byId(node.id()).isPresent() && memberOfLostDisk(ring, node) != null);
    }

    /** Returns the member that was on a machine's previous, lost disk, or {@code null}. */
    private @Nullable Member memberOfLostDisk(Ring ring, RunningNode node) {
        for (Member member : ring.members().all()) {
            boolean itsMachine = machines.disks().home(member).equals(node.machine());
            boolean elsewhere =
                    cluster.running().stream().anyMatch(other -> other.id().equals(member.id()) && !isCopy(other));
            if (itsMachine && !elsewhere && !member.id().equals(node.id()) && keepsPartitions(ring, member)) {
                return member;
            }
        }
        return null;
    }

    /** A member that was declared lost keeps its partitions until a plan removes or replaces it. */
    static boolean keepsPartitions(Ring ring, Member member) {
        return member.activeInRing()
                || IntStream.range(0, ring.shape().partitions().count())
                        .anyMatch(p ->
                                ring.in(member.region()).ownership().intended(p).contains(member.index()));
    }

    /** Returns a machine that lost its disk and whose new node was permanently removed by a plan, or -1. */
    private int removedOnLostDisk(Ring ring) {
        for (int i = 0; i < cluster.machines().size(); i++) {
            if (cluster.machine(i).isRunning()
                    && ring.members().hasDeparted(cluster.node(i).id())
                    && memberOfLostDisk(ring, cluster.node(i)) != null) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Takes one step after healing: replaces members with lost disks and cancels moves that cannot finish.
     *
     * @param overdue whether pending moves are overdue
     */
    void settle(Randomness random, boolean overdue) {
        RunningNode adminNode = adminNode(random);
        Ring ring = adminNode == null ? null : adminNode.ring();
        if (adminNode == null || ring == null) {
            return;
        }
        PlanEdit lost = ofLostDisk(ring);
        int removed = removedOnLostDisk(ring);
        // A lost disk and a restored region can leave the voters without a majority.
        List<String> advised = overdue ? SimHealth.advisedAsLost(adminNode.node(), false) : List.of();
        if (lost != null && !advised.isEmpty() && lastResult instanceof PlanResult.Unknown) {
            adminNode
                    .loops()
                    .get(0)
                    .execute(() -> adminNode.node().moves().plans().recover(advised, this::onCommitted));
        } else if (lost != null) {
            commit(adminNode, List.of(lost));
        } else if (removed >= 0) {
            machines.startWithEmptyDisk(removed);
        } else if (lacksJoinCandidate(ring)) {
            provision(atVictim(ring), random);
        } else if (overdue && ring.ownership().pending() > 0) {
            cancel(adminNode);
        } else if (ring.level().number() < FeatureLevel.NEWEST) {
            raise(random);
        } else if (mustEnableStrongKeys(ring)) {
            enableStrongKeys(random);
        }
    }

    /** Describes why the ring is not stable yet; empty if it is. */
    List<String> pendingChanges() {
        List<String> found = new ArrayList<>();
        Ring newest = newest();
        if (newest == null) {
            return List.of("no node has a ring");
        }
        newest.regions().all().stream()
                .filter(region -> region.ownership().pending() > 0)
                .forEach(region -> found.add(StuckMoves.describe(cluster, newest.in(region.id()))));
        newest.members().all().stream()
                .filter(member -> !member.activeInRing() && !isBlockedByHints(member))
                .forEach(member -> found.add(member.name() + " is " + member.state() + describeActivity(member)));
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            boolean activeInRing = newest.members().byId(node.id()).isPresent();
            if (activeInRing && (ring == null || !ring.epoch().equals(newest.epoch()))) {
                found.add(node.machine() + " has " + (ring == null ? "no ring" : ring.epoch()) + ", not "
                        + newest.epoch());
            }
        }
        if (crippled < 0 && newest.level().number() < FeatureLevel.NEWEST) {
            found.add("the cluster is at feature level " + newest.level() + ", last response " + lastResult);
        }
        if (mustEnableStrongKeys(newest)) {
            found.add("strong keys are not enabled");
        }
        int removed = removedOnLostDisk(newest);
        if (removed >= 0) {
            found.add(cluster.machine(removed).name() + " lost its disk and runs a node that was removed");
        }
        PlanEdit lost = ofLostDisk(newest);
        if (lost != null) {
            found.add("still to do: " + lost.text() + ", last response " + lastResult);
        }
        return found;
    }

    /** A leaving member with hints for the dead machine must stay until they are delivered. */
    private boolean isBlockedByHints(Member leaving) {
        return crippled >= 0
                && cluster.running().stream()
                        .filter(node -> node.id().equals(leaving.id()))
                        .anyMatch(node -> IntStream.range(0, node.loops().size())
                                .anyMatch(shard -> !node.node().hints(shard).isEmpty()));
    }

    private String describeActivity(Member member) {
        return cluster.running().stream()
                .filter(node -> node.id().equals(member.id()))
                .map(node -> " and has the transfers " + node.node().moves().transfers() + " and the hints "
                        + IntStream.range(0, node.loops().size())
                                .mapToObj(shard -> node.node().hints(shard).toString())
                                .toList())
                .findFirst()
                .orElse(" and is not running");
    }

    /** Returns the newest ring of any running node. */
    @Nullable
    Ring newest() {
        return cluster.newestRing();
    }

    /** Whether a machine's node is a ring member. */
    boolean isInRing(int machine) {
        Ring newest = newest();
        if (newest == null) {
            return true;
        }
        SimNode<RunningNode> one = cluster.machine(machine);
        if (one.isRunning()) {
            return newest.members().byId(one.process().id()).isPresent();
        }
        return newest.members().all().stream()
                .anyMatch(member -> member.name().split("~", 2)[0].equals(one.name()));
    }

    /** The last response to a command, for messages. */
    @Nullable
    PlanResult lastResult() {
        return lastResult;
    }
}
