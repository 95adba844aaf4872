package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.MessageTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.SurvivorCheck;
import io.gramme.chaos.regions.RefillCheck;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.app.SimSnapshots;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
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
 * The last phase of a run: the ring changes while clients write, then any number of members is lost for good, often in
 * the middle of a move. The survivors keep running, restart or are restored from snapshots. An operator follows the
 * documented recovery, which must end with every key served and all surviving data in place.
 *
 * <p>With several regions, the loss hits one of them or all. The phase has its own keys, documents, feed and checks,
 * because the loss of several disks voids the other guarantees.
 */
final class RecoveryPhase {
    private static final int WRITES_PER_ROUND = 16;
    private static final Duration DETECTION = Duration.ofSeconds(30);
    private static final Duration OPERATOR_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RECOVERY = Duration.ofMinutes(8);
    private static final Duration REPAIR = Duration.ofMinutes(2);
    private static final int REPORTED = 6;
    private static final String BUCKET = "recovery";
    private static final Duration POLL = Duration.ofMillis(250);

    private final Cluster cluster;
    private final Faults faults;
    private final Randomness random;
    private final RecoveryOperator operator;
    private final SurvivorCheck check;
    private final RefillCheck refills;
    private final RecoveryDocuments documents;
    private final RecoveryFeed feed = new RecoveryFeed(BUCKET);
    private final StrongTraffic strong;
    private final Map<Key, CausalContext> deletable = new LinkedHashMap<>();
    private int keys;

    RecoveryPhase(Cluster cluster, Faults faults, Randomness random, StrongTraffic strong) {
        this.cluster = cluster;
        this.faults = faults;
        this.strong = strong;
        this.random = random;
        this.operator = new RecoveryOperator(cluster, random.fork("operator"));
        this.check = new SurvivorCheck(cluster);
        this.refills = new RefillCheck(cluster);
        this.documents = new RecoveryDocuments(cluster, random.fork("documents"));
    }

    /** Runs the phase on a healthy cluster and returns the violations, one line each. */
    List<String> run() throws IOException {
        cluster.tap(MessageTap.NONE);
        List<RunningNode> members = operator.members();
        cluster.running().stream()
                .filter(node -> !members.contains(node))
                .forEach(node -> machineOf(node).endProcess());
        strong.keepBusy();
        write();
        for (int round = random.nextInt(3); round >= 0; round--) {
            changeRing();
        }
        refills.beforeLoss(operator.ring(), check.changes());
        lose(1 + random.nextInt(Math.max(1, operator.members().size() - 1)));
        if (random.nextInt(4) == 0) {
            loseAnotherDuringRecovery();
        }
        List<String> problems = verify();
        feed.close();
        if (!problems.isEmpty()) {
            problems.add("the recovery phase was " + operator.commands());
        }
        return problems;
    }

    /** Changes the ring between writes, which one member may miss, and stops at a random stage of the moves. */
    private void changeRing() throws IOException {
        SimNode<RunningNode> away =
                random.nextInt(3) == 0 && operator.members().size() > 1 ? machineOf(anyMember()) : null;
        if (away != null) {
            away.endProcess();
            write();
        }
        operator.changeRing();
        write();
        int stage = random.nextInt(3);
        if (stage > 0) {
            cluster.runUntil(
                    DETECTION,
                    () -> operator.ring().regions().all().stream()
                            .allMatch(region -> region.ownership().pending() == 0));
        }
        cluster.run(Duration.ofMillis(random.nextInt(stage == 2 ? 15_000 : 2_000)));
        if (away != null) {
            away.start();
            cluster.run(Duration.ofMillis(random.nextInt(1_000)));
        }
    }

    /** Writes new keys and deletes some older ones. */
    private void write() {
        for (Key key : List.copyOf(deletable.keySet())) {
            if (random.nextInt(8) == 0) {
                delete(key, Objects.requireNonNull(deletable.remove(key)));
            }
        }
        for (int i = 0; i < WRITES_PER_ROUND; i++) {
            strong.turn();
            if (i % 4 == 0) {
                useDocumentsAndFeed();
            }
            Key key = Key.of(BUCKET, "k" + keys++);
            if (cluster.await(cluster.write(numberOf(anyMember()), key, "v", null))
                    instanceof WriteResult.Written written) {
                check.onWritten(key);
                deletable.put(key, written.context());
            }
        }
    }

