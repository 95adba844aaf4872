package io.gramme.node.replication.find;

import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.FairSlots;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.runtime.Pace;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.service.Admission;
import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One shard's entry point for finds. Any node can coordinate them. Calls and callbacks run on the shard's event loop,
 * and each callback runs exactly once.
 */
public final class Finds {
    /** Each find holds a page of values, and as much again in its reads in flight, so further ones wait. */
    static final int MAX_RUNNING = 16;

    static final int MAX_WAITING = 256;

    private final Shard shard;
    private final TermScanner scanner;
    private final Coordinator coordinator;

    private final FairSlots admitted = new FairSlots(MAX_RUNNING + MAX_WAITING);
    private final FairSlots running = new FairSlots(MAX_RUNNING);
    private final Map<FindOperation, Claim> waiting = new LinkedHashMap<>();
    private boolean starting;

    private record Claim(BucketShare share, String caller) {}

    /**
     * Starts serving peers. Call before anything runs.
     *
     * @param loops the event loops of all shards
     * @param shards their coordinators, in the same order
     * @param coordinator the coordinator for any key on this shard's loop
     */
    public Finds(int shardIndex, List<SerialExecutor> loops, List<ShardCoordinator> shards, Coordinator coordinator) {
        this.shard = shards.get(shardIndex).shard();
        this.scanner = new TermScanner(shardIndex, loops, shards);
        this.coordinator = coordinator;
        scanner.listen();
    }

    /** Finds one page. */
    public void find(FindRequest request, Consumer<FindResult> onResult) {
        long startNanos = shard.nowNanos();
        Consumer<FindResult> onEnd = result -> {
            shard.ports.metrics().finished(Operation.FIND, Admission.kindOf(result), shard.nowNanos() - startNanos);
            onResult.accept(result);
        };
        BucketShare share = shard.ports.buckets().share(request.match().index().bucket());
        RequestFailure refusal = refusal(request);
        if (refusal != null || !admitted.tryAcquire(share, request.caller())) {
            onEnd.accept(refusal != null ? refusal : BucketRefusals.noSlot(admitted, "finds", shard.ports.gate()));
            return;
        }
        FindOperation operation = new FindOperation(shard, scanner, coordinator, request, result -> {
            admitted.release(share, request.caller());
            if (!waiting.keySet().removeIf(FindOperation::isFinished)) {
                running.release(share, request.caller());
            }
            onEnd.accept(result);
            startWaiting();
        });
        waiting.put(operation, new Claim(share, request.caller()));
        shard.timer.add(operation);
        startWaiting();
    }

    /** Safe to call reentrantly. */
    private void startWaiting() {
        if (!starting) {
            starting = true;
            for (FindOperation next = takeNext(); next != null; next = takeNext()) {
                next.startRound();
            }
            starting = false;
        }
    }

    /** The number of shares that buckets hold of the slots for finds. */
    public int heldShares() {
        return admitted.holders() + running.holders();
    }

    /** Gives a slot to the oldest find whose bucket and caller have not used up their shares. */
    private @Nullable FindOperation takeNext() {
        for (Map.Entry<FindOperation, Claim> entry : waiting.entrySet()) {
            if (running.tryAcquire(entry.getValue().share, entry.getValue().caller)) {
                FindOperation next = entry.getKey();
                waiting.remove(next);
                return next;
            }
        }
        return null;
    }

    private @Nullable RequestFailure refusal(FindRequest request) {
        ClusterView view = shard.ports.views().current();
        Ring ring = view.ring();
        if (ring == null) {
            return Admission.startingFailure();
        } else if (!ring.level().allows(FeatureLevel.INDEXES)) {
            return retryable(Reason.STALE, "this node has not seen feature level 5 yet; retry", shard);
        } else if (request.r() != null && request.r() > ring.shape().replicas()) {
            String detail = "r=" + request.r() + ", allowed 1.." + ring.shape().replicas();
            return RequestFailure.of(Reason.INVALID_PARAMETER, Outcome.NONE, detail);
        } else if (shard.ports.gate().isDraining()) {
            return retryable(Reason.DRAINING, "this node is drained or stopping", shard);
        }
        RequestFailure closed = BucketRefusals.unlessOpen(
                shard.ports.buckets().policy(request.match().index().bucket()));
        return closed != null ? closed : ServingCheck.refusal(view, ring);
    }

    static RequestFailure overloaded(Shard shard) {
        return retryable(Reason.OVERLOADED, "too many finds are in flight on this node", shard);
    }

    private static RequestFailure retryable(Reason reason, String detail, Shard shard) {
        int retryMillis = shard.ports.gate().retryAfterMillis();
        return new RequestFailure(reason, 0, 0, List.of(), Outcome.NONE, detail, null, null, retryMillis, Epoch.NONE);
    }

    /**
     * Asks every owner in this region whether its part of an index is ready.
     *
     * @param onStatus receives {@code null} if this node does not know a ring at feature level 5 yet
     */
    public void status(IndexSpec index, int budgetMillis, Consumer<@Nullable IndexStatus> onStatus) {
        Ring ring = shard.ports.views().current().ring();
        if (ring == null || !ring.level().allows(FeatureLevel.INDEXES)) {
            onStatus.accept(null);
        } else {
            new StatusPoll(shard, scanner, ring, index, budgetMillis).start(onStatus);
        }
    }

    /** The progress of this shard's own build, which stands for that of all others. */
    public Pace.@Nullable Estimate buildProgress(IndexSpec index) {
        ShardStore store = shard.store();
        return store == null ? null : store.records().storage().terms().buildProgress(index.id());
    }

    /** Explains why this shard's own build waits for an operator, or returns {@code null} if it does not. */
    public @Nullable String buildObstacle(IndexSpec index) {
        ShardStore store = shard.store();
        return store == null ? null : store.records().storage().terms().buildObstacle(index);
    }
}
