package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.strong.StrongAudit;
import io.gramme.chaos.strong.StrongClients;
import io.gramme.chaos.strong.StrongWorkload;
import io.gramme.node.api.health.SimHealth;
import io.gramme.node.app.Node;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The strong keys of a run, through all its phases. Does nothing if the plan has none. */
final class StrongTraffic {
    /** The maximum number of client steps that {@link #startBackgroundLoad} begins. */
    private static final int MAX_BACKGROUND_STEPS = 250;

    private static final int BACKGROUND_PAUSE_NANOS = 400_000_000;

    private static final long ADVICE_INTERVAL_NANOS = 5_000_000_000L;

    private final Cluster cluster;
    private final SwarmPlan plan;
    private final boolean enabled;
    private final StrongClients clients;
    private final StrongWorkload workload;
    private final StrongAudit audit;
    private final Randomness random;
    private final Set<NodeId> damaged = new HashSet<>();
    private int remainingSteps;
    /** The last generation of the node with bit rot in which it is known to have had all its votes. */
    private long votingGeneration;

    private boolean majorityLost;

    StrongTraffic(Cluster cluster, SwarmPlan plan, StrongClients.Observers observers) {
        this.cluster = cluster;
        this.plan = plan;
        this.enabled = plan.hasStrongKeys();
        this.random = cluster.simulation().fork("strong traffic");
        this.clients = new StrongClients(
                cluster, new StrongClients.Conditions(plan.maxDelay(), plan.firstClockStepNanos()), observers);
        this.workload = new StrongWorkload(clients, random.fork("mix"));
        this.audit = new StrongAudit(cluster, clients);
    }

    void begin() {
        clients.begin();
    }

    void apply(Step step) {
        workload.step(step.randomness());
    }

    StrongClients clients() {
        return clients;
    }

    List<Key> keys() {
        return clients.keys();
    }

    /** Checks a converged cluster in which all members are running. */
    void checkHealed() {
        if (enabled) {
            audit.awaitCalls();
            // After a clock step, a timestamp may be an hour ahead.
            if (plan.purges() && plan.clocksAgree()) {
                audit.awaitPurges();
            }
            audit.checkServed();
        }
    }

    /** Checks that the keys are served while one member is dead, unless another one's disk may be damaged as well. */
    void checkWithDeadMember() {
        boolean strongKeysEnabled = cluster.running().stream()
                .map(RunningNode::ring)
                .anyMatch(ring -> ring != null && ring.hasStrongKeys());
        if (strongKeysEnabled && plan.diskFaultMachine() < 0) {
            audit.checkServed();
        }
    }

    void checkHistory() {
        clients.checkHistory();
    }

    /** Begins one client's operation outside the plan's steps. */
    void runExtraStep() {
        if (enabled) {
            workload.step(random.fork("turn " + random.nextLong()));
        }
    }

    /** Keeps clients working in the background, until {@link #checkRecovered} or a bounded number of steps. */
    void startBackgroundLoad() {
        RunningNode corrupted = corruptedNode();
        votingGeneration = corrupted == null ? 0 : corrupted.generation();
        remainingSteps = enabled ? MAX_BACKGROUND_STEPS : 0;
        tick();
    }

    private void tick() {
        if (remainingSteps-- > 0) {
            runExtraStep();
            cluster.simulation().loop().schedule(random.nextInt(BACKGROUND_PAUSE_NANOS), "client", this::tick);
        }
    }

    /** Records that these members' disks are permanently lost or restored, in addition to those of earlier calls. */
    void onDisksLost(Ring ring, List<NodeId> nodes) {
        damaged.addAll(nodes);
        Set<Integer> indices = ring.members().all().stream()
                .filter(member -> damaged.contains(member.id()))
                .map(Member::index)
                .collect(Collectors.toSet());
        majorityLost |= enabled && audit.cutHistoriesWithoutMajority(ring, indices);
    }

    /**
     * Handles the restore of a region. If it is the home region but lacks most voters, no new term begins, and an
     * operator accepts the loss whenever the cluster's status advises it.
     */
    void onRegionRestored(Ring ring, List<NodeId> nodes) {
        onDisksLost(ring.seenFromHome(), nodes);
        if (majorityLost) {
            followAdvice();
        }
    }

    /** From now on, an operator accepts the loss of strong keys whenever a node advises it. */
    void followAdvice() {
        cluster.simulation().loop().schedule(ADVICE_INTERVAL_NANOS, "operator", this::followAdvice);
        List<RunningNode> members =
                cluster.running().stream().filter(RunningNode::isServing).toList();
        Node adminNode = members.isEmpty()
                ? null
                : members.get(random.nextInt(members.size())).node();
        if (adminNode != null && SimHealth.advisesAcceptingALoss(adminNode)) {
            adminNode
                    .control()
                    .execute(() -> adminNode.rebalancer().plans().recover(List.of(), Deadline.NONE, result -> {}));
        }
    }

    /** A restart can reveal earlier bit rot in the log, which costs the node its votes until it has rejoined. */
    void detectLostVotes(Ring ring) {
        RunningNode node = corruptedNode();
        if (node == null || node.generation() <= votingGeneration) {
            return;
        }
        int selfIndex = node.node().views(0).current().selfIndex();
        if (IntStream.range(0, cluster.shape().partitions())
                .anyMatch(partition -> ring.isOwnerOrTarget(partition, selfIndex)
                        && !node.inspector().canVote(partition))) {
            onDisksLost(ring, List.of(node.id()));
        } else {
            votingGeneration = node.generation();
        }
    }

    private @Nullable RunningNode corruptedNode() {
        return plan.hasBitRot() && cluster.machine(plan.diskFaultMachine()).isRunning()
                ? cluster.node(plan.diskFaultMachine())
                : null;
    }

    /** Whether some partition has lost a majority of its disks, so that an operator may have to accept the loss. */
    boolean hasLostAMajority() {
        return majorityLost;
    }

    void checkRecovered() {
        remainingSteps = 0;
        if (enabled) {
            audit.checkServed();
        }
    }
}