    private void useDocumentsAndFeed() {
        documents.increment(anyMember());
        feed.connect(operator.ring(), operator.members(), random);
    }

    private void delete(Key key, CausalContext context) {
        RunningNode node = anyMember();
        WriteRequest request = new WriteRequest(
                key,
                new Mutation.Delete(node.wallMillis(), false),
                context,
                null,
                WriteRequest.Options.DEFAULT,
                Cluster.BUDGET_MILLIS,
                "delete");
        check.onDeleted(key);
        cluster.await(node.write(request, result -> {}));
    }

    /** Destroys members, sparing at least one that knows that it is a member and is not about to be removed. */
    private void lose(int count) throws IOException {
        List<RunningNode> survivors = new ArrayList<>(operator.members());
        List<RunningNode> safe = survivors.stream().filter(this::isSureToStay).toList();
        RunningNode spared = safe.get(random.nextInt(safe.size()));
        survivors.remove(spared);
        List<RunningNode> lost = draw(count, survivors);
        survivors.removeAll(lost);
        survivors.add(spared);
        int variant = random.nextInt(5);
        Map<RunningNode, SimFiles> restored =
                snapshots(variant == 0 ? survivors : variant == 1 ? List.of(spared) : List.of());
        String loss = "lost " + names(lost) + " at epoch " + operator.ring().epoch();
        strong.onDisksLost(
                operator.ring().atHome(),
                Stream.concat(lost.stream(), restored.keySet().stream())
                        .map(RunningNode::id)
                        .toList());
        lost.forEach(node -> machineOf(node).kill(Crash.syncedOnly()));
        List<RunningNode> restarted = variant == 2 ? survivors : List.copyOf(restored.keySet());
        restarted.forEach(node -> machineOf(node).endProcess());
        restored.forEach((node, disk) -> machineOf(node).insert(disk));
        for (RunningNode node : restarted) {
            machineOf(node).start();
        }
        operator.note(loss, "restarted " + names(restarted) + (restored.isEmpty() ? "" : " from snapshots"));
        cluster.run(DETECTION);
        strong.noticeLostVotes(operator.ring().atHome());
        check.onLoss(operator.members());
        refills.onLoss(operator.ring());
        documents.onLoss();
    }

    /** Draws up to {@code count} nodes, from a single region in half of the cases. */
    private List<RunningNode> draw(int count, List<RunningNode> nodes) {
        List<RunningNode> left = new ArrayList<>(nodes);
        List<RunningNode> drawn = new ArrayList<>();
        boolean oneRegion = random.nextInt(2) == 0;
        while (drawn.size() < count && !left.isEmpty()) {
            drawn.add(left.remove(random.nextInt(left.size())));
            left.removeIf(
                    node -> oneRegion && !node.region().equals(drawn.get(0).region()));
        }
        return drawn;
    }

    private boolean isSureToStay(RunningNode node) {
        Ring ring = operator.ring();
        return node.records(0) != null
                && ring.members().byId(node.id()).stream()
                        .anyMatch(member -> member.activeInRing()
                                || ring.in(member.region())
                                                .ownership()
                                                .current()
                                                .loads(Member.MAX_INDICES)[member.index()]
                                        > 0);
    }

    /** Takes snapshots and returns the restored disks; none if the ring changed meanwhile. */
    private Map<RunningNode, SimFiles> snapshots(List<RunningNode> nodes) {
        Map<RunningNode, SimFiles> disks = new LinkedHashMap<>();
        Ring ring = operator.ring();
        if (!nodes.stream()
                .allMatch(node -> node.records(0) != null
                        && node.ring() != null
                        && ring.epoch().equals(node.ring().epoch()))) {
            return disks;
        }
        List<List<String>> started =
                nodes.stream().map(node -> SimSnapshots.begin(node.node())).toList();
        try {
            for (int i = 0; i < nodes.size(); i++) {
                SimFiles disk = machineOf(nodes.get(i)).disk();
                disks.put(
                        nodes.get(i), SimSnapshots.restore(cluster.simulation().loop(), started.get(i), disk));
            }
        } catch (IOException incomplete) {
            operator.note("snapshot", incomplete.getMessage());
            disks.clear();
        }
        return disks;
    }

