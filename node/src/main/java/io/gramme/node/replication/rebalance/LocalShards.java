package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Gather;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.TransferMessage.Checked;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.Owned;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.Sealed;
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
    private final Shards division;
    private final List<ShardRebalancer> shards = new ArrayList<>();
    private final Epoch[] inUse;

    LocalShards(RebalancePorts ports) {
        this.ports = ports;
        int count = ports.loops().size();
        this.division = new Shards(count);
        this.inUse = new Epoch[count];
        Arrays.fill(inUse, Epoch.NONE);
        ports.transport().handle(MovesRequest.class, (movesRequest, responder) -> state(responder::reply));
        ports.transport()
                .handle(
                        SealRequest.class,
                        (sealRequest, responder) ->
                                seal(sealRequest.requested(), confirmed -> responder.reply(new Sealed(confirmed))));
    }

    void add(ShardRebalancer shard) {
        shards.add(shard);
    }

    /** Runs a task for every shard on that shard's event loop. */
    void each(Consumer<ShardRebalancer> task) {
        for (int i = 0; i < shards.size(); i++) {
            ShardRebalancer shard = shards.get(i);
            ports.loops().get(i).execute(() -> task.accept(shard));
        }
    }

    /** Records that a shard now uses the given ring version. */
    void onRing(int shard, Epoch epoch) {
        inUse[shard] = epoch;
    }

    /** Returns the oldest ring version that any local shard uses. */
    Epoch epochInUse() {
        Epoch oldest = inUse[0];
        for (Epoch each : inUse) {
            oldest = oldest.isAfter(each) ? each : oldest;
        }
        return oldest;
    }

    /** Collects a fresh report from every shard and combines them into this node's state. */
    void state(Consumer<MovesState> onState) {
        Gather.onLoops(
                ports.loops(),
                ports.control(),
                shard -> shards.get(shard).report(),
                reports -> onState.accept(stateOf(reports)));
    }

    private MovesState stateOf(List<ShardReport> reports) {
        List<Checked> checked = new ArrayList<>();
        List<Owned> owned = new ArrayList<>();
        boolean settled = true;
        for (ShardReport report : reports) {
            checked.addAll(report.checked());
            owned.addAll(report.owned());
            settled &= report.settled();
        }
        return new MovesState(epochInUse(), settled, ports.freeBytes().getAsLong(), checked, owned);
    }

    /**
     * Seals partitions, so that they reject writes that miss the target replica set. {@code onSealed} receives the
     * partitions that were sealed.
     */
    void seal(List<Owned> requested, Consumer<List<Integer>> onSealed) {
        Gather.<Integer, List<Integer>>each(
                IntStream.range(0, shards.size()).boxed().toList(),
                (number, answer) -> {
                    ShardRebalancer shard = shards.get(number);
                    List<Owned> own = requested.stream()
                            .filter(each -> division.of(each.partition()) == number)
                            .toList();
                    Consumer<List<Integer>> home = confirmed -> ports.control().execute(() -> answer.accept(confirmed));
                    ports.loops().get(number).execute(() -> shard.roles().seal(own, home));
                },
                confirmed ->
                        onSealed.accept(confirmed.stream().flatMap(List::stream).toList()));
    }

    /** Estimates the size in bytes of each partition that this node owns. */
    void sizes(Consumer<Map<Integer, Long>> onSizes) {
        Gather.onLoops(
                ports.loops(), ports.control(), shard -> shards.get(shard).sizes(), sizes -> {
                    Map<Integer, Long> all = new TreeMap<>();
                    sizes.forEach(all::putAll);
                    onSizes.accept(all);
                });
    }
}
