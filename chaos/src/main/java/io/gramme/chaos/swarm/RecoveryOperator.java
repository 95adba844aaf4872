package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.api.health.SimHealth;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An operator who changes the ring and recovers from the loss of nodes. It runs {@code cluster recover} only if the
 * health reasons advise it, and with the nodes that they name, so wrong advice fails the run.
 */
final class RecoveryOperator {
    private static final int MIN_MEMBERS = 3;
    private static final int MAX_MEMBERS = 6;
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final Pattern RESIZE_ADVICE = Pattern.compile("plan region set (\\S+) --n (\\d)");

    private final Cluster cluster;
    private final Randomness random;
    private final boolean triesPlanFirst;
    private final boolean oneAtATime;
    private final boolean rebuildsRegions;
    private final List<String> commands = new ArrayList<>();
    private long lastPlanNanos;
    private boolean planFailed;

    RecoveryOperator(Cluster cluster, Randomness random) {
        this.cluster = cluster;
        this.random = random;
        this.triesPlanFirst = random.nextInt(2) == 0;
        this.oneAtATime = random.nextInt(4) == 0;
        this.rebuildsRegions = random.nextInt(4) > 0;
    }

    /** Returns the newest ring of any running node. */
    Ring ring() {
        return cluster.running().stream()
                .map(RunningNode::ring)
                .filter(Objects::nonNull)
                .max(Comparator.comparing(Ring::epoch))
                .orElseThrow();
    }

    /** Returns the running nodes that are ring members. */
    List<RunningNode> members() {
        Ring ring = ring();
        return cluster.running().stream()
                .filter(node ->
                        node.ring() != null && ring.members().byId(node.id()).isPresent())
                .toList();
    }

    /** Returns the commands so far, with their results. */
    List<String> commands() {
        return List.copyOf(commands);
    }

    /**
     * Commits a plan that adds, removes or replaces nodes or changes N in one region, and does not wait for its moves.
     */
    void changeRing() throws IOException {
        Ring ring = ring();
        Region region = ring.regions().all().get(random.nextInt(ring.regions().size()));
        List<Member> active = ring.members().activeIn(region.id());
        String memberName = active.get(random.nextInt(active.size())).name();
        int choice = random.nextInt(cluster.shape().hasRegions() ? 5 : 4);
        List<PlanEdit> edits = new ArrayList<>();
        if (choice == 4) {
            edits.add(new PlanEdit.SetReplicas(region.name(), 1 + random.nextInt(active.size())));
        } else if (choice == 0 && active.size() > MIN_MEMBERS) {
            edits.add(new PlanEdit.Leave(memberName));
        } else if (choice == 1 || active.size() >= MAX_MEMBERS) {
            edits.add(new PlanEdit.Replace(memberName, startNewNode(region.id()).toString()));
        } else {
            for (int count = 1 + random.nextInt(2); count > 0; count--) {
                edits.add(new PlanEdit.Join(startNewNode(region.id()).toString()));
            }
        }
        commit(edits);
    }

    /**
     * Runs the next command of a recovery, if one is due.
     *
     * @param strongMajorityLost whether a partition with strong keys has lost a majority of its disks. Otherwise the
     *     operator ignores the advice for strong keys, because plans must suffice
     */
    void recoverStep(boolean strongMajorityLost) throws IOException {
        List<Member> unplanned = unplannedLostMembers();
        List<String> advisedLost = SimHealth.membersToDeclareLost(randomMember().node(), strongMajorityLost);
        boolean overdue = cluster.simulation().loop().nowNanos() - lastPlanNanos > TIMEOUT.toNanos();
        Region destroyed = destroyedRegion();
        if (destroyed != null && (planFailed || !rebuildsRegions || unplanned.isEmpty())) {
            removeLostRegion(destroyed.name());
        } else if (!advisedLost.isEmpty() && (unplanned.isEmpty() ? overdue : planFailed || !triesPlanFirst)) {
            PlanResult result =
                    execute(randomMember(), (plans, onResult) -> plans.recover(advisedLost, Deadline.NONE, onResult));
            // Without the voters of a destroyed region, the advice for that region comes first.
            planFailed = destroyed != null && !(result instanceof PlanResult.Decided);
            log("recover " + advisedLost, result);
        } else if (!unplanned.isEmpty()) {
            List<PlanEdit> edits = new ArrayList<>();
            for (Member lost : pickForOnePlan(unplanned)) {
                edits.add(
                        random.nextInt(2) == 0 && destroyed == null
                                ? new PlanEdit.Leave(lost.name())
                                : new PlanEdit.Replace(
                                        lost.name(), startNewNode(lost.region()).toString()));
            }
            planFailed = !commit(edits);
            lastPlanNanos = cluster.simulation().loop().nowNanos();
        } else if (strongMajorityLost
                && SimHealth.advisesAcceptingALoss(randomMember().node())) {
            log(
                    "recover",
                    execute(randomMember(), (plans, onResult) -> plans.recover(List.of(), Deadline.NONE, onResult)));
        } else {
            Matcher advice = RESIZE_ADVICE.matcher(
                    String.join("\n", SimHealth.reasons(randomMember().node())));
            if (advice.find()) {
                commit(List.of(new PlanEdit.SetReplicas(advice.group(1), Integer.parseInt(advice.group(2)))));
            }
        }
    }

