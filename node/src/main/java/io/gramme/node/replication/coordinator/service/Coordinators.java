package io.gramme.node.replication.coordinator.service;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.WatchMessage.QueuePlace;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.KeyWait;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ResultValues;
import io.gramme.node.replication.coordinator.list.OtherShards;
import io.gramme.node.replication.coordinator.list.ScanPage;
import io.gramme.node.replication.coordinator.range.RangeQuery;
import io.gramme.node.replication.coordinator.range.RangeResult;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes one shard's requests to the coordinator of the shard that owns the key. The request runs on that shard's event
 * loop, and the result returns to the caller's loop.
 */
public final class Coordinators implements Coordinator {
    private final int homeShard;
    private final ClusterViews views;
    private final List<SerialExecutor> loops;
    private final List<ShardCoordinator> shards;
    private final Shards shardMapping;

    /**
     * @param homeShard the shard on whose event loop this instance is called
     * @param views that shard's cluster views
     * @param loops the event loops of all shards
     * @param shards their coordinators, in the same order
     */
    public Coordinators(int homeShard, ClusterViews views, List<SerialExecutor> loops, List<ShardCoordinator> shards) {
        this.homeShard = homeShard;
        this.views = views;
        this.loops = List.copyOf(loops);
        this.shards = List.copyOf(shards);
        this.shardMapping = new Shards(shards.size());
    }

    /** Until a ring is known, the home shard is used, because every shard would return the same result. */
    private int shardOf(Key key) {
        Ring ring = views.current().ring();
        return ring == null ? homeShard : shardMapping.of(ring.partition(key));
    }

    @Override
    public <R> void execute(KeyRequest<R> request, Consumer<R> onResult) {
        int shard = shardOf(request.key());
        ShardCoordinator owner = shards.get(shard);
        if (shard == homeShard) {
            owner.execute(request, onResult);
        } else {
            loops.get(shard)
                    .execute(() -> owner.execute(request, result -> handOver(owner, request, result, onResult)));
        }
    }

    /** Counts a result's values while they wait for the home loop, so that a busy loop stops further reads. */
    private <R> void handOver(ShardCoordinator owner, KeyRequest<R> request, R result, Consumer<R> onResult) {
        long bytes = ResultValues.bytesOf(result);
        if (bytes <= MemoryBudget.TINY_BYTES) {
            loops.get(homeShard).execute(() -> onResult.accept(result));
            return;
        }
        MemoryHold memory =
                owner.shard().holdResults(request.requestId(), request.key().bucket());
        memory.add(bytes);
        loops.get(homeShard).execute(() -> {
            memory.release();
            onResult.accept(result);
        });
    }

    @Override
    public @Nullable KeyWait openWait(Key key, Runnable onWake) {
        Ring ring = views.current().ring();
        if (ring == null || !ring.level().allows(FeatureLevel.WAKE_UPS)) {
            return null;
        }
        int shard = shardOf(key);
        Runnable wakeOnHomeLoop = () -> loops.get(homeShard).execute(onWake);
        return new ShardWait(shard, shards.get(shard).watches().newWait(key, wakeOnHomeLoop));
    }

    /** Takes the calls of a wait to the key's shard, in order with the caller's reads. */
    private final class ShardWait implements KeyWait {
        private final int shard;
        private final KeyWait wait;

        ShardWait(int shard, KeyWait wait) {
            this.shard = shard;
            this.wait = wait;
        }

        @Override
        public void subscribe() {
            onShard(shard, (coordinator, target, _) -> target.subscribe(), wait, _ -> {});
        }

        @Override
        public void joinQueue(long ticket, Consumer<QueuePlace> onPlace) {
            onShard(shard, (coordinator, target, onDone) -> target.joinQueue(ticket, onDone), wait, onPlace);
        }

        @Override
        public void close(boolean hasTurn) {
            onShard(shard, (coordinator, target, _) -> target.close(hasTurn), wait, _ -> {});
        }
    }

    @Override
    public void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
        onShard(
                shardOf(key),
                (shard, explainedKey, onDone) -> shard.explain(explainedKey, budgetMillis, onDone),
                key,
                onExplained);
    }

    @Override
    public void list(ListRequest request, Consumer<ListResult> onResult) {
        ShardCoordinator home = shards.get(homeShard);
        MemoryHold memory = home.shard()
                .holdResults(request.requestId(), request.selection().bucket());
        home.list(request.withMemory(memory), new OtherShardAccess(), result -> {
            onResult.accept(result);
            memory.release();
        });
    }

    private final class OtherShardAccess implements OtherShards {
        @Override
        public Coordinator coordinator() {
            return Coordinators.this;
        }

        @Override
        public void readRange(RangeQuery query, Consumer<RangeResult> onResult) {
            onShard(shardMapping.of(query.partition()), ShardCoordinator::readRange, query, onResult);
        }

        @Override
        public void scan(Scan scan, Consumer<@Nullable ScanPage> onPage) {
            onShard(shardMapping.of(scan.partition()), ShardCoordinator::scan, scan, onPage);
        }
    }

    /** A call to a shard's coordinator. It takes the request as an argument, so that it need not capture it. */
    private interface Call<Q, R extends @Nullable Object> {
        void run(ShardCoordinator shard, Q request, Consumer<R> onResult);
    }

    /** Runs a call on a shard's event loop, and its callback on the home loop. */
    private <Q, R extends @Nullable Object> void onShard(int shard, Call<Q, R> call, Q request, Consumer<R> onResult) {
        if (shard == homeShard) {
            call.run(shards.get(homeShard), request, onResult);
        } else {
            Consumer<R> onHomeLoop = result -> loops.get(homeShard).execute(() -> onResult.accept(result));
            loops.get(shard).execute(() -> call.run(shards.get(shard), request, onHomeLoop));
        }
    }
}
