package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.sim.CompressibleText;
import io.gramme.node.store.storage.sim.LogFiles;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Fills all disks with ordinary keys, and checks after healing that no disk stays full of data that is not needed:
 * partitions that have moved away, keys that have been deleted, and an index that has been dropped. In half of the runs, the values compress tenfold, so that the disks
 * are full of packed data, which expands whenever it is moved.
 */
final class FullDisks {
    private static final long CAPACITY_BYTES = 10 << 20;
    private static final int WATERMARK_PERCENT = 50;
    private static final int SEGMENT_BYTES = 128 << 10;
    private static final int MAX_KEYS = 200;
    private static final int MAX_PACKED_KEYS = 300;
    private static final long PACKED_ROOM_BYTES = 1 << 20;
    private static final int MAX_KEYS_AFTER_HEALING = 100;
    private static final long WRITE_INTERVAL_NANOS = 10_000_000;
    private static final int REFILL_ROUNDS = 3;
    private static final int DELETE_ROUNDS = 30;
    private static final int MAX_RUNS = 64;
    private static final Duration JOIN_DURATION = Duration.ofSeconds(15);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);

    private final RunContext run;
    private final Cluster cluster;
    private final List<Key> keys = new ArrayList<>();
    private CompressibleText text = CompressibleText.INCOMPRESSIBLE;
    private int maxKeys = MAX_KEYS;
    private long capacityBytes;
    private int nextKey;
    private boolean stopped;

    FullDisks(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
    }

    /** Gives the segments and the reserve the proportions that they have on a real volume. */
    static ClusterShape scale(ClusterShape shape) {
        return shape.with("storage.highWatermark", WATERMARK_PERCENT + "%")
                .withStore(Math.min(shape.segmentBytes(), SEGMENT_BYTES), shape.deltaBytes());
    }

    void fill(Randomness random) {
        if (capacityBytes == 0) {
            capacityBytes = CAPACITY_BYTES;
            cluster.machines()
                    .forEach(machine ->
                            capacityBytes = Math.max(capacityBytes, FaultInjector.usedBytes(machine) * 3 / 2));
            run.faults.limitDisks(capacityBytes);
            if (random.fork("text").nextInt(2) == 0) {
                text = CompressibleText.TENFOLD;
                maxKeys = MAX_PACKED_KEYS;
                cluster.machines().forEach(this::leaveLittleRoom);
            }
        }
        writeNext(random);
    }

    /** Other files take most of the disk, because ten times as many values would slow down the run. */
    private void leaveLittleRoom(SimNode<RunningNode> machine) {
        long usableBytes = capacityBytes * WATERMARK_PERCENT / 100 - FaultInjector.usedBytes(machine);
        machine.disk().setOtherUsageBytes(Math.max(0, usableBytes - PACKED_ROOM_BYTES));
    }

    private void writeNext(Randomness random) {
        if (!stopped && nextKey < maxKeys && writeUnlessFull(random)) {
            run.loop.schedule(WRITE_INTERVAL_NANOS, "client", () -> writeNext(random));
        }
    }

    /** Returns {@code false} if most disks are full. */
    private boolean writeUnlessFull(Randomness random) {
        List<Integer> machines = LivenessCheck.servingMembers(cluster);
        if (2
                                * machines.stream()
                                        .filter(machine -> isFull(cluster.node(machine)))
                                        .count()
                        > machines.size()
                || machines.isEmpty()) {
            return false;
        }
        Key key = Key.of("kv", "z" + nextKey++);
        keys.add(key);
        run.workload.put(
                machines.get(random.nextInt(machines.size())),
                key,
                "-" + text.of(nextKey, 10_000 + random.nextInt(45_000)));
        return true;
    }

    void deleteSome(Randomness random) {
        keys.stream().filter(key -> random.nextInt(3) == 0).forEach(key -> delete(key, random));
    }

    private void delete(Key key, Randomness random) {
        List<Integer> machines = LivenessCheck.servingMembers(cluster);
        if (!machines.isEmpty()) {
            int machine = machines.get(random.nextInt(machines.size()));
            run.workload.replace(new Step(0, 0, Action.DELETE, machine, random.nextLong()), key);
        }
    }

    void stop() {
        stopped = true;
    }

    /** Fills the small disks once more, checks that they recover, and then makes them large. */
    void checkRecovery() {
        if (capacityBytes == 0) {
            return;
        }
        run.enterPhase("recovering from full disks");
        Randomness random = run.simulation.fork("refill");
        IndexedDrop indexedDrop = new IndexedDrop(run);
        if (hasIntactOwners()) {
            indexedDrop.write();
        }
        refill(random);
        indexedDrop.dropAndCheck();
        if (run.plan.changesRing() && !run.plan.shape().hasRegions() && hasIntactOwners()) {
            addNode(random);
            refill(random);
        }
        if (awaitNoWaste("before the deletes")) {
            boolean wasFull = cluster.running().stream().anyMatch(FullDisks::isFull);
            deleteAll();
            if (awaitNoWaste("after the deletes")
                    && wasFull
                    && cluster.running().stream().noneMatch(FullDisks::isFull)) {
                run.coverage.count(CoverageEvent.FULL_DISKS_RECOVERED);
            }
        }
        run.faults.limitDisks(Long.MAX_VALUE);
    }

    /** A full node first frees what it can, so it takes several rounds until it stays full. */
    private void refill(Randomness random) {
        for (int round = 0; round < REFILL_ROUNDS; round++) {
            while (nextKey < maxKeys + MAX_KEYS_AFTER_HEALING && writeUnlessFull(random)) {
                cluster.run(Duration.ofNanos(WRITE_INTERVAL_NANOS));
            }
            cluster.run(Duration.ofSeconds(3));
        }
    }

    /** Adds a spare, if there is one, as the runbook advises. Moves to other full disks do not end. */
    private void addNode(Randomness random) {
        RunningNode admin = run.operators.pickAdminNode(random);
        Ring ring = admin == null ? null : admin.ring();
        if (admin == null || ring == null) {
            return;
        }
        if (run.operators.joinCandidates(ring).isEmpty() && run.operators.provision(ring, random)) {
            cluster.run(Duration.ofSeconds(3));
        }
        run.operators.joinCandidates(ring).stream()
                .findFirst()
                .ifPresent(id -> run.operators.commit(admin, List.of(new PlanEdit.Join(id.toString()))));
        cluster.run(JOIN_DURATION);
    }

    /** Deletes may fail for lack of a quorum. They must not fail where every owner is up and trusted. */
    private void deleteAll() {
        Randomness random = run.simulation.fork("deletes on full disks");
        ReplicaInspector replicas = new ReplicaInspector(cluster);
        for (int round = 0; round < DELETE_ROUNDS && !keys.isEmpty(); round++) {
            keys.removeIf(key -> replicas.copiesOf(key).values().stream().allMatch(copy -> isDeleted(copy.record())));
            for (Key key : keys) {
                delete(key, random);
                cluster.run(Duration.ofNanos(WRITE_INTERVAL_NANOS));
            }
            cluster.run(Duration.ofSeconds(keys.isEmpty() ? 0 : 2));
        }
        if (!keys.isEmpty()
                && hasIntactOwners()
                && cluster.running().stream().anyMatch(FullDisks::isFull)
                && cluster.machines().stream().noneMatch(FullDisks::isFilledByRuns)) {
            run.oracle.reportProblem(keys.get(0) + " cannot be deleted from full disks: "
                    + replicas.copiesOf(keys.get(0)) + "; "
                    + cluster.machines().stream().map(FullDisks::describeDisk).toList());
        }
    }

    /**
     * An index run takes at least 64 KiB, which is not scaled. A few flushes of all groups can therefore take this
     * disk's whole reserve before the node has noticed that it is full, and leave no room for a merge.
     */
    private static boolean isFilledByRuns(SimNode<RunningNode> machine) {
        SimFiles disk = machine.disk();
        long runs = disk.list("index").stream()
                .flatMap(group -> disk.list("index/" + group).stream())
                .filter(name -> name.endsWith(".run"))
                .count();
        return runs >= MAX_RUNS;
    }

    private static String describeDisk(SimNode<RunningNode> machine) {
        return machine.name() + " has a log of " + LogFiles.bytes(machine.disk()) + " bytes and "
                + machine.disk().space();
    }

    private static boolean isDeleted(@Nullable KeyRecord record) {
        return record == null
                || record.siblings().stream()
                        .allMatch(sibling -> sibling.content().tombstone());
    }

    private boolean hasIntactOwners() {
        return run.deadMachine() < 0
                && !run.plan.losesData()
                && run.plan
                        .survivingRegions()
                        .containsAll(run.plan.shape().topology().regions());
    }

    private boolean awaitNoWaste(String when) {
        long deadlineNanos = run.loop.nowNanos() + RECOVERY_TIMEOUT.toNanos();
        while (true) {
            List<String> waste = IntStream.range(0, cluster.machines().size())
                    .filter(machine -> cluster.machine(machine).isRunning()
                            && !run.faults.disks().isDamaged(machine))
                    .mapToObj(this::describeWaste)
                    .filter(text -> !text.isEmpty())
                    .toList();
            if (waste.isEmpty()) {
                return true;
            } else if (run.loop.nowNanos() >= deadlineNanos) {
                run.oracle.reportProblem(
                        "disks are still full " + RECOVERY_TIMEOUT + " after healing, " + when + ": " + waste);
                return false;
            }
            run.limits.resolveReportedKeys();
            cluster.run(Duration.ofSeconds(1));
        }
    }

    private static boolean isFull(RunningNode node) {
        return node.node().publisher().writeBlocks().contains(WriteBlock.DISK_FULL);
    }

    /** Returns an empty string unless the machine's disk is full and holds moved partitions, much garbage or data to pack. */
    private String describeWaste(int machine) {
        RunningNode node = cluster.node(machine);
        Ring ring = node.ring();
        if (ring == null || !isFull(node)) {
            return "";
        }
        int self = node.node().views(0).current().selfIndex();
        boolean canHandOff = hasIntactOwners() && !ring.members().hasDeparted(node.id());
        long usedBytes = FaultInjector.usedBytes(cluster.machine(machine));
        List<Integer> unpacked =
                PackedLogs.compressibleSegments(cluster.machine(machine).disk());
        if (unpacked.size() > 1 && new PackedLogs(run).mustPack(machine)) {
            return node.machine() + " has not packed the segments " + unpacked;
        }
        double diskShare = Objects.requireNonNull(node.inspector().engine()).diskShare();
        long movedBytes = 0;
        long neededBytes = usedBytes - LogFiles.bytes(cluster.machine(machine).disk());
        for (int partition = 0; partition < ring.shape().partitions().count(); partition++) {
            for (KeySpace space : KeySpace.values()) {
                boolean hasMoved =
                        space == KeySpace.RETIRED || (space == KeySpace.LIVE && !ring.isOwnerOrTarget(partition, self));
                long bytes = node.inspector().logBytes(space, partition);
                movedBytes += hasMoved && canHandOff ? bytes : 0;
                neededBytes += hasMoved && canHandOff ? 0 : (long) (bytes * diskShare);
            }
        }
        // A full disk must free a tenth more than its limit. Compaction leaves a little in each segment, and the last.
        long usableBytes = capacityBytes - capacityBytes * (100 - WATERMARK_PERCENT) * 11 / 1_000;
        return movedBytes > 0 || neededBytes + neededBytes / 20 + 2 * SEGMENT_BYTES < usableBytes
                ? node.machine() + " uses " + usedBytes + " bytes and needs " + neededBytes + ", with "
                        + node.node().rebalancer().transfers()
                : "";
    }
}
