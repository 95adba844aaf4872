package io.gramme.chaos.regions;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.AckCheck;
import io.gramme.chaos.oracle.BucketHistory;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a response claims as many regions as its request named, and that each region which a write claims holds W
 * copies of it at that moment.
 */
final class RegionAckCheck {
    private final Cluster cluster;
    private final ResponderTracker responderTracker;
    private final boolean durable;
    private final FindingsSink findings;

    /** @param durable whether writes must be durable before they are acknowledged */
    RegionAckCheck(Cluster cluster, ResponderTracker responderTracker, boolean durable, FindingsSink findings) {
        this.cluster = cluster;
        this.responderTracker = responderTracker;
        this.durable = durable;
        this.findings = findings;
    }

    /** Returns the observer of a write's result. */
    Consumer<WriteResult> onWrite(RunningNode node, WriteRequest request) {
        List<MachineState> before = cluster.machines().stream()
                .map(machine -> stateOf(machine, request.key(), node.region()))
                .toList();
        long startNanos = cluster.simulation().loop().nowNanos();
        return result -> {
            if (result instanceof WriteResult.Written written) {
                BucketHistory.PossibleSettings settings =
                        responderTracker.buckets().settingsSince(request.key(), startNanos);
                checkClaims(node, settings.regions(request.options().regions(), true), written.achievedQuorum(), true);
                ResponderTracker.claimedRegions(node.region(), written.achievedQuorum()).stream()
                        .skip(1)
                        .forEach(region -> checkCopies(region, request, written, before, settings));
            }
        };
    }

    /** @param context that of its record of the key, or {@code null} if the machine is down */
    private record MachineState(int startCount, @Nullable CausalContext context) {
        static final MachineState NEVER_STARTED = new MachineState(0, null);
    }

    private static MachineState stateOf(SimNode<RunningNode> machine, Key key, String localRegion) {
        if (!machine.isRunning()) {
            return new MachineState(machine.startCount(), null);
        }
        RunningNode node = machine.process();
        KeyRecord stored = node.region().equals(localRegion) ? null : ReplicaInspector.liveRecord(node, key);
        return new MachineState(machine.startCount(), stored == null ? CausalContext.EMPTY : stored.context());
    }

    void onRead(RunningNode node, ReadRequest request, ReadResult result, long startNanos) {
        AchievedQuorum achieved = ResponderTracker.achievedQuorum(result);
        if (achieved != null) {
            checkClaims(
                    node,
                    responderTracker
                            .buckets()
                            .settingsSince(request.key(), startNanos)
                            .regions(request.regions(), false),
                    achieved,
                    false);
        }
    }

    /** A filling region counts for no read, and only a serving one for the majority of a write. */
    private void checkClaims(
            RunningNode node, @Nullable RegionQuorum quorum, AchievedQuorum achieved, boolean isWrite) {
        Ring ring = responderTracker.ringAt(achieved.epoch());
        if (ring == null || !ring.regions().isMultiRegion()) {
            return;
        }
        // A node whose region is not in the ring coordinates for another one.
        String local = ring.regions().byName(node.region()).isPresent() ? node.region() : node.effectiveRegion();
        List<String> claimed = ResponderTracker.claimedRegions(local, achieved);
        List<String> counted = ring.regions().all().stream()
                .filter(region -> isWrite
                        ? region.isServing() || quorum == RegionQuorum.EACH || hasOpened(region, node, claimed)
                        : region.state() != RegionState.FILLING)
                .filter(region -> !(isWrite && hasLeft(region)))
                .map(Region::name)
                .toList();
        int needed = quorum == RegionQuorum.EACH
                ? counted.size()
                : quorum == RegionQuorum.MAJORITY ? counted.size() / 2 + 1 : 1;
        // A write that began before its region started to leave may complete there.
        if (counted.stream().filter(claimed::contains).count() < needed
                && (!isWrite || counted.contains(claimed.get(0)))) {
            findings.reportProblem("a " + (isWrite ? "write" : "read") + " on " + node.machine() + " with regions="
                    + quorum + " succeeded in " + claimed + " of "
                    + ring.regions().all());
        } else if (claimed.size() > 1) {
            findings.count(isWrite ? CoverageEvent.MULTI_REGION_WRITE : CoverageEvent.MULTI_REGION_READ);
        }
    }

    /** A write that is still waiting when its coordinator learns that a region has opened may count that region. */
    private static boolean hasOpened(Region region, RunningNode node, List<String> claimed) {
        Ring current = node.ring();
        Region now = current == null ? null : current.regions().byId(region.id());
        return region.state() == RegionState.FILLING
                && claimed.contains(region.name())
                && now != null
                && now.isServing();
    }

    /** A write reports the ring under which it began, but does not wait for a region that was dropped since. */
    private boolean hasLeft(Region region) {
        Ring newest = cluster.newestRing();
        return region.state() == RegionState.LEAVING
                && newest != null
                && newest.regions().byId(region.id()) == null;
    }

    private void checkCopies(
            String name,
            WriteRequest request,
            WriteResult.Written written,
            List<MachineState> before,
            BucketHistory.PossibleSettings settings) {
        Ring ring = responderTracker.ringAt(written.achievedQuorum().epoch());
        Region region = ring == null ? null : ring.regions().byName(name).orElse(null);
        if (ring == null || region == null) {
            return;
        }
        int partition = ring.partition(request.key());
        int replicas = Math.min(region.replicas(), region.current(partition).size());
        int needed = settings.weakestQuorum(ResponderTracker.RequestedQuorum.of(request), replicas)
                .repliesNeeded(replicas);
        long copies = IntStream.range(0, cluster.machines().size())
                .filter(number -> cluster.shape().topology().regionOf(number).equals(name))
                .filter(number -> mayHaveHeld(
                        cluster.machine(number),
                        number < before.size() ? before.get(number) : MachineState.NEVER_STARTED,
                        request.key(),
                        written))
                .count();
        if (copies < needed) {
            findings.reportProblem("the write " + written.dot() + " of " + request.key() + " was acknowledged by "
                    + written.achievedQuorum() + ", but region " + name + " has " + copies + " of " + needed
                    + " copies");
        }
    }

    /** A machine that has stopped or started since the write began may have held a copy, so it counts. */
    private boolean mayHaveHeld(
            SimNode<RunningNode> machine, MachineState before, Key key, WriteResult.Written written) {
        CausalContext context = before.context();
        return machine.startCount() != before.startCount()
                || (context != null && (!machine.isRunning() || mayHold(machine.process(), key, written, context)));
    }

    private boolean mayHold(RunningNode node, Key key, WriteResult.Written written, CausalContext before) {
        Ring ring = node.ring();
        RecordStore records = AckCheck.recordsOf(node, key);
        if (ring == null
                || records == null
                || !ring.epoch().equals(written.achievedQuorum().epoch())
                || records.lookup(KeySpace.LIVE, key) instanceof RecordStore.ReadFailed) {
            return true;
        }
        return ReplicaInspector.hasSeen(node, key, written.dot())
                && !(durable && awaitsFsync(records, key, written.dot(), before));
    }

    /** The store knows only whether its newest record is durable, so no other version may have arrived meanwhile. */
    private static boolean awaitsFsync(RecordStore records, Key key, Dot dot, CausalContext before) {
        return records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present
                && !before.covers(dot)
                && before.with(dot, present.stored().record().hlc())
                        .covers(present.stored().record().context())
                && records.storage().checkDurability(KeySpace.LIVE, key, durability -> {}) == null;
    }
}
