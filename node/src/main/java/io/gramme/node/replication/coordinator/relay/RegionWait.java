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
    /** Ends the wait early enough for the failure, which names the regions, to reach a node that forwarded the request. */
    private static final long MARGIN_NANOS = 40_000_000;

    private static final int RETRY_MILLIS = 1_000;

    private final Shard shard;
    private final long deadlineNanos;
    private final Map<Integer, GatewayCall> calls = new HashMap<>();

    private Route route;
    private RegionGoal goal;
    private BooleanSupplier sufficient = () -> true;
    private @Nullable Runnable onEnd;
    private boolean late;

    RegionWait(Shard shard, Route route, RegionGoal goal, long deadlineNanos) {
        this.shard = shard;
        this.route = route;
        this.goal = goal;
        this.deadlineNanos = deadlineNanos - MARGIN_NANOS;
    }

    /** Continues under a newer ring. */
    void reroute(Route next, RegionGoal nextGoal) {
        route = next;
        goal = nextGoal;
    }

    /** Adds a call, whose end must be reported to {@link #decide}. */
    void add(GatewayCall call) {
        calls.put(call.region(), call);
    }

    /**
     * Starts waiting, after a call was added for each counted region. May end within this call.
     *
     * @param alsoNeeded a condition on the responses besides their number
     */
    void await(BooleanSupplier alsoNeeded, Runnable then) {
        sufficient = alsoNeeded;
        onEnd = then;
        decide();
        if (onEnd != null) {
            shard.timer.add(this);
        }
    }

    void decide() {
        Runnable then = onEnd;
        if (then == null) {
            return;
        }
        boolean cannotSucceed = goal.count(is(GatewayCall::isPending)) == 0
                || !goal.isMetBy(is(call -> call.hasReply() || call.isPending()));
        if (late || cannotSucceed || (isReached() && sufficient.getAsBoolean())) {
            onEnd = null;
            then.run();
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (onEnd != null && nowNanos - deadlineNanos >= 0) {
            late = true;
            decide();
        }
        return onEnd != null;
    }

    private IntPredicate is(Predicate<GatewayCall> test) {
        return region -> {
            GatewayCall call = calls.get(region);
            return call != null && test.test(call);
        };
    }

    /** Whether enough regions have reached their quorums. */
    boolean isReached() {
        return goal.isMetBy(is(GatewayCall::hasReply));
    }

    /** Whether enough regions may have reached their quorums, although too few have reported it. */
    boolean mayBeReached() {
        return goal.isMetBy(is(GatewayCall::mayHaveSucceeded));
    }

    AchievedRegions achieved() {
        Regions regions = route.ring().regions();
        List<String> reached = new ArrayList<>(List.of(regions.local().name()));
        for (Region region : regions.others()) {
            if (is(GatewayCall::hasReply).test(region.id())) {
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
    RequestFailure missed(Operation operation, Outcome outcome, String consequence) {
        int received = 1 + goal.count(is(GatewayCall::hasReply));
        String detail = "only " + received + " of " + (goal.needed() + 1) + " regions reached their quorum"
                + (late ? " in time" : "") + " (missing: " + missing() + ")" + consequence;
        return failure(operation, late ? Reason.QUORUM_TIMEOUT : Reason.QUORUM_FAILED, outcome, detail);
    }

    /** Returns the failure of a read whose session is ahead of all regions that responded, and counts it. */
    RequestFailure stale() {
        String missing = missing();
        String detail = "no reachable replica in any region has the versions that the read must include"
                + (missing.isEmpty() ? "" : " (missing: " + missing + ")");
        return failure(Operation.GET, Reason.STALE, Outcome.NONE, detail);
    }

    private String missing() {
        return goal.counted().stream()
                .filter(region -> !is(GatewayCall::hasReply).test(region.id()))
                .map(Region::name)
                .collect(Collectors.joining(", "));
    }

    private RequestFailure failure(Operation operation, Reason reason, Outcome outcome, String detail) {
        List<FailedNode> failed = new ArrayList<>();
        for (Region region : goal.counted()) {
            GatewayCall call = calls.get(region.id());
            if (call != null && !call.hasReply()) {
                failed.addAll(call.failures());
            }
        }
        int needed = reason == Reason.STALE ? 0 : goal.needed() + 1;
        int received = reason == Reason.STALE ? 0 : 1 + goal.count(is(GatewayCall::hasReply));
        shard.ports
                .metrics()
                .quorumMissed(operation, Failures.missOf(new QuorumResult(reason, needed, received, outcome)));
        int retry = reason == Reason.QUORUM_TIMEOUT ? 0 : RETRY_MILLIS;
        return new RequestFailure(reason, needed, received, failed, outcome, detail, null, null, retry, route.epoch());
    }
}
