package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.MessageTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.SurvivorCheck;
import io.gramme.chaos.regions.RefillCheck;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.app.SimSnapshots;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The last phase of a run: the ring changes while clients write, then any number of members is lost permanently, often
 * in the middle of a move. The survivors keep running, restart or are restored from snapshots. An operator follows the
 * documented recovery, which must end with every key served and all surviving data in place.
 *
 * <p>With several regions, the loss hits one of them or all. The phase has its own keys, documents, feed and checks,
 * because the loss of several disks voids the other guarantees.
 */
final class RecoveryPhase {
    private static final int WRITES_PER_ROUND = 16;
    private static final Duration DETECTION_TIME = Duration.ofSeconds(30);
    private static final Duration OPERATOR_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(8);
    private static final Duration REPAIR_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration FAILING_KEY_RETENTION = Duration.ofMinutes(16);
    private static final int MAX_REPORTED = 6;
    private static final String BUCKET = "recovery";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final Cluster cluster;
    private final FaultInjector faults;
    private final Randomness random;
    private final RecoveryOperator operator;
    private final SurvivorCheck survivorCheck;
    private final RefillCheck refillCheck;
    private final RecoveryDocuments documents;
    private final RecoveryFeed feed = new RecoveryFeed(BUCKET);
    private final StrongTraffic strong;
    private final Map<Key, CausalContext> deletable = new LinkedHashMap<>();
    private int nextKeyNumber;

    RecoveryPhase(Cluster cluster, FaultInjector faults, Randomness random, StrongTraffic strong) {
        this.cluster = cluster;
        this.faults = faults;
        this.strong = strong;
        this.random = random;
        this.operator = new RecoveryOperator(cluster, random.fork("operator"));
        this.survivorCheck = new SurvivorCheck(cluster);
        this.refillCheck = new RefillCheck(cluster);
        this.documents = new RecoveryDocuments(cluster, random.fork("documents"));
    }

    /** Runs the phase on a healthy cluster and returns the violations, one line each. */
    List<String> run() throws IOException {
        cluster.tapMessages(MessageTap.NONE);
        List<RunningNode> members = operator.members();
        cluster.running().stream()
                .filter(node -> !members.contains(node))
                .forEach(node -> machineOf(node).endProcess());
        strong.startBackgroundLoad();
        writeRound();
        for (int round = random.nextInt(3); round >= 0; round--) {
            changeRing();
        }
        refillCheck.beforeLoss(operator.ring(), survivorCheck.changes());
        destroyMembers(1 + random.nextInt(Math.max(1, operator.members().size() - 1)));
        if (random.nextInt(4) == 0) {
            loseAnotherDuringRecovery();
        }
        List<String> problems = recoverAndVerify();
        feed.close();
        if (!problems.isEmpty()) {
            problems.add("the recovery phase was " + operator.commands());
        }
        return problems;
    }

    /** Changes the ring between writes, which one member may miss, and stops at a random stage of the moves. */
    private void changeRing() throws IOException {
        SimNode<RunningNode> stopped =
                random.nextInt(3) == 0 && operator.members().size() > 1 ? machineOf(randomMember()) : null;
        if (stopped != null) {
            stopped.endProcess();
            writeRound();
        }
        operator.changeRing();
        writeRound();
        int stage = random.nextInt(3);
        if (stage > 0) {
            cluster.runUntil(
                    DETECTION_TIME,
                    () -> operator.ring().regions().all().stream()
                            .allMatch(region -> region.ownership().movingCount() == 0));
        }
        cluster.run(Duration.ofMillis(random.nextInt(stage == 2 ? 15_000 : 2_000)));
        if (stopped != null) {
            stopped.start();
            cluster.run(Duration.ofMillis(random.nextInt(1_000)));
        }
    }

    /** Writes new keys and deletes some older ones. */
    private void writeRound() {
        for (Key key : List.copyOf(deletable.keySet())) {
            if (random.nextInt(8) == 0) {
                delete(key, Objects.requireNonNull(deletable.remove(key)));
            }
        }
        for (int i = 0; i < WRITES_PER_ROUND; i++) {
            strong.runExtraStep();
            if (i % 4 == 0) {
                useDocumentsAndFeed();
            }
            Key key = Key.of(BUCKET, "k" + nextKeyNumber++);
            if (cluster.await(cluster.write(machineIndex(randomMember()), key, "v", null))
                    instanceof WriteResult.Written written) {
                survivorCheck.onWritten(key);
                deletable.put(key, written.context());
            }
        }
    }

    private void useDocumentsAndFeed() {
        documents.increment(randomMember());
        feed.connect(operator.ring(), operator.members(), random);
    }

