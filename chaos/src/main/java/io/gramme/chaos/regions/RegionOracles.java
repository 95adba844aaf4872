package io.gramme.chaos.regions;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RequestTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.ForwardMessage;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Passes a run's requests to the oracles for regions, and lets them inspect the nodes twice a second. */
public final class RegionOracles implements RequestTap {
    private static final long POLL_NANOS = 500_000_000;

    /** For this long after a stall, a node takes new requests to have waited in it; see {@code PauseDetector}. */
    private static final long STALL_WINDOW_NANOS = 2_500_000_000L;

    private static final int PATCHES_PER_COMMIT = 256;

    private final Cluster cluster;
    private final ResponderTracker responderTracker;

    private final IndependenceCheck independence;
    private final RegionAckCheck ackCheck;
    private final ReportedLagCheck lagCheck;
    private final WanTrafficCheck wanTraffic;
    private final Map<NodeId, String> regionByNode = new HashMap<>();
    private final Map<String, Long> clockStepNanos = new HashMap<>();
    private boolean faultless;
    private int lossCount;

    /**
     * The conditions of a run that determine which guarantees apply.
     *
     * @param faultless whether there are no faults and no ring changes at all
     * @param durable whether writes must be durable before they are acknowledged
     * @param damaged whether a machine's disk has suffered bit rot so far
     */
    public record Conditions(boolean faultless, boolean durable, IntPredicate damaged) {}

    public RegionOracles(
            Cluster cluster, ResponderTracker responderTracker, Conditions conditions, FindingsSink findings) {
        this.cluster = cluster;
        this.responderTracker = responderTracker;

        this.faultless = conditions.faultless;
        this.independence = new IndependenceCheck(cluster, findings);
        this.ackCheck = new RegionAckCheck(cluster, responderTracker, conditions.durable, findings);
        this.lagCheck = new ReportedLagCheck(cluster, conditions, findings);
        this.wanTraffic = new WanTrafficCheck(cluster, findings);
    }

    /** Starts the checks, which last until the end of the run. */
    public void start() {
        cluster.tapRequests(this);
        poll();
    }

    private void poll() {
        independence.checkFailureDetectors();
        lagCheck.checkReports();
        cluster.simulation().loop().schedule(POLL_NANOS, "oracle", this::poll);
    }

    /** Call before a machine of the region is stopped, slowed or disconnected from its neighbours. */
    public void onFaultIn(String region) {
        independence.onFaultIn(region);
        faultless = false;
    }

    public void onClockStep(int machine) {
        clockStepNanos.put(
                cluster.machine(machine).name(), cluster.simulation().loop().nowNanos());
    }

    /** Call when a region has lost what its disks received in a period. */
    public void onLoss(String region, long fromNanos, long untilNanos) {
        responderTracker.onLoss(region, fromNanos, untilNanos);
        lagCheck.onDataLost();
        lossCount++;
    }

    /** Records a survivor's report of the time from which the writes of the lost region may be missing. */
    public void onLossReported(RunningNode survivor, Region lost) {
        if (!lagCheck.mayMiscalculateDowntime(lost.name(), 0)) {
            survivor.node()
                    .regionStatus()
                    .missingSinceMillis(lost.id())
                    .ifPresent(millis -> responderTracker.onReportedSafe(lagCheck.trueNanos(survivor, millis)));
        }
    }

    @Override
    public Consumer<WriteResult> onWrite(RunningNode node, WriteRequest request) {
        wanTraffic.onWrite(request);
        int lossesBefore = lossCount;
        Consumer<WriteResult> observer = ackCheck.onWrite(node, request).andThen(result -> {
            // A region may lose its disks while its acknowledgement is in flight.
            if (result instanceof WriteResult.Written written && lossCount == lossesBefore) {
                lagCheck.onAcknowledged(node, request.key(), written);
            }
        });
        if (!independence.isCoveredLocally(node, request.key(), request.context()) || isQueuedByTinyCommits(request)) {
            return observer;
        }
        long startNanos = cluster.simulation().loop().nowNanos();
        Consumer<WriteResult> local =
                observeIfLocal(node, request.key(), request.options().regions(), true);
        return observer.andThen(result -> {
            if (!(result instanceof RequestFailure failure && wasTooLate(node, request, failure, startNanos))) {
                local.accept(result);
            }
        });
    }

