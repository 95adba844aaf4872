package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.MessageTap;
import io.gramme.chaos.cluster.RequestTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.app.SimSnapshots;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * A last phase of a run: several members are restored from snapshots whose keys have since been deleted and purged.
 * Every partition keeps an intact owner, in some region, so no deleted value may return and no other may be lost.
 * Clients write while a stopped member keeps the checks of the restored disks pending.
 */
final class RestorePhase {
    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(50);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The longest pause before each round of requests. The last one outlasts failure detection and a new term. */
    private static final List<Integer> PAUSES_MILLIS = List.of(500, 2_000, 25_000);

    private static final int READ_ATTEMPTS = 20;

    private final RunContext run;
    private final Cluster cluster;
    private final Randomness random;
    private final RestoredKeys keys;
    private final Map<NodeId, SimFiles> snapshots = new HashMap<>();
    private final List<String> events = new ArrayList<>();
    private int snapshotMembers;

    RestorePhase(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
        this.random = run.simulation.fork("restores");
        this.keys = new RestoredKeys(cluster, () -> cluster.node(pick(members())), run.oracle::reportProblem);
    }

    /** Runs the phase on a healthy cluster. */
    void run() {
        run.enterPhase("restoring several machines");
        cluster.tapMessages(MessageTap.NONE);
        cluster.tapRequests(RequestTap.NONE);
        cluster.shape().topology().regions().forEach(run.regionOracles::onFaultIn);
        for (Runnable stage : List.<Runnable>of(
                this::backUp,
                this::converge,
                this::deleteAndPurge,
                this::converge,
                this::restore,
                this::converge,
                this::check)) {
            stage.run();
            if (!run.oracle.hasNoProblems()) {
                run.oracle.reportProblem("the restore phase was " + events);
                return;
            }
        }
    }

    /** In one of four runs, a member misses the writes, so that the snapshots contain hints. */
    private void backUp() {
        keys.createBucket();
        snapshotMembers = ring().members().all().size();
        List<Integer> stopped = members().size() > 3 && random.nextInt(4) == 0 ? List.of(pick(members())) : List.of();
        stopped.forEach(this::stop);
        keys.writeAll();
        cluster.run(Duration.ofMillis(random.nextInt(1_000)));
        for (int machine : members()) {
            RunningNode node = cluster.node(machine);
            try {
                SimFiles disk = cluster.machine(machine).disk();
                snapshots.put(node.id(), SimSnapshots.restore(run.loop, SimSnapshots.begin(node.node()), disk));
            } catch (IOException e) {
                if (!run.plan.hasBitRot()) {
                    run.oracle.reportProblem(
                            "the snapshot of " + node.machine() + " cannot be restored: " + e.getMessage());
                }
            }
        }
        stopped.forEach(run.faults::start);
    }

    /** Deletes keys and waits for their purge. In one of three runs, the ring changes meanwhile. */
    private void deleteAndPurge() {
        keys.deleteMost(random);
        if (random.nextInt(3) == 0) {
            changeRing();
        }
        boolean shortLedger = run.plan.hasShortLedger();
        // A deleted document is purged only once its receipts are old, which is slow to simulate.
        boolean awaitsDocuments = random.nextInt(4) == 0;
        List<Key> awaited = keys.deleted().stream()
                .filter(key -> awaitsDocuments || !RestoredKeys.isDocument(key))
                .toList();
        Duration timeout = PURGE_TIMEOUT.plusMillis(awaitsDocuments ? PatchReceipts.RETENTION_MILLIS : 0);
        if (run.loop.runUntil(
                        timeout, POLL_INTERVAL, () -> awaited.stream().allMatch(key -> isPurged(key, shortLedger)))
                && shortLedger) {
            events.add("purges forgotten");
            run.coverage.count(CoverageEvent.SNAPSHOT_OUTLIVED_LEDGER);
        }
    }

    private void changeRing() {
        Epoch before = ring().epoch();
        if (cluster.shape().hasRegions() && random.nextInt(2) == 0) {
            run.regionOperator.apply(
                    new Step(0, run.loop.nowNanos(), Action.REPLICAS_CHANGE, pick(members()), random.nextLong()));
        } else {
            run.operators.changeRing(random.fork("ring"));
        }
        cluster.run(Duration.ofSeconds(5));
        new HealingPhase(run).settleRing();
        events.add("epoch " + before + " to " + ring().epoch());
    }

    private boolean isPurged(Key key, boolean fromLedgers) {
        return members().stream()
                .map(cluster::node)
                .filter(node -> ReplicaInspector.owns(node, key))
                .allMatch(node -> ReplicaInspector.liveRecord(node, key) == null
                        && !(fromLedgers && ReplicaInspector.isInLedger(node, key)));
    }

