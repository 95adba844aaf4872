package io.gramme.chaos.regions;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.AckCheck;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.region.RegionLag;
import io.gramme.node.replication.region.RegionStatus;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks the reported lag against the stores. A node reports the time before which all of its writes are in another
 * region, and the time from which writes would be missing if another region were lost now. An acknowledged write that
 * is older must be there, unless a machine that could have stored it has lost data since.
 */
final class ReportedLagCheck {
    /** Allows for rounding, and for the corrections of a node's clock by its peers. */
    private static final long SLACK_NANOS = 20_000_000;

    /** Two clocks drift apart by at most one part in this many. */
    private static final long DRIFT_DIVISOR = 500;

    /** Exceeds the time from the storing of a write to its acknowledgement, and from a report to the next check. */
    private static final long IN_FLIGHT_NANOS = 3_000_000_000L;

    private final Cluster cluster;
    private final RegionOracles.Conditions conditions;
    private final ClockJumpDetector clocks;

    /** By machine, the last status that was checked. */
    private final Map<String, RegionStatus> lastChecked = new HashMap<>();

    private final FindingsSink findings;

    /** By the coordinator's node index and the other region, the writes that no report has covered yet. */
    private final Map<Route, Deque<Write>> pendingByRoute = new HashMap<>();

    /** By the coordinator's region, the writes that no report on its loss has covered yet. */
    private final Map<String, Deque<Write>> pendingByRegion = new HashMap<>();

    /** By node index, the last time at which a member of its own region considered it dead. */
    private final Map<Integer, Long> lastDeadNanos = new HashMap<>();

    private record Route(int node, String to) {}

    /**
     * @param nanos the time of the acknowledgement
     * @param onlyOnCoordinator whether only the coordinator had stored it then
     */
    private record Write(Key key, Dot dot, long nanos, boolean onlyOnCoordinator) {}

    ReportedLagCheck(Cluster cluster, RegionOracles.Conditions conditions, FindingsSink findings) {
        this.conditions = conditions;
        this.clocks = new ClockJumpDetector(cluster);
        this.cluster = cluster;
        this.findings = findings;
    }

    void onAcknowledged(RunningNode node, Key key, WriteResult.Written written) {
        Dot dot = written.dot();
        Ring ring = node.ring();
        Member coordinator = ring == null ? null : ring.member(Actor.nodeIndex(dot.actor()));
        // A retry may return the dot of an attempt in another region.
        if (ring == null
                || coordinator == null
                || !ring.isLocal(coordinator.index())
                || !node.effectiveRegion().equals(node.region())) {
            return;
        }
        Write write = new Write(
                key,
                dot,
                cluster.simulation().loop().nowNanos(),
                written.achievedQuorum().replies() == 1);
        recordDeadMembers();
        pendingByRegion.computeIfAbsent(node.region(), _ -> new ArrayDeque<>()).add(write);
        for (String to : cluster.shape().topology().regions()) {
            if (!to.equals(node.region())) {
                pendingByRoute
                        .computeIfAbsent(new Route(coordinator.index(), to), _ -> new ArrayDeque<>())
                        .add(write);
            }
        }
    }

    /** Forgets all writes, because disks have lost what they had acknowledged. */
    void onDataLost() {
        pendingByRoute.clear();
        pendingByRegion.clear();
    }