    /** The flood arrives faster than commits of a few patches can follow, so its queue grows within the region. */
    private boolean isQueuedByTinyCommits(WriteRequest request) {
        return DocumentClients.isFlooded(request.key())
                && cluster.simulation().network().keyFaults().scaled(PATCHES_PER_COMMIT) < PATCHES_PER_COMMIT;
    }

    /**
     * Whether a write was rightly refused before it began: its client cancelled it, or its node has just seen a clock
     * step, which looks like a stall. The start time that a distant client has set can also pass during the forward.
     */
    private boolean wasTooLate(RunningNode node, WriteRequest request, RequestFailure failure, long startNanos) {
        long stallNanos = clockStepNanos.getOrDefault(node.machine(), Long.MIN_VALUE);
        boolean wasEnded = stallNanos > startNanos - STALL_WINDOW_NANOS
                || request.deadline().isAbandoned();
        boolean forwardMissedStart = failure.needed() == 1
                && failure.received() == 0
                && request.deadline().hasMissedStartTime();
        return failure.reason() == RequestFailure.Reason.QUORUM_TIMEOUT
                && ((failure.needed() == 0 && wasEnded) || forwardMissedStart);
    }

    @Override
    public Consumer<ReadResult> onRead(RunningNode node, ReadRequest request) {
        wanTraffic.onRead(request, responderTracker.buckets().allSettings(request.key()));
        long startNanos = cluster.simulation().loop().nowNanos();
        Consumer<ReadResult> observer = result -> ackCheck.onRead(node, request, result, startNanos);
        return independence.isCoveredLocally(node, request.key(), request.readAfter())
                ? observer.andThen(observeIfLocal(node, request.key(), request.regions(), false))
                : observer;
    }

    @Override
    public Consumer<ListResult> onList(RunningNode node, ListRequest request) {
        // The home region lists the strong keys.
        return request.selection() instanceof Selection.OfBucket bucket && bucket.strong()
                ? result -> {}
                : independence.observeLocal(node, "list");
    }

    /** Checks the independence of a request unless it, or its bucket, may have required other regions. */
    private <R> Consumer<R> observeIfLocal(
            RunningNode node, Key key, @Nullable RegionQuorum requested, boolean isWrite) {
        long startNanos = cluster.simulation().loop().nowNanos();
        Consumer<R> check = independence.observeLocal(node, (isWrite ? "write of " : "read of ") + key);
        return result -> {
            if (responderTracker.buckets().settingsSince(key, startNanos).regions(requested, isWrite)
                    == RegionQuorum.LOCAL) {
                check.accept(result);
            }
        };
    }

    @Override
    public void onPeerRequest(int machine, NodeId peer, Request request, int budgetMillis) {
        if (!regionByNode.containsKey(peer)) {
            cluster.running().forEach(node -> regionByNode.put(node.id(), node.region()));
        }
        if (faultless
                && budgetMillis < Cluster.BUDGET_MILLIS / 2
                && request instanceof ForwardMessage.Forward forward) {
            wanTraffic.onForward(forward, responderTracker.buckets());
        }
        String from = cluster.shape().topology().regionOf(machine);
        String to = regionByNode.getOrDefault(peer, from);
        if (!to.equals(from) && hasJoined(cluster.machine(machine))) {
            independence.onCrossing(from, to, request);
            if (faultless) {
                wanTraffic.onCrossing(from, to, peer, request);
            }
        }
    }

    @Override
    public void onPeerOutcome(Request request, PeerOutcome outcome) {
        wanTraffic.onOutcome(request, outcome);
    }

    /** Until its region is opened, a node may have requests in flight that it began with another region's owners. */
    private static boolean hasJoined(SimNode<RunningNode> machine) {
        Ring ring = machine.isRunning() ? machine.process().ring() : null;
        return ring != null
                && ring.region().name().equals(machine.process().region())
                && ring.region().state() != RegionState.FILLING;
    }
}
