package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.SealReply;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.node.cluster.transport.TransferMessage.VerifiedCopy;
import io.gramme.ring.Epoch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Represents all of this node's shards to other members: reports the progress of their partitions and seals them on
 * request. Confined to the control loop.
 */
final class LocalShards {
    private final RebalancePorts ports;
    private final Shards sharding;
    private final List<ShardRebalancer> shards = new ArrayList<>();
    private final Epoch[] epochByShard;

    LocalShards(RebalancePorts ports) {
        this.ports = ports;
        int count = ports.loops().size();
        this.sharding = new Shards(count);
        this.epochByShard = new Epoch[count];
        Arrays.fill(epochByShard, Epoch.NONE);
        ports.transport().handle(MovesRequest.class, (movesRequest, responder) -> collectState(responder::reply));
        ports.transport()
                .handle(
                        SealRequest.class,
                        (sealRequest, responder) ->
                                seal(sealRequest.requested(), confirmed -> responder.reply(new SealReply(confirmed))));
    }

    void add(ShardRebalancer shard) {
        shards.add(shard);
    }

    /** Runs a task for every shard on that shard's event loop. */
    void forEachShard(Consumer<ShardRebalancer> task) {
        for (int i = 0; i < shards.size(); i++) {
            ShardRebalancer shard = shards.get(i);
            ports.loops().get(i).execute(() -> task.accept(shard));
        }
    }

    /** Records that a shard now uses the given ring version. */
    void onRing(int shard, Epoch epoch) {
        epochByShard[shard] = epoch;
    }

    /** Returns the oldest ring version that any local shard uses. */
    Epoch epochInUse() {
        Epoch oldest = epochByShard[0];
        for (Epoch epoch : epochByShard) {
            oldest = oldest.isAfter(epoch) ? epoch : oldest;
        }
        return oldest;
    }

    /** Collects a fresh report from every shard and combines them into this node's state. */
    void collectState(Consumer<MovesState> onState) {
        ports.freeBytes()
                .accept(freeBytes -> ScatterGather.queryLoops(
                        ports.loops(),
                        ports.control(),
                        shard -> shards.get(shard).report(),
                        reports -> onState.accept(stateOf(reports, freeBytes))));
    }

    private MovesState stateOf(List<ShardReport> reports, long freeBytes) {
        List<VerifiedCopy> verified = new ArrayList<>();
        List<SourceState> owned = new ArrayList<>();
        boolean settled = true;
        for (ShardReport report : reports) {
            verified.addAll(report.verified());
            owned.addAll(report.sourceStates());
            settled &= report.settled();
        }
        return new MovesState(epochInUse(), settled, freeBytes, verified, owned);
    }

    /**
     * Seals partitions, so that they reject writes that miss the target replica set. {@code onSealed} receives the
     * partitions that were sealed.
     */
    void seal(List<SourceState> requested, Consumer<List<Integer>> onSealed) {
        ScatterGather.<Integer, List<Integer>>queryEach(
                IntStream.range(0, shards.size()).boxed().toList(),
                (index, onShardSealed) -> {
                    ShardRebalancer shard = shards.get(index);
                    List<SourceState> shardSources = requested.stream()
                            .filter(source -> sharding.of(source.partition()) == index)
                            .toList();
                    Consumer<List<Integer>> replyOnControlLoop =
                            confirmed -> ports.control().execute(() -> onShardSealed.accept(confirmed));
                    ports.loops().get(index).execute(() -> shard.ownerships().seal(shardSources, replyOnControlLoop));
                },
                confirmed ->
                        onSealed.accept(confirmed.stream().flatMap(List::stream).toList()));
    }

    /** Counts the keys in the partitions that this node owns. */
    void countKeys(Consumer<Long> onCount) {
        ScatterGather.queryLoops(
                ports.loops(),
                ports.control(),
                shard -> shards.get(shard).countKeys(),
                counts -> onCount.accept(
                        counts.stream().mapToLong(Long::longValue).sum()));
    }

    /** Estimates the size in bytes of each partition that this node owns. */
    void estimateSizes(Consumer<Map<Integer, Long>> onSizes) {
        ScatterGather.<Integer, Map<Integer, Long>>queryEach(
                IntStream.range(0, shards.size()).boxed().toList(),
                (index, onShardSizes) -> ports.loops()
                        .get(index)
                        .execute(() -> shards.get(index)
                                .estimateSizes(sizes -> ports.control().execute(() -> onShardSizes.accept(sizes)))),
                sizes -> {
                    Map<Integer, Long> all = new TreeMap<>();
                    sizes.forEach(all::putAll);
                    onSizes.accept(all);
                });
    }
}