    private void delete(Key key, CausalContext context) {
        RunningNode node = randomMember();
        WriteRequest request = new WriteRequest(
                key,
                new Mutation.Delete(node.wallMillis(), false),
                context,
                null,
                WriteRequest.Options.DEFAULT,
                "delete",
                Deadline.after(Cluster.BUDGET_MILLIS));
        survivorCheck.onDeleted(key);
        cluster.await(node.write(request, result -> {}));
    }

    /** Destroys members, sparing at least one that has loaded its membership and is not about to be removed. */
    private void destroyMembers(int count) throws IOException {
        List<RunningNode> survivors = new ArrayList<>(operator.members());
        List<RunningNode> staying = survivors.stream().filter(this::staysInRing).toList();
        RunningNode spared = staying.get(random.nextInt(staying.size()));
        survivors.remove(spared);
        List<RunningNode> lost = pickNodes(count, survivors);
        survivors.removeAll(lost);
        survivors.add(spared);
        int variant = random.nextInt(5);
        Map<RunningNode, SimFiles> restored =
                takeSnapshots(variant == 0 ? survivors : variant == 1 ? List.of(spared) : List.of());
        String loss =
                "lost " + machineNames(lost) + " at epoch " + operator.ring().epoch();
        strong.onDisksLost(
                operator.ring().seenFromHome(),
                Stream.concat(lost.stream(), restored.keySet().stream())
                        .map(RunningNode::id)
                        .toList());
        lost.forEach(node -> machineOf(node).kill(Crash.syncedOnly()));
        List<RunningNode> restarted = variant == 2 ? survivors : List.copyOf(restored.keySet());
        restarted.forEach(node -> machineOf(node).endProcess());
        restored.forEach((node, disk) -> machineOf(node).insertDisk(disk));
        for (RunningNode node : restarted) {
            machineOf(node).start();
        }
        operator.log(loss, "restarted " + machineNames(restarted) + (restored.isEmpty() ? "" : " from snapshots"));
        cluster.run(DETECTION_TIME);
        strong.detectLostVotes(operator.ring().seenFromHome());
        survivorCheck.onLoss(operator.members());
        refillCheck.onLoss(operator.ring());
        documents.onLoss();
    }

    /** Picks up to {@code count} nodes, from a single region in half of the cases. */
    private List<RunningNode> pickNodes(int count, List<RunningNode> nodes) {
        List<RunningNode> remaining = new ArrayList<>(nodes);
        List<RunningNode> chosen = new ArrayList<>();
        boolean oneRegion = random.nextInt(2) == 0;
        while (chosen.size() < count && !remaining.isEmpty()) {
            chosen.add(remaining.remove(random.nextInt(remaining.size())));
            remaining.removeIf(
                    node -> oneRegion && !node.region().equals(chosen.get(0).region()));
        }
        return chosen;
    }

    private boolean staysInRing(RunningNode node) {
        Ring ring = operator.ring();
        return node.records(0) != null
                && ring.members().byId(node.id()).stream()
                        .anyMatch(member -> member.isActive()
                                || ring.seenFromRegion(member.region())
                                                .ownership()
                                                .current()
                                                .loads(Member.MAX_INDICES)[member.index()]
                                        > 0);
    }

    /** Takes snapshots and returns the restored disks; none if the ring changed meanwhile. */
    private Map<RunningNode, SimFiles> takeSnapshots(List<RunningNode> nodes) {
        Map<RunningNode, SimFiles> disks = new LinkedHashMap<>();
        Ring ring = operator.ring();
        if (!nodes.stream()
                .allMatch(node -> node.records(0) != null
                        && node.ring() != null
                        && ring.epoch().equals(node.ring().epoch()))) {
            return disks;
        }
        List<List<String>> pending =
                nodes.stream().map(node -> SimSnapshots.begin(node.node())).toList();
        try {
            for (int i = 0; i < nodes.size(); i++) {
                SimFiles disk = machineOf(nodes.get(i)).disk();
                disks.put(
                        nodes.get(i), SimSnapshots.restore(cluster.simulation().loop(), pending.get(i), disk));
            }
        } catch (IOException e) {
            operator.log("snapshot", e.getMessage());
            disks.clear();
        }
        return disks;
    }

    private void loseAnotherDuringRecovery() throws IOException {
        for (int step = 0; step < 2; step++) {
            operator.recoverStep(strong.hasLostAMajority());
            cluster.run(Duration.ofMillis(1_000 + random.nextInt(2_000)));
        }
        if (operator.members().stream().filter(this::staysInRing).count() > 1) {
            destroyMembers(1);
        }
    }