    /** A plan changes only one region. */
    private List<Member> pickForOnePlan(List<Member> unplanned) {
        int region = unplanned.get(random.nextInt(unplanned.size())).region();
        return unplanned.stream()
                .filter(member -> member.region() == region)
                .limit(oneAtATime ? 1 : unplanned.size())
                .toList();
    }

    /** Returns a region without any running member, or {@code null}. */
    private @Nullable Region destroyedRegion() {
        List<String> running =
                members().stream().map(RunningNode::effectiveRegion).toList();
        return ring().regions().all().stream()
                .filter(region -> !running.contains(region.name()))
                .findFirst()
                .orElse(null);
    }

    /** Removes a destroyed region with the command that the health reasons advise. */
    private void removeLostRegion(String region) {
        RunningNode node = randomMember();
        String advice = String.join("\n", SimHealth.reasons(node.node()));
        if (advice.contains("--lost-region " + region)) {
            log(
                    "recover without " + region,
                    execute(node, (plans, onResult) -> plans.recoverWithoutRegion(region, Deadline.NONE, onResult)));
        } else if (advice.contains("region remove " + region + " --lost")) {
            commit(List.of(new PlanEdit.RemoveRegion(region, true)));
        }
    }

    /** Returns the members that are not running and that no committed plan removes. */
    private List<Member> unplannedLostMembers() {
        Ring ring = ring();
        List<NodeId> running = members().stream().map(RunningNode::id).toList();
        return ring.members().all().stream()
                .filter(member -> !running.contains(member.id()))
                .filter(member -> Operators.ownsPartitions(ring, member))
                .toList();
    }

    private RunningNode randomMember() {
        List<RunningNode> members = members();
        return members.get(random.nextInt(members.size()));
    }

    /** Starts a node on a new machine, with the running members as its seeds. */
    private NodeId startNewNode(int region) throws IOException {
        List<String> seeds = members().stream().map(RunningNode::machine).toList();
        int machine =
                cluster.addMachineIn(ring().seenFromRegion(region).region().name());
        cluster.upgrade(machine);
        cluster.setSeeds(machine, seeds);
        cluster.start(machine);
        cluster.runUntil(TIMEOUT, () -> cluster.node(machine).ring() != null);
        cluster.run(Duration.ofSeconds(2));
        return cluster.node(machine).id();
    }

    /** Stages the edits, commits them with {@code --allow-fewer}, and returns whether the plan was decided. */
    private boolean commit(List<PlanEdit> edits) {
        RunningNode node = randomMember();
        node.loops().get(0).execute(() -> node.node().rebalancer().plans().clear());
        PlanResult result = null;
        for (PlanEdit edit : edits) {
            result = execute(node, (plans, onResult) -> plans.stage(edit, Deadline.NONE, onResult));
        }
        if (result instanceof PlanResult.Staged staged) {
            result = execute(
                    node, (plans, onResult) -> plans.commit(staged.plan().etag(), true, Deadline.NONE, onResult));
        }
        log(edits.stream().map(PlanEdit::text).toList().toString(), result);
        return result instanceof PlanResult.Decided;
    }

    private @Nullable PlanResult execute(RunningNode node, BiConsumer<PlanService, Consumer<PlanResult>> command) {
        List<PlanResult> results = new ArrayList<>();
        node.loops()
                .get(0)
                .execute(() -> command.accept(node.node().rebalancer().plans(), results::add));
        return cluster.runUntil(Duration.ofMinutes(1), () -> !results.isEmpty()) ? results.get(0) : null;
    }

    /** Records a command or an event for the report of a failed run. */
    void log(String event, @Nullable Object result) {
        String line = event + ": " + result;
        if (!commands.contains(line)) {
            commands.add(line);
        }
    }

    /** Describes why the recovery has not ended; empty if it has. */
    List<String> pendingWork() {
        Ring ring = ring();
        List<String> pending = new ArrayList<>();
        ring.regions().all().stream()
                .filter(region -> region.ownership().movingCount() > 0)
                .forEach(region -> pending.add(StuckMoves.describe(cluster, ring.seenFromRegion(region.id()))));
        ring.members().all().stream()
                .filter(member -> !member.isActive())
                .forEach(member -> pending.add(member.name() + " is " + member.state()));
        unplannedLostMembers().forEach(member -> pending.add(member.name() + " is lost, and still owns partitions"));
        for (RunningNode node : members()) {
            SimHealth.reasons(node.node()).forEach(reason -> pending.add(node.machine() + " reports: " + reason));
            node.node().rebalancer().transfers().retired().stream()
                    .filter(partition -> !partition.state().equals("pushed"))
                    .forEach(partition -> pending.add(node.machine() + " has " + partition));
        }
        return pending;
    }
}
