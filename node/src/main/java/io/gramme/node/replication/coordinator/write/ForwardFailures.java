package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import java.util.ArrayList;
import java.util.List;

/** Collects why the candidates of a forwarded write failed, to report it if none succeeds. */
final class ForwardFailures {
    private final Shard shard;
    private final Route route;
    private final WriteRequest request;
    private final List<FailedNode> failed = new ArrayList<>();
    private boolean diskFull;

    ForwardFailures(Shard shard, Route route, WriteRequest request) {
        this.shard = shard;
        this.route = route;
        this.request = request;
    }

    void add(int node, String reason) {
        failed.add(new FailedNode(route.view().name(node), reason));
    }

    void onRefusal(RequestFailure refusal) {
        diskFull |= refusal.reason() == Reason.DISK_FULL;
    }

    void addLocalRefusal(RequestFailure refusal) {
        onRefusal(refusal);
        add(route.preferences().self(), refusal.detail());
    }

    RequestFailure summary(boolean outcomeUnknown, boolean timedOut) {
        if (!outcomeUnknown && !timedOut && route.preferences().self() >= 0 && !shard.mayIssueTimestamps()) {
            add(route.preferences().self(), "its clock is far ahead");
            return Failures.clockAhead(failed, route);
        }
        if (!outcomeUnknown && diskFull) {
            return Failures.diskFull(failed, route, request.mutation() instanceof Mutation.Delete);
        }
        Reason reason = outcomeUnknown || timedOut ? Reason.QUORUM_TIMEOUT : Reason.NOT_ENOUGH_REPLICAS;
        QuorumResult result = new QuorumResult(reason, 1, 0, outcomeUnknown ? Outcome.UNKNOWN : Outcome.NONE);
        return Failures.of(result, failed, route);
    }
}