    private void recoverWithin(Duration limit) throws IOException {
        long deadlineNanos = cluster.simulation().loop().nowNanos() + limit.toNanos();
        while (!operator.pendingWork().isEmpty() && cluster.simulation().loop().nowNanos() < deadlineNanos) {
            operator.recoverStep(strong.hasLostAMajority());
            useDocumentsAndFeed();
            monitorOneInterval();
        }
    }

    /** Checks one member, and each member as soon as its ring changes, because new owners begin to serve then. */
    private void monitorOneInterval() {
        Map<RunningNode, Epoch> lastEpochs = new HashMap<>();
        refillCheck.check(randomMember());
        for (long remainingPolls = OPERATOR_INTERVAL.dividedBy(POLL_INTERVAL); remainingPolls > 0; remainingPolls--) {
            for (RunningNode node : operator.members()) {
                Epoch epoch = Objects.requireNonNull(node.ring()).epoch();
                Epoch previous = lastEpochs.put(node, epoch);
                if (previous != null && !previous.equals(epoch)) {
                    refillCheck.check(node);
                }
            }
            cluster.run(POLL_INTERVAL);
        }
    }

    private List<String> recoverAndVerify() throws IOException {
        recoverWithin(RECOVERY_TIMEOUT.dividedBy(2));
        if (!operator.pendingWork().isEmpty()) {
            // An unreadable index blocks moves until the next start rebuilds it, as the node advises.
            faults.restartDamaged();
            cluster.run(OPERATOR_INTERVAL);
            strong.detectLostVotes(operator.ring().seenFromHome());
            recoverWithin(RECOVERY_TIMEOUT.dividedBy(2));
        }
        // A node reports a key until some time after its last failure, even if that work never runs again.
        cluster.runUntil(
                FAILING_KEY_RETENTION, () -> operator.members().stream().allMatch(RecoveryPhase::knowsOfNoFailingKey));
        List<String> problems = awaitNoFindings("the recovery has not ended", Duration.ZERO, operator::pendingWork);
        problems.addAll(awaitNoFindings("a region was not refilled first", Duration.ZERO, refillCheck::problems));
        if (problems.isEmpty()) {
            problems = awaitNoFindings("surviving data is lost", REPAIR_TIMEOUT, survivorCheck::unrepairedKeys);
        }
        if (problems.isEmpty()) {
            problems = awaitNoFindings(
                    "not every key is served",
                    REPAIR_TIMEOUT,
                    () -> survivorCheck.readProblems(machineIndex(randomMember())));
        }
        if (problems.isEmpty()) {
            problems = awaitNoFindings(
                    "a counter is wrong",
                    REPAIR_TIMEOUT,
                    () -> documents.findWrongCounters(machineIndex(randomMember())));
        }
        if (problems.isEmpty()) {
            problems = awaitNoFindings("the feed has not delivered every surviving change", REPAIR_TIMEOUT, () -> {
                feed.connect(operator.ring(), operator.members(), random);
                return feed.findUndelivered(survivorCheck.survivingChanges());
            });
        }
        if (problems.isEmpty()) {
            strong.checkRecovered();
        }
        return problems;
    }

    /** Runs until there are no findings, and reports those that remain at the timeout. */
    private List<String> awaitNoFindings(String problem, Duration timeout, Supplier<List<String>> findings) {
        long deadlineNanos = cluster.simulation().loop().nowNanos() + timeout.toNanos();
        List<String> remaining = findings.get();
        while (!remaining.isEmpty() && cluster.simulation().loop().nowNanos() < deadlineNanos) {
            cluster.run(OPERATOR_INTERVAL);
            remaining = findings.get();
        }
        List<String> problems = new ArrayList<>();
        if (!remaining.isEmpty()) {
            problems.add(problem + ": " + remaining.subList(0, Math.min(MAX_REPORTED, remaining.size())));
        }
        return problems;
    }

    private RunningNode randomMember() {
        List<RunningNode> members = operator.members();
        return members.get(random.nextInt(members.size()));
    }

    private static List<String> machineNames(List<RunningNode> nodes) {
        return nodes.stream().map(RunningNode::machine).toList();
    }

    private int machineIndex(RunningNode node) {
        return cluster.machines().stream().map(SimNode::name).toList().indexOf(node.machine());
    }

    private SimNode<RunningNode> machineOf(RunningNode node) {
        return cluster.machine(machineIndex(node));
    }

    private static boolean knowsOfNoFailingKey(RunningNode node) {
        ClusterView view = node.node().views(0).current();
        return Objects.requireNonNull(node.ring()).members().all().stream()
                .noneMatch(member -> view.peer(member.index()).conditions().contains(Condition.FAILING_KEYS));
    }
}
