package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.metrics.CoordinatorMetrics.MissReason;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.QuorumTracker;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.store.causality.CausalContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds the failures that are returned to clients. */
public final class Failures {
    /** The suggested retry delay when too few owners are reachable. */
    private static final int RETRY_MILLIS = 1_000;

    private Failures() {}

    /** A missed quorum, with the failure of each contacted node. */
    public static RequestFailure quorumMissed(
            QuorumResult result, List<? extends QuorumTracker.Replica> contacted, Route route) {
        List<FailedNode> failed = new ArrayList<>();
        for (QuorumTracker.Replica replica : contacted) {
            String reason = replica.isPending() ? "no response yet" : replica.failure();
            if (!reason.isEmpty()) {
                failed.add(new FailedNode(route.view().name(replica.node()), reason));
            }
        }
        return of(result, failed, route);
    }

    /** A missed quorum. Currently unreachable owners are added to the failed nodes. */
    public static RequestFailure of(QuorumResult result, List<FailedNode> failed, Route route) {
        Reason reason = result.failure() == null ? Reason.QUORUM_FAILED : result.failure();
        String detail = switch (reason) {
            case NOT_ENOUGH_REPLICAS ->
                "only " + result.received() + " of " + result.needed() + " replicas can be reached";
            case PRIMARIES_UNAVAILABLE -> "only " + result.received() + " of " + result.needed() + " owners responded";
            case QUORUM_TIMEOUT ->
                "only " + result.received() + " of " + result.needed() + " replicas responded in time";
            case STALE -> "no reachable replica has the versions that the read must include";
            default -> "only " + result.received() + " of " + result.needed() + " replicas responded";
        };
        return of(result, detail, failed, route);
    }

    /** This node's clock is too far ahead to coordinate the write, and no other coordinator is reachable. */
    public static RequestFailure clockAhead(List<FailedNode> failed, Route route) {
        String detail = "this node's clock is far ahead of its peers' clocks, and no other coordinator can be reached";
        return of(new QuorumResult(Reason.NOT_ENOUGH_REPLICAS, 1, 0, Outcome.NONE), detail, failed, route);
    }

    /** No eligible coordinator has disk space for the write; nothing was applied. */
    public static RequestFailure diskFull(List<FailedNode> failed, Route route, boolean isDelete) {
        String nodeReasons = withUnreachable(failed, route).stream()
                .map(node -> node.node() + ": " + node.reason())
                .collect(Collectors.joining("; "));
        String detail = "no node that can coordinate this write has enough disk space (" + nodeReasons + "); "
                + (isDelete ? "reads still work" : "reads still work, and deletes may");
        return of(new QuorumResult(Reason.DISK_FULL, 0, 0, Outcome.NONE), detail, failed, route);
    }

    private static RequestFailure of(QuorumResult result, String detail, List<FailedNode> failed, Route route) {
        Reason reason = result.failure() == null ? Reason.QUORUM_FAILED : result.failure();
        int retryMillis = reason == Reason.QUORUM_TIMEOUT ? 0 : RETRY_MILLIS;
        List<FailedNode> allFailed = withUnreachable(failed, route);
        return new RequestFailure(
                reason,
                result.needed(),
                result.received(),
                allFailed,
                result.outcome(),
                detail,
                null,
                null,
                retryMillis,
                route.epoch());
    }

    /** Lists each node once with its last failure, unreachable owners first. */
    private static List<FailedNode> withUnreachable(List<FailedNode> failed, Route route) {
        Map<String, FailedNode> byName = new LinkedHashMap<>();
        for (int owner : route.preferences().owners()) {
            if (!route.preferences().isUsable(owner)) {
                String name = route.view().name(owner);
                byName.put(name, new FailedNode(name, "unreachable"));
            }
        }
        failed.forEach(node -> byName.put(node.node(), node));
        return List.copyOf(byName.values());
    }

    /** Returns the metric label for a missed quorum. */
    public static MissReason missReasonOf(QuorumResult result) {
        Reason reason = result.failure();
        if (reason == null) {
            return MissReason.QUORUM_FAILED;
        }
        return switch (reason) {
            case NOT_ENOUGH_REPLICAS -> MissReason.NOT_ENOUGH_REPLICAS;
            case PRIMARIES_UNAVAILABLE -> MissReason.PRIMARIES_UNAVAILABLE;
            case QUORUM_TIMEOUT -> MissReason.TIMEOUT;
            case STALE -> MissReason.STALE;
            default -> MissReason.QUORUM_FAILED;
        };
    }

    /** A rejection because of the key's current versions, with the context and ETag that a retry needs. */
    public static RequestFailure conflict(
            Reason reason, String detail, CausalContext context, @Nullable String etag, Route route) {
        return new RequestFailure(reason, 0, 0, List.of(), Outcome.NONE, detail, context, etag, 0, route.epoch());
    }

    /** An exception has interrupted the request. */
    public static RequestFailure internal(Outcome outcome) {
        String detail = "an internal error interrupted the request; gramme cluster status names the key and the node";
        return RequestFailure.of(Reason.QUORUM_FAILED, outcome, detail);
    }

    /** A rejection before anything was sent or applied. */
    public static RequestFailure refused(Reason reason, String detail, int retryAfterMillis, Route route) {
        return new RequestFailure(
                reason, 0, 0, List.of(), Outcome.NONE, detail, null, null, retryAfterMillis, route.epoch());
    }
}
