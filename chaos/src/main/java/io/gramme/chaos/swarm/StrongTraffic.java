package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.strong.StrongAudit;
import io.gramme.chaos.strong.StrongClients;
import io.gramme.chaos.strong.StrongWorkload;
import io.gramme.node.api.http.admin.SimHealth;
import io.gramme.node.app.Node;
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
    /** The maximum number of turns that {@link #keepBusy} begins. */
    private static final int BACKGROUND_TURNS = 250;

    private static final int BACKGROUND_PAUSE_NANOS = 400_000_000;

    private static final long ADVICE_NANOS = 5_000_000_000L;

    private final Cluster cluster;
    private final SwarmPlan plan;
    private final boolean enabled;
    private final StrongClients clients;
    private final StrongWorkload workload;
    private final StrongAudit audit;
    private final Randomness random;
    private final Set<NodeId> damaged = new HashSet<>();
    private int turnsLeft;
    /** The last generation of the node with bit rot in which it is known to have had all its votes. */
    private long votingGeneration;

    private boolean majorityLost;

    StrongTraffic(Cluster cluster, SwarmPlan plan, StrongClients.Observers observers) {
        this.cluster = cluster;
        this.plan = plan;
        this.enabled = plan.hasStrongKeys();
        this.random = cluster.simulation().fork("strong traffic");
        this.clients = new StrongClients(
                cluster,
                new StrongClients.Conditions(plan.longestDelay(), plan.firstClockStepNanos(), plan.streams()),
                observers);
        this.workload = new StrongWorkload(clients, random.fork("mix"));
        this.audit = new StrongAudit(cluster, clients);
    }

    void begin() {
        clients.begin();
    }

    void apply(Step step) {
        workload.step(step.randomness());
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
    void checkWithoutAMember() {
        boolean known = cluster.running().stream()
                .map(RunningNode::ring)
                .anyMatch(ring -> ring != null && ring.hasStrongKeys());
        if (known && plan.victim() < 0) {
            audit.checkServed();
        }
    }

    void checkHistory() {
        clients.checkHistory();
    }

    /** Begins one client's turn outside the plan's steps. */
    void turn() {
        if (enabled) {
            workload.step(random.fork("turn " + random.nextLong()));
        }
    }

    /** Keeps clients working in the background, until {@link #checkRecovered} or a bounded number of turns. */
    void keepBusy() {
        RunningNode rotten = rottenNode();
        votingGeneration = rotten == null ? 0 : rotten.generation();
        turnsLeft = enabled ? BACKGROUND_TURNS : 0;
        tick();
    }

    private void tick() {
        if (turnsLeft-- > 0) {
            turn();
            cluster.simulation().loop().schedule(random.nextInt(BACKGROUND_PAUSE_NANOS), "client", this::tick);
        }
    }

    /** Records that these members' disks are lost for good or restored, in addition to those of earlier calls. */
    void onDisksLost(Ring ring, List<NodeId> nodes) {
        damaged.addAll(nodes);
        Set<Integer> indices = ring.members().all().stream()
                .filter(member -> damaged.contains(member.id()))
                .map(Member::index)
                .collect(Collectors.toSet());
        majorityLost |= enabled && audit.cutWithoutMajority(ring, indices);
    }

    /**
     * Handles the restore of a region. If it is the home region but lacks most voters, no new term begins, and an
     * operator accepts the loss whenever the cluster's status advises it.
     */
    void onRegionRestored(Ring ring, List<NodeId> nodes) {
        onDisksLost(ring.atHome(), nodes);
        if (majorityLost) {
            followAdvice();
        }
    }

    private void followAdvice() {
        cluster.simulation().loop().schedule(ADVICE_NANOS, "operator", this::followAdvice);
        List<RunningNode> members =
                cluster.running().stream().filter(RunningNode::serves).toList();
        Node adminNode = members.isEmpty()
                ? null
                : members.get(random.nextInt(members.size())).node();
        if (adminNode != null && SimHealth.advisesAcceptingALoss(adminNode)) {
            adminNode.control().execute(() -> adminNode.moves().plans().recover(List.of(), result -> {}));
        }
    }

    /** A restart can reveal earlier bit rot in the log, which costs the node its votes until it has rejoined. */
    void noticeLostVotes(Ring ring) {
        RunningNode node = rottenNode();
        if (node == null || node.generation() <= votingGeneration) {
            return;
        }
        int self = node.node().views(0).current().selfIndex();
        if (IntStream.range(0, cluster.shape().partitions())
                .anyMatch(partition -> ring.isOwnerOrTarget(partition, self)
                        && !node.inspection().votes(partition))) {
            onDisksLost(ring, List.of(node.id()));
        } else {
            votingGeneration = node.generation();
        }
    }

    private @Nullable RunningNode rottenNode() {
        return plan.rots() && cluster.machine(plan.victim()).isRunning() ? cluster.node(plan.victim()) : null;
    }

    /** Whether some partition has lost a majority of its disks, so that an operator may have to accept the loss. */
    boolean hasLostAMajority() {
        return majorityLost;
    }

    void checkRecovered() {
        turnsLeft = 0;
        if (enabled) {
            audit.checkServed();
        }
    }
}