    private void loseAnotherDuringRecovery() throws IOException {
        for (int step = 0; step < 2; step++) {
            operator.recoverStep(strong.hasLostAMajority());
            cluster.run(Duration.ofMillis(1_000 + random.nextInt(2_000)));
        }
        if (operator.members().stream().filter(this::isSureToStay).count() > 1) {
            lose(1);
        }
    }

    private void recoverWithin(Duration limit) throws IOException {
        long end = cluster.simulation().loop().nowNanos() + limit.toNanos();
        while (!operator.unfinished().isEmpty() && cluster.simulation().loop().nowNanos() < end) {
            operator.recoverStep(strong.hasLostAMajority());
            useDocumentsAndFeed();
            watchOneInterval();
        }
    }

    /** Checks one member, and each member as soon as its ring changes, because new owners begin to serve then. */
    private void watchOneInterval() {
        Map<RunningNode, Epoch> seen = new HashMap<>();
        refills.check(anyMember());
        for (long left = OPERATOR_INTERVAL.dividedBy(POLL); left > 0; left--) {
            for (RunningNode node : operator.members()) {
                Epoch epoch = Objects.requireNonNull(node.ring()).epoch();
                Epoch before = seen.put(node, epoch);
                if (before != null && !before.equals(epoch)) {
                    refills.check(node);
                }
            }
            cluster.run(POLL);
        }
    }

    private List<String> verify() throws IOException {
        recoverWithin(RECOVERY.dividedBy(2));
        if (!operator.unfinished().isEmpty()) {
            // An unreadable index blocks moves until the next start rebuilds it, as the node advises.
            faults.restartDamaged();
            cluster.run(OPERATOR_INTERVAL);
            strong.noticeLostVotes(operator.ring().atHome());
            recoverWithin(RECOVERY.dividedBy(2));
        }
        List<String> problems = await("the recovery has not ended", Duration.ZERO, operator::unfinished);
        problems.addAll(await("a region was not refilled first", Duration.ZERO, refills::problems));
        if (problems.isEmpty()) {
            problems = await("surviving data is lost", REPAIR, check::unrepaired);
        }
        if (problems.isEmpty()) {
            problems = await("not every key is served", REPAIR, () -> check.unserved(numberOf(anyMember())));
        }
        if (problems.isEmpty()) {
            problems = await("a counter is wrong", REPAIR, () -> documents.miscounted(numberOf(anyMember())));
        }
        if (problems.isEmpty()) {
            problems = await("the feed has not delivered every surviving change", REPAIR, () -> {
                feed.connect(operator.ring(), operator.members(), random);
                return feed.undelivered(check.survivingChanges());
            });
        }
        if (problems.isEmpty()) {
            strong.checkRecovered();
        }
        return problems;
    }

    /** Runs until there are no findings, and reports those that remain at the timeout. */
    private List<String> await(String problem, Duration timeout, Supplier<List<String>> findings) {
        long end = cluster.simulation().loop().nowNanos() + timeout.toNanos();
        List<String> found = findings.get();
        while (!found.isEmpty() && cluster.simulation().loop().nowNanos() < end) {
            cluster.run(OPERATOR_INTERVAL);
            found = findings.get();
        }
        List<String> problems = new ArrayList<>();
        if (!found.isEmpty()) {
            problems.add(problem + ": " + found.subList(0, Math.min(REPORTED, found.size())));
        }
        return problems;
    }

    private RunningNode anyMember() {
        List<RunningNode> members = operator.members();
        return members.get(random.nextInt(members.size()));
    }

    private static List<String> names(List<RunningNode> nodes) {
        return nodes.stream().map(RunningNode::machine).toList();
    }

    private int numberOf(RunningNode node) {
        return cluster.machines().stream().map(SimNode::name).toList().indexOf(node.machine());
    }

    private SimNode<RunningNode> machineOf(RunningNode node) {
        return cluster.machine(numberOf(node));
    }
}
