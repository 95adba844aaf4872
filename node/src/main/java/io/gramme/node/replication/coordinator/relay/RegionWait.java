package io.gramme.node.replication.coordinator.relay;

import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client's wait for the quorums of other regions. It ends once, when its condition holds, can no longer hold, or the
 * time is up. The calls continue without it. Confined to the shard's event loop.
 */
final class RegionWait implements RequestTimer.Timed {
    /**
     * Ends the wait early enough for the failure, which names the regions, to reach a node that forwarded the request.
     */
    private static final long MARGIN_NANOS = 40_000_000;

    private static final int RETRY_MILLIS = 1_000;

    private final Shard shard;
    private final long deadlineNanos;
    private final Map<Integer, GatewayCall> calls = new HashMap<>();

    private Route route;
    private RegionRequirement requirement;
    private BooleanSupplier extraCondition = () -> true;
    private @Nullable Runnable onEnd;
    private boolean timedOut;

    RegionWait(Shard shard, Route route, RegionRequirement requirement, long deadlineNanos) {
        this.shard = shard;
        this.route = route;
        this.requirement = requirement;
        this.deadlineNanos = deadlineNanos - MARGIN_NANOS;
    }

    /** Continues under a newer ring. */
    void reroute(Route newRoute, RegionRequirement newRequirement) {
        route = newRoute;
        requirement = newRequirement;
    }

    /** Adds a call, whose end must be reported to {@link #decide}. */
    void add(GatewayCall call) {
        calls.put(call.regionId(), call);
    }

    /**
     * Starts waiting, after a call was added for each counted region. May end within this call.
     *
     * @param condition a condition on the responses besides their number
     */
    void await(BooleanSupplier condition, Runnable callback) {
        extraCondition = condition;
        onEnd = callback;
        decide();
        if (onEnd != null) {
            shard.timer.add(this);
        }
    }

    void decide() {
        Runnable callback = onEnd;
        if (callback == null) {
            return;
        }
        boolean cannotSucceed = requirement.count(callMatches(GatewayCall::isPending)) == 0
                || !requirement.isMetBy(callMatches(call -> call.hasReply() || call.isPending()));
        if (timedOut || cannotSucceed || (isReached() && extraCondition.getAsBoolean())) {
            onEnd = null;
            callback.run();
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (onEnd != null && nowNanos - deadlineNanos >= 0) {
            timedOut = true;
            decide();
        }
        return onEnd != null;
    }

    private IntPredicate callMatches(Predicate<GatewayCall> predicate) {
        return region -> {
            GatewayCall call = calls.get(region);
            return call != null && predicate.test(call);
        };
    }

    /** Whether enough regions have reached their quorums. */
    boolean isReached() {
        return requirement.isMetBy(callMatches(GatewayCall::hasReply));
    }

    /** Whether enough regions may have reached their quorums, although too few have reported it. */
    boolean mayBeReached() {
        return requirement.isMetBy(callMatches(GatewayCall::mayHaveSucceeded));
    }

    AchievedRegions achievedRegions() {
        Regions regions = route.ring().regions();
        List<String> reached = new ArrayList<>(List.of(regions.local().name()));
        for (Region region : regions.remoteRegions()) {
            if (callMatches(GatewayCall::hasReply).test(region.id())) {
                reached.add(region.name());
            }
        }
        return new AchievedRegions(reached, regions.size());
    }

    /**
     * Returns the failure of a request that too few regions have confirmed, and counts it. Its numbers are regions.
     *
     * @param consequence the end of the description
     */
    RequestFailure recordMiss(Operation operation, Outcome outcome, String consequence) {
        int received = 1 + requirement.count(callMatches(GatewayCall::hasReply));
        String detail = "only " + received + " of " + (requirement.needed() + 1) + " regions reached their quorum"
                + (timedOut ? " in time" : "") + " (missing: " + missingRegions() + ")" + consequence;
        return recordFailure(operation, timedOut ? Reason.QUORUM_TIMEOUT : Reason.QUORUM_FAILED, outcome, detail);
    }

    /** Returns the failure of a read whose session is ahead of all regions that responded, and counts it. */
    RequestFailure recordStaleRead() {
        String missingRegions = missingRegions();
        String detail = "no reachable replica in any region has the versions that the read must include"
                + (missingRegions.isEmpty() ? "" : " (missing: " + missingRegions + ")");
        return recordFailure(Operation.GET, Reason.STALE, Outcome.NONE, detail);
    }

    private String missingRegions() {
        return requirement.counted().stream()
                .filter(region -> !callMatches(GatewayCall::hasReply).test(region.id()))
                .map(Region::name)
                .collect(Collectors.joining(", "));
    }

    private RequestFailure recordFailure(Operation operation, Reason reason, Outcome outcome, String detail) {
        List<FailedNode> failed = new ArrayList<>();
        for (Region region : requirement.counted()) {
            GatewayCall call = calls.get(region.id());
            if (call != null && !call.hasReply()) {
                failed.addAll(call.failures());
            }
        }
        int needed = reason == Reason.STALE ? 0 : requirement.needed() + 1;
        int received = reason == Reason.STALE ? 0 : 1 + requirement.count(callMatches(GatewayCall::hasReply));
        shard.ports
                .metrics()
                .quorumMissed(operation, Failures.missReasonOf(new QuorumResult(reason, needed, received, outcome)));
        int retryMillis = reason == Reason.QUORUM_TIMEOUT ? 0 : RETRY_MILLIS;
        return new RequestFailure(
                reason, needed, received, failed, outcome, detail, null, null, retryMillis, route.epoch());
    }
}
