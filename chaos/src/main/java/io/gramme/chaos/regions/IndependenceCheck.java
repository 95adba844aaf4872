package io.gramme.chaos.regions;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sdk.SdkClients;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.ForwardMessage;
import io.gramme.node.cluster.transport.PurgeMessage;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.RecordedRequest;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a region does not depend on the others. Until a fault occurs within it, its local requests get their
 * quorums in less than a round trip to another region, and none of its members declares another one dead. Forwards and
 * requests to replicas never leave a region.
 */
final class IndependenceCheck {
    /** Below the shortest round trip between regions. */
    private static final long MAX_LOCAL_NANOS = 75_000_000;

    private static final Set<RequestFailure.Reason> UNAVAILABLE = EnumSet.of(
            RequestFailure.Reason.QUORUM_FAILED,
            RequestFailure.Reason.QUORUM_TIMEOUT,
            RequestFailure.Reason.PRIMARIES_UNAVAILABLE);

    private final Cluster cluster;
    private final FindingsSink findings;
    private final Set<String> faultyRegions = new HashSet<>();
    /** The partitions whose members were polled, which precedes the search for an old session's versions. */
    private final Set<Integer> polledPartitions = new HashSet<>();

    IndependenceCheck(Cluster cluster, FindingsSink findings) {
        this.cluster = cluster;
        this.findings = findings;
    }

    /** Ends the checks of a region, because a fault within it may explain any delay. */
    void onFaultIn(String region) {
        faultyRegions.add(region);
    }

    /** Whether every local owner covers a context, so that a request with it needs no other region. */
    boolean isCoveredLocally(RunningNode node, Key key, @Nullable CausalContext context) {
        return context == null
                || cluster.runningIn(node.region()).stream()
                        .filter(owner -> ReplicaInspector.owns(owner, key))
                        .map(owner -> ReplicaInspector.liveRecord(owner, key))
                        .allMatch(record -> record != null && record.context().covers(context));
    }

    /** Returns the observer of a request that must be served by the node's own region. */
    <R> Consumer<R> observeLocal(RunningNode node, Object request) {
        if (!isChecked(node)) {
            return result -> {};
        }
        long startNanos = cluster.simulation().loop().nowNanos();
        Ring before = Objects.requireNonNull(node.ring());
        return result -> {
            long elapsedNanos = cluster.simulation().loop().nowNanos() - startNanos;
            if (!isChecked(node)) {
                return;
            }
            findings.count(CoverageEvent.LOCAL_REQUEST_TIMED);
            boolean failed = result instanceof RequestFailure failure
                    && isUnavailable(failure)
                    && !isCausedByRingChange(failure, before, Objects.requireNonNull(node.ring()));
            if (elapsedNanos > MAX_LOCAL_NANOS || failed) {
                findings.reportProblem("the local " + request + " on " + node.machine() + " at "
                        + startNanos / 1_000_000
                        + " ms took " + elapsedNanos / 1_000_000 + " ms without any fault in region " + node.region()
                        + (result instanceof RequestFailure ? ", and returned " + result : ""));
            }
        };
    }

    /** The write queue of a simulated store is so small that one large value fills it. */
    private static boolean isUnavailable(RequestFailure failure) {
        boolean queueFull =
                failure.failed().stream().anyMatch(node -> node.reason().equals(Refusal.Reason.OVERLOADED.text()));
        return UNAVAILABLE.contains(failure.reason()) && !queueFull;
    }

    /**
     * A request's own R or W is not lowered if its replica set shrinks while it is in flight. A coordinator that loses
     * the partition during a write's quorum read refuses the write without trying any quorum.
     */
    private static boolean isCausedByRingChange(RequestFailure failure, Ring before, Ring after) {
        return after.epoch().isAfter(before.epoch())
                && (failure.needed() == 0 || failure.needed() > after.shape().replicas());
    }

    private boolean isChecked(RunningNode node) {
        Ring ring = node.ring();
        return !faultyRegions.contains(node.region())
                && ring != null
                && ring.members().byId(node.id()).filter(Member::isActive).isPresent()
                && node.isServing();
    }

    /** Checks the failure detectors of the regions without faults. */
    void checkFailureDetectors() {
        for (RunningNode node : cluster.running()) {
            ClusterView view = node.node().views(0).current();
            Ring ring = view.ring();
            for (Member member : ring == null || !isChecked(node) ? List.<Member>of() : ring.localMembers()) {
                if (member.isActive()
                        && member.index() != view.selfIndex()
                        && view.peer(member.index()).liveness() == Liveness.DEAD) {
                    findings.reportProblem(node.machine() + " considers " + member.name()
                            + " dead without any fault in region " + node.region());
                }
            }
        }
    }

    /**
     * Checks a request that a node sends to another region. Old receipts, retried requests, expired entries
     * and old sessions need a read of all owners.
     */
    void onCrossing(String from, String to, Request request) {
        if (request instanceof PurgeMessage.LeftoversRequest poll) {
            polledPartitions.add(poll.partition());
        }
        boolean mustStayLocal = request instanceof ForwardMessage.Forward
                || (request instanceof ReplicaMessage.ReplicaWrite write
                        && !write.key().isStrong())
                || (request instanceof ReplicaMessage.ReplicaRead read
                        && !read.key().isStrong()
                        && !(read.mode() == ReplicaMessage.ReadMode.FULL && polledPartitions.contains(read.partition()))
                        && !(read.mode() == ReplicaMessage.ReadMode.FULL
                                && (DocumentClients.isTenantDocument(read.key()) || keepsRetry(from, read.key())))
                        && !DocumentClients.isDocument(read.key())
                        && !SdkClients.isCounter(read.key()));
        if (mustStayLocal) {
            findings.reportProblem(
                    "a " + request.getClass().getSimpleName() + " went from region " + from + " to " + to);
        }
    }

    private boolean keepsRetry(String region, Key key) {
        return cluster.runningIn(region).stream()
                .map(node -> ReplicaInspector.liveRecord(node, key))
                .anyMatch(record -> record != null && RecordedRequest.countWithTwin(record, Long.MAX_VALUE) > 0);
    }
}