    /** Checks the current reports of all nodes. */
    void checkReports() {
        clocks.sample();
        recordDeadMembers();
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            RegionStatus status = node.node().regionStatus();
            if (status.equals(lastChecked.put(node.machine(), status))) {
                continue;
            }
            for (Region other :
                    ring == null ? List.<Region>of() : ring.regions().remoteRegions()) {
                RegionLag lag = status.localLag(other.id());
                // A filling region also awaits the writes of partitions that this node no longer owns.
                if (lag != null && lag.completeUntilMillis() > 0 && other.isServing()) {
                    long reportNanos = cluster.simulation().loop().nowNanos() - lag.reportedMillisAgo() * 1_000_000;
                    checkComplete(
                            node,
                            other.name(),
                            trueNanos(node, lag.completeUntilMillis(), reportNanos - IN_FLIGHT_NANOS));
                }
                status.missingSinceMillis(other.id())
                        .ifPresent(millis -> checkSurvivesLoss(node, other.name(), trueNanos(node, millis)));
            }
        }
    }

    /** Returns the earliest true time at which a node's clock may have shown a past time. */
    long trueNanos(RunningNode node, long wallMillis) {
        return trueNanos(node, wallMillis, 0);
    }

    private long trueNanos(RunningNode node, long wallMillis, long readAfterNanos) {
        long ageNanos =
                (node.wallMillis() - wallMillis) * 1_000_000 + clocks.errorNanos(node.machine(), readAfterNanos);
        return cluster.simulation().loop().nowNanos() - ageNanos - ageNanos / DRIFT_DIVISOR - SLACK_NANOS;
    }

    /** Checks a node's report that its writes from before a time are in a region. */
    void checkComplete(RunningNode node, String to, long untilNanos) {
        Deque<Write> writes =
                pendingByRoute.get(new Route(node.node().views(0).current().selfIndex(), to));
        while (writes != null && !writes.isEmpty() && writes.element().nanos < untilNanos) {
            Write write = writes.remove();
            // A coordinator that has lost its copy in a crash, or the partition in a move, leaves the write to the
            // owners.
            KeyRecord localRecord = ReplicaInspector.liveRecord(node, write.key);
            if (localRecord != null
                    && holds(localRecord, write)
                    && ReplicaInspector.owns(node, write.key)
                    && isMissingIn(to, write)
                    && machinesIn(node.region())
                            .noneMatch(machine -> machine.name().equals(node.machine()) && mayHaveLost(machine, write))
                    && !mayMiscalculateDowntime(node.region(), write.nanos)) {
                findings.reportProblem(node.machine() + " reports that region " + to + " has its writes until "
                        + untilNanos / 1_000_000 + " ms, but it lacks " + describe(write));
            }
            findings.count(CoverageEvent.LAG_VERIFIED);
        }
    }

    /** Checks a node's report that the writes of a region from before a time would survive its loss. */
    void checkSurvivesLoss(RunningNode node, String region, long untilNanos) {
        Deque<Write> writes = pendingByRegion.get(region);
        while (writes != null && !writes.isEmpty() && writes.element().nanos < untilNanos) {
            Write write = writes.remove();
            boolean missing = cluster.shape().topology().regions().stream()
                    .filter(other -> !other.equals(region))
                    .allMatch(other -> isMissingIn(other, write));
            if (missing
                    && !isOnlyOnDeadNode(write, untilNanos)
                    && !mayMiscalculateDowntime(region, write.nanos)
                    && cluster.runningIn(region).stream()
                            .anyMatch(holder -> hasCopy(holder, write) && !hasHandedOff(holder, write.key))) {
                findings.reportProblem(node.machine() + " reports that the writes of region " + region + " until "
                        + untilNanos / 1_000_000 + " ms would survive its loss, but only it has " + describe(write));
            }
        }
    }

    /**
     * Whether a node of the region has restarted since a time and may have aged its saved lag by a clock that jumped.
     */
    boolean mayMiscalculateDowntime(String region, long sinceNanos) {
        clocks.sample();
        return machinesIn(region)
                .anyMatch(
                        machine -> hasRestartedSince(machine, sinceNanos) && clocks.hasJumpedSince(machine.name(), 0));
    }

    /** A region's lag leaves out a member that its neighbours consider dead, and so that member's writes with w=1. */
    private boolean isOnlyOnDeadNode(Write write, long reportedNanos) {
        Long deadNanos = lastDeadNanos.get(Actor.nodeIndex(write.dot.actor()));
        return write.onlyOnCoordinator
                && deadNanos != null
                && deadNanos >= Math.max(write.nanos, reportedNanos - IN_FLIGHT_NANOS);
    }

    private void recordDeadMembers() {
        for (RunningNode node : cluster.running()) {
            ClusterView view = node.node().views(0).current();
            Ring ring = view.ring();
            for (Member member : ring == null ? List.<Member>of() : ring.localMembers()) {
                if (view.peer(member.index()).liveness().isDeadOrLeft()) {
                    lastDeadNanos.put(
                            member.index(), cluster.simulation().loop().nowNanos());
                }
            }
        }
    }

    private boolean mayHaveLost(SimNode<RunningNode> machine, Write write) {
        return (machine.startCount() > 1 && machine.diskSinceNanos() > write.nanos - IN_FLIGHT_NANOS)
                || (!conditions.durable() && hasRestartedSince(machine, write.nanos))
                || conditions.damaged().test(cluster.machines().indexOf(machine));
    }

    private static boolean hasRestartedSince(SimNode<RunningNode> machine, long nanos) {
        return machine.startCount() > 1 && machine.upSinceNanos() > nanos - IN_FLIGHT_NANOS;
    }

    private Stream<SimNode<RunningNode>> machinesIn(String region) {
        return cluster.shape().topology().machinesIn(region).stream().map(cluster::machine);
    }

    /** A version that its own region no longer has was purged, and so it is gone everywhere. */
    private boolean hasCopy(RunningNode node, Write write) {
        return ReplicaInspector.allCopies(node, write.key).stream().anyMatch(copy -> holds(copy, write));
    }

    /** Once the ledger has forgotten a purged version, a later write with an old context can cover it again. */
    private boolean holds(KeyRecord record, Write write) {
        RetentionPeriods retention = cluster.shape().retention();
        boolean mayBeForgotten = retention != null
                && retention.purges()
                && cluster.simulation().loop().nowNanos() - write.nanos
                        > retention.ledgerKeep().toNanos();
        return mayBeForgotten
                ? record.sibling(write.dot) != null
                : record.context().covers(write.dot);
    }

    /** The owners have such a former owner's copy too, unless the key has since been deleted and purged. */
    private static boolean hasHandedOff(RunningNode node, Key key) {
        Ring ring = node.ring();
        return ring != null
                && node.node().rebalancer().transfers().retired().stream()
                        .anyMatch(retired -> retired.partition() == ring.partition(key)
                                && retired.state().equals("pushed"));
    }

    /** A machine whose store is closed, or whose node is still starting, may have the write. */
    private boolean isMissingIn(String region, Write write) {
        return machinesIn(region)
                .noneMatch(machine -> machine.isRunning()
                        ? mayStore(machine.process(), write) || mayHaveLost(machine, write)
                        : machine.startCount() > 0);
    }

    private static boolean mayStore(RunningNode node, Write write) {
        RecordStore records = AckCheck.recordsOf(node, write.key);
        return records == null
                ? node.ring() == null || node.node().views(0).current().selfIndex() >= 0
                : records.lookup(KeySpace.LIVE, write.key) instanceof RecordStore.ReadFailed
                        || ReplicaInspector.hasSeen(node, write.key, write.dot);
    }

    private static String describe(Write write) {
        return write.dot + " of " + write.key + ", acknowledged at " + write.nanos / 1_000_000 + " ms";
    }
}
