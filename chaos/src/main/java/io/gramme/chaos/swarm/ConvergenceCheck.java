package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks convergence after healing: all owners of a key have equal records and Merkle trees, no other node holds the
 * key, and no hints for live nodes remain. If all members run, the owners trust their copies.
 */
final class ConvergenceCheck {
    /** The setting for the repair interval; plans must give its value in seconds. */
    static final String REPAIR_INTERVAL = "repair.interval";

    /** Allows for gossip suspicion and push-pull, the longest reconnect backoff, and hint delivery with retries. */
    private static final Duration GOSSIP_AND_HINTS_TIMEOUT = Duration.ofMinutes(2);
    /** Each pair of owners is compared once per interval; a pair that has just failed backs off first. */
    private static final int REPAIR_ROUNDS = 3;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int POLLS_UNTIL_RESTART = 90;
    /** The largest forward clock step, plus a margin. */
    private static final Duration MAX_CLOCK_LEAD = Duration.ofMinutes(65);

    private final Cluster cluster;
    private final Oracle oracle;
    private final Supplier<List<Key>> otherKeys;
    private final ReplicaInspector replicas;
    private final FaultInjector faults;
    private final String deadMachineName;
    private final Duration timeout;

    /** @param otherKeys the keys that the oracle does not track */
    ConvergenceCheck(
            Cluster cluster, Oracle oracle, Supplier<List<Key>> otherKeys, FaultInjector faults, int deadMachine) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.otherKeys = otherKeys;
        this.faults = faults;
        this.replicas = new ReplicaInspector(cluster, this::waitsForDeadMember);
        String interval = cluster.shape().flags().getOrDefault(REPAIR_INTERVAL, "600s");
        this.timeout =
                GOSSIP_AND_HINTS_TIMEOUT.plus(Duration.parse("PT" + interval).multipliedBy(REPAIR_ROUNDS));
        this.deadMachineName =
                deadMachine < 0 ? "" : cluster.machine(deadMachine).name();
    }

    /** Runs until the cluster has converged. On timeout, reports a problem and returns {@code false}. */
    boolean awaitConvergence() {
        return awaitConvergence(() -> false);
    }

    /** @param isResolving lets clients resolve the keys that cannot converge, and returns whether they are doing so */
    boolean awaitConvergence(BooleanSupplier isResolving) {
        long deadlineNanos = cluster.simulation().loop().nowNanos() + timeout.toNanos();
        boolean extended = false;
        for (int polls = 1; true; polls++) {
            List<String> differences = differences();
            if (!isResolving.getAsBoolean() && differences.isEmpty()) {
                return true;
            }
            if (cluster.simulation().loop().nowNanos() >= deadlineNanos && !extended && onlyPurgesArePending()) {
                deadlineNanos += MAX_CLOCK_LEAD.toNanos();
                extended = true;
            }
            if (cluster.simulation().loop().nowNanos() >= deadlineNanos && wipeNodesRemovedWhileDead()) {
                deadlineNanos += timeout.toNanos();
            }
            if (cluster.simulation().loop().nowNanos() >= deadlineNanos) {
                oracle.reportProblem("not converged " + timeout + " after healing; still pending: " + differences);
                return false;
            }
            if (polls % POLLS_UNTIL_RESTART == 0) {
                faults.restartDamaged();
            }
            cluster.run(POLL_INTERVAL);
        }
    }

    /**
     * A leaving member that is dead for a minute is removed. If it returns, its peers reject it, so it never learns of
     * its removal and cannot hand anything over. The other checks still require every acknowledged write.
     */
    private boolean wipeNodesRemovedWhileDead() {
        boolean wipedAny = false;
        for (int i = 0; i < cluster.machines().size(); i++) {
            RunningNode node = cluster.machine(i).isRunning() ? cluster.node(i) : null;
            if (node != null
                    && !hasDeparted(node, node)
                    && cluster.running().stream().anyMatch(peer -> hasDeparted(node, peer))) {
                faults.startWithEmptyDisk(i);
                wipedAny = true;
            }
        }
        return wipedAny;
    }

    private static boolean hasDeparted(RunningNode node, RunningNode observer) {
        Ring ring = observer.ring();
        return ring != null && ring.members().hasDeparted(node.id());
    }

    /**
     * Whether the only differences are partly purged tombstones or TTL values with future timestamps. These were
     * written and purged while clocks were far ahead; the other owners purge them when their clocks catch up.
     */
    private boolean onlyPurgesArePending() {
        List<Map<String, ReplicaInspector.Copy>> divergent = keys().stream()
                .map(replicas::copiesOf)
                .filter(copies -> !areEqual(copies))
                .toList();
        return !divergent.isEmpty()
                && divergent.stream()
                        .allMatch(copies -> copies.values().stream().allMatch(this::isPurgedOrAwaitsPurge));
    }

    private boolean isPurgedOrAwaitsPurge(ReplicaInspector.Copy copy) {
        KeyRecord record = copy.record();
        if (record == null) {
            return copy.readError() == null;
        }
        boolean purgeable = record.siblings().stream()
                .allMatch(sibling ->
                        sibling.content().tombstone() || sibling.content().expiryMillis() > 0);
        return purgeable
                && cluster.machines().stream()
                        .allMatch(machine -> HybridClock.millis(record.hlc())
                                > machine.clock().wallMillis());
    }

    private List<Key> keys() {
        List<Key> keys = new ArrayList<>(oracle.keys());
        keys.addAll(otherKeys.get());
        return keys;
    }

    /** Describes some of the remaining differences. */
    private List<String> differences() {
        List<String> differences = new ArrayList<>();
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            if (ring != null && waitsForDeadMember(node, ring)) {
                continue;
            }
            if (ring != null && deadMachineName.isEmpty() && !trustsOwnedPartitions(node, ring)) {
                differences.add(node.machine() + " does not trust all its partitions");
            }
            if (ring != null && deadMachineName.isEmpty() && hasPartitionsDue(node, ring)) {
                differences.add(node.machine() + " has partitions that are due to another region");
            }
            for (int shard = 0; shard < node.loops().size(); shard++) {
                for (HintTarget target : node.node().hints(shard)) {
                    Member member = ring == null ? null : ring.member(target.node());
                    if (member == null || acceptsHints(member)) {
                        differences.add(node.machine() + " holds " + target.pending() + " hints for node "
                                + target.node() + " (" + (member == null ? "not a member" : member.name()) + ")");
                    }
                }
            }
        }
        List<Key> partlyPurged = new ArrayList<>();
        for (Key key : keys()) {
            Map<String, ReplicaInspector.Copy> copies = replicas.copiesOf(key);
            if (!areEqual(copies) && awaitsPurgeCompletion(key, copies)) {
                partlyPurged.add(key);
            } else if (differences.size() < 5 && !areEqual(copies)) {
                differences.add(key + ": " + copies);
            }
            differences.addAll(replicas.strayCopies(key));
        }
        if (differences.isEmpty()) {
            differences.addAll(replicas.differingTrees(partlyPurged));
        }
        return differences;
    }

    private static boolean hasPartitionsDue(RunningNode node, Ring ring) {
        return ring.regions().remoteRegions().stream()
                .map(region -> node.node().regionStatus().localLag(region.id()))
                .anyMatch(lag -> lag != null && lag.partitionsDue() > 0);
    }

    private static boolean trustsOwnedPartitions(RunningNode node, Ring ring) {
        int selfIndex = node.node().views(0).current().selfIndex();
        return IntStream.range(0, ring.shape().partitions().count())
                .allMatch(partition ->
                        !ring.isOwner(partition, selfIndex) || node.inspector().trusts(partition));
    }

    /**
     * Whether any node is waiting for the machine that stays dead. A restored disk's records are not served until they
     * have been checked with every other owner (docs/adr/0015), which requires that machine to return.
     */
    boolean anyWaitsForDeadMember() {
        return cluster.running().stream().anyMatch(node -> {
            Ring ring = node.ring();
            return ring != null && waitsForDeadMember(node, ring);
        });
    }

    /** An unchecked copy refuses some hints until the dead member is back; the next convergence requires them. */
    private boolean acceptsHints(Member member) {
        return !member.name().equals(deadMachineName)
                && cluster.running().stream().noneMatch(node -> {
                    Ring ring = node.ring();
                    return ring != null && node.id().equals(member.id()) && waitsForDeadMember(node, ring);
                });
    }

    private boolean waitsForDeadMember(RunningNode node, Ring ring) {
        return IntStream.range(0, ring.shape().partitions().count())
                .anyMatch(partition -> waitsForDeadMember(node, ring, partition));
    }

    private boolean waitsForDeadMember(RunningNode node, Ring ring, int partition) {
        return !deadMachineName.isEmpty()
                && node.inspector().withholdsPartition(partition)
                && Arrays.stream(ring.current(partition).toArray())
                        .mapToObj(ring::member)
                        .anyMatch(owner -> owner != null && owner.name().equals(deadMachineName));
    }

    /**
     * A region that missed the end of a purge keeps its tombstone until the next round, which needs the dead member.
     * If a trim changes a tombstone during its purge, the next round waits until the ledger entries have expired.
     */
    private boolean awaitsPurgeCompletion(Key key, Map<String, ReplicaInspector.Copy> copies) {
        return (oracle.conditions().trims()
                        || (!deadMachineName.isEmpty() && cluster.shape().hasRegions()))
                && cluster.running().stream().anyMatch(node -> ReplicaInspector.isInLedger(node, key))
                && areEqual(copies.entrySet().stream()
                        .filter(copy -> copy.getValue().record() != null)
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)))
                && copies.values().stream()
                        .flatMap(copy -> Stream.ofNullable(copy.record()))
                        .flatMap(record -> record.siblings().stream())
                        .allMatch(version -> version.content().tombstone()
                                || version.content().emptied());
    }

    private static boolean areEqual(Map<String, ReplicaInspector.Copy> copies) {
        ReplicaInspector.Copy first = null;
        for (ReplicaInspector.Copy copy : new TreeMap<>(copies).values()) {
            if (first != null && !first.isEqualTo(copy)) {
                return false;
            }
            first = copy;
        }
        return first == null || first.readError() == null;
    }

    /** Returns the record that the owners agree on. */
    @Nullable
    KeyRecord agreedRecord(Key key) {
        for (ReplicaInspector.Copy copy : replicas.copiesOf(key).values()) {
            return copy.record();
        }
        return null;
    }
}
