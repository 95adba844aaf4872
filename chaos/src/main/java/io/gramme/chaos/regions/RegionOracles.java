package io.gramme.chaos.regions;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RequestTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Reaches;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.ForwardMessage;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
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

    private final Cluster cluster;
    private final Reaches reaches;

    private final Independence independence;
    private final Acknowledgements acknowledgements;
    private final HonestLag lag;
    private final Crossings crossings;
    private final Map<NodeId, String> regions = new HashMap<>();
    private boolean faultless;
    private int losses;

    /**
     * The conditions of a run that determine which guarantees apply.
     *
     * @param faultless whether there are no faults and no ring changes at all
     * @param durable whether writes must be durable before they are acknowledged
     * @param damaged whether a machine's disk has suffered bit rot so far
     */
    public record Conditions(boolean faultless, boolean durable, IntPredicate damaged) {}

    public RegionOracles(Cluster cluster, Reaches reaches, Conditions conditions, Findings findings) {
        this.cluster = cluster;
        this.reaches = reaches;

        this.faultless = conditions.faultless;
        this.independence = new Independence(cluster, findings);
        this.acknowledgements = new Acknowledgements(cluster, reaches, conditions.durable, findings);
        this.lag = new HonestLag(cluster, conditions, findings);
        this.crossings = new Crossings(cluster.simulation().loop()::nowNanos, findings);
    }

    /** Starts the checks, which last until the end of the run. */
    public void start() {
        cluster.tapRequests(this);
        poll();
    }

    private void poll() {
        independence.checkDetectors();
        lag.checkReports();
        cluster.simulation().loop().schedule(POLL_NANOS, "oracle", this::poll);
    }

    /** Call before a machine of the region is stopped, slowed or disconnected from its neighbours. */
    public void onFaultIn(String region) {
        independence.onFaultIn(region);
        faultless = false;
    }

    /** Call when a region has lost what its disks received in a period. */
    public void onLoss(String region, long fromNanos, long untilNanos) {
        reaches.onLoss(region, fromNanos, untilNanos);
        lag.onDataLost();
        losses++;
    }

    /** Takes a survivor's report of the time from which the writes of the lost region may be missing. */
    public void onLossReported(RunningNode survivor, Region lost) {
        if (!lag.mayMisjudgeItsDowntime(lost.name(), 0)) {
            survivor.node()
                    .regions()
                    .missingSinceMillis(lost.id())
                    .ifPresent(millis -> reaches.onReportedSafe(lag.trueNanos(survivor, millis)));
        }
    }

    @Override
    public Consumer<WriteResult> onWrite(RunningNode node, WriteRequest request) {
        crossings.onWrite(request);
        int lossesBefore = losses;
        Consumer<WriteResult> observer = acknowledgements.onWrite(node, request).andThen(result -> {
            // A region may lose its disks while its acknowledgement is in flight.
            if (result instanceof WriteResult.Written written && losses == lossesBefore) {
                lag.onAcknowledged(node, request.key(), written);
            }
        });
        return independence.isCoveredLocally(node, request.key(), request.context())
                ? observer.andThen(
                        ifLocal(node, request.key(), request.options().regions(), true))
                : observer;
    }

    @Override
    public Consumer<ReadResult> onRead(RunningNode node, ReadRequest request) {
        crossings.onRead(request, reaches.buckets().ever(request.key()));
        long startNanos = cluster.simulation().loop().nowNanos();
        Consumer<ReadResult> observer = result -> acknowledgements.onRead(node, request, result, startNanos);
        return independence.isCoveredLocally(node, request.key(), request.readAfter())
                ? observer.andThen(ifLocal(node, request.key(), request.regions(), false))
                : observer;
    }

    @Override
    public Consumer<ListResult> onList(RunningNode node, ListRequest request) {
        // The home region lists the strong keys.
        return request.selection() instanceof Selection.OfBucket bucket && bucket.strong()
                ? result -> {}
                : independence.onLocal(node, "list");
    }

    /** Checks the independence of a request unless it, or its bucket, may have required other regions. */
    private <R> Consumer<R> ifLocal(RunningNode node, Key key, @Nullable RegionQuorum requested, boolean writes) {
        long startNanos = cluster.simulation().loop().nowNanos();
        Consumer<R> check = independence.onLocal(node, (writes ? "write of " : "read of ") + key);
        return result -> {
            if (reaches.buckets().since(key, startNanos).regions(requested, writes) == RegionQuorum.LOCAL) {
                check.accept(result);
            }
        };
    }

    @Override
    public void onPeerRequest(int machine, NodeId peer, Request request, int budgetMillis) {
        if (!regions.containsKey(peer)) {
            cluster.running().forEach(node -> regions.put(node.id(), node.region()));
        }
        if (faultless
                && budgetMillis < Cluster.BUDGET_MILLIS / 2
                && request instanceof ForwardMessage.Forward forward) {
            crossings.onForward(forward, reaches.buckets());
        }
        String from = cluster.shape().geography().regionOf(machine);
        String to = regions.getOrDefault(peer, from);
        if (!to.equals(from) && hasJoined(cluster.machine(machine))) {
            independence.onCrossing(from, to, request);
            if (faultless) {
                crossings.onCrossing(from, to, request);
            }
        }
    }

    @Override
    public void onPeerReply(Request request, Reply reply) {
        crossings.onReply(request, reply);
    }

    /** Until its region is opened, a node may have requests in flight that it began with another region's owners. */
    private static boolean hasJoined(SimNode<RunningNode> machine) {
        Ring ring = machine.isRunning() ? machine.process().ring() : null;
        return ring != null
                && ring.region().name().equals(machine.process().region())
                && ring.region().state() != RegionState.FILLING;
    }
}