    private void restore() {
        List<Integer> restored = chooseRestored();
        List<Integer> healthy = members().stream()
                .filter(machine -> !restored.contains(machine))
                .toList();
        List<Integer> stopped = healthy.size() > 1 && random.nextInt(3) > 0 ? List.of(pick(healthy)) : List.of();
        stopped.forEach(this::stop);
        for (int machine : restored) {
            SimFiles disk =
                    Objects.requireNonNull(snapshots.get(cluster.node(machine).id()));
            cluster.machine(machine).endProcess();
            cluster.machine(machine).insertDisk(disk);
            events.add("restored " + cluster.machine(machine).name());
        }
        if (restored.size() > 1) {
            run.coverage.count(CoverageEvent.SEVERAL_RESTORED);
        }
        for (int machine : restored) {
            run.faults.start(machine);
            cluster.run(Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(3_000) : 1));
        }
        for (int pauseMillis : PAUSES_MILLIS) {
            cluster.run(Duration.ofMillis(random.nextInt(pauseMillis)));
            keys.sendRandomRequests(random);
            if (!restored.isEmpty() && random.nextInt(8) == 0) {
                int machine = pick(restored);
                stop(machine);
                run.faults.start(machine);
            }
        }
        stopped.forEach(run.faults::start);
        run.faults.startFailures().entrySet().stream()
                .filter(entry -> restored.contains(entry.getKey()))
                .forEach(failure -> run.oracle.reportProblem("a restored node failed to start: " + failure.getValue()));
    }

    /** Picks one member, two, a region, or as many as leave every partition an intact owner. */
    private List<Integer> chooseRestored() {
        Ring ring = ring();
        List<Integer> candidates = new ArrayList<>(members());
        candidates.removeIf(
                machine -> !snapshots.containsKey(cluster.node(machine).id()));
        int count = pick(List.of(1, 2, 2, candidates.size()));
        if (ring.regions().isMultiRegion() && random.nextInt(3) == 0) {
            candidates.retainAll(cluster.shape()
                    .topology()
                    .machinesIn(cluster.node(pick(members())).region()));
            count = candidates.size();
        }
        List<Integer> chosen = new ArrayList<>();
        // A node can find its flipped bits at any time, and then cannot distinguish a purged key from a lost one.
        BitSet notIntact = new BitSet();
        members().stream()
                .filter(run.faults.disks()::isDamaged)
                .map(this::memberIndex)
                .forEach(notIntact::set);
        while (chosen.size() < count && !candidates.isEmpty()) {
            int machine = candidates.remove(/* index */ random.nextInt(candidates.size()));
            int index = memberIndex(machine);
            if (IntStream.range(0, cluster.shape().partitions())
                    .allMatch(partition -> Arrays.stream(ring.ownersInAllRegions(partition))
                            .anyMatch(owner -> owner != index && !notIntact.get(owner)))) {
                notIntact.set(index);
                chosen.add(machine);
            }
        }
        // Restoring every member of a snapshot restores the cluster, for which the newer nodes must be stopped.
        return chosen.size() == snapshotMembers ? chosen.subList(1, chosen.size()) : chosen;
    }

    private int memberIndex(int machine) {
        return ring().members().byId(cluster.node(machine).id()).orElseThrow().index();
    }

    private void converge() {
        cluster.run(POLL_INTERVAL);
        new ConvergenceCheck(cluster, run.oracle, keys::keys, run.faults, -1).awaitConvergence();
    }

    private void check() {
        List<Key> unread = keys.checkAll();
        for (int attempt = 1; attempt < READ_ATTEMPTS && !unread.isEmpty(); attempt++) {
            cluster.run(POLL_INTERVAL);
            unread = keys.checkAll();
        }
        if (!unread.isEmpty()) {
            run.oracle.reportProblem("a converged cluster does not serve " + unread + " after a restore");
        }
    }

    private void stop(int machine) {
        events.add("stopped " + cluster.machine(machine).name());
        if (cluster.machine(machine).isRunning()) {
            cluster.machine(machine).endProcess();
        }
    }

    private Ring ring() {
        return Objects.requireNonNull(cluster.newestRing());
    }

    /** The machines of the running ring members. */
    private List<Integer> members() {
        return IntStream.range(0, cluster.machines().size())
                .filter(machine -> cluster.machine(machine).isRunning() && run.operators.isInRing(machine))
                .boxed()
                .toList();
    }

    private int pick(List<Integer> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
