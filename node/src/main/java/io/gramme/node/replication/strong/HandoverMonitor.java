package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.StrongMessage.TakeoverReply;
import io.gramme.node.cluster.transport.StrongMessage.TakeoverRequest;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Ends a change of the home region once a majority of each partition's new owners votes. Until then, the former home
 * region keeps its replica sets, because the new owners may still need them. The first live member of the home region
 * polls the others once a second; the monitor is idle at all other times. Confined to the control loop.
 */
public final class HandoverMonitor {
    private static final int POLL_MILLIS = 1_000;

    private final Ports ports;
    private final IntFunction<ShardStrongKeys> shards;
    private boolean polling;

    /**
     * @param loops the shards' event loops, the control loop first
     * @param endHandover proposes the ring version that ends the handover, unless the ring has changed from the given
     *     one, and then runs the task
     */
    public record Ports(
            List<SerialExecutor> loops,
            Timers timers,
            ClusterViews views,
            Transport transport,
            BiConsumer<Ring, Runnable> endHandover) {}

    private record Report(int node, BitSet partitions) {}

    /** Registers its handler. Call before anything runs. */
    public HandoverMonitor(Ports ports, IntFunction<ShardStrongKeys> shards) {
        this.ports = ports;
        this.shards = shards;
        ports.views().onChange((before, after) -> schedule());
        ports.transport()
                .handle(
                        TakeoverRequest.class,
                        (request, responder) -> collectLocal(
                                request.since(), local -> responder.reply(new TakeoverReply(local.toByteArray()))));
    }

    private static boolean isTakingOver(@Nullable Ring ring) {
        return ring != null && ring.regions().homeChange().isPending() && ring.isHome();
    }

    private void schedule() {
        if (!polling && isTakingOver(ports.views().current().ring())) {
            polling = true;
            ports.timers().schedule(POLL_MILLIS, this::poll);
        }
    }

    private void poll() {
        ClusterView view = ports.views().current();
        Ring ring = Invariants.checkNotNull(view.ring(), "a ring is never forgotten");
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        List<Member> live = ring.localMembers().stream()
                .filter(member -> liveness.isUp(member.index()))
                .toList();
        if (!isTakingOver(ring) || live.isEmpty() || live.get(0).index() != view.selfIndex()) {
            onPolled();
            return;
        }
        Epoch handoverEpoch = Epoch.unpack(ring.regions().homeChange().since());
        ScatterGather.<Member, Report>queryEach(
                live, (member, onResult) -> requestReport(member, handoverEpoch, onResult), reports -> {
                    if (isTakenOver(ring, reports)) {
                        ports.endHandover().accept(ring, this::onPolled);
                    } else {
                        onPolled();
                    }
                });
    }

    private void onPolled() {
        polling = false;
        schedule();
    }

    private void requestReport(Member member, Epoch handoverEpoch, Consumer<Report> onResult) {
        if (member.id().equals(ports.views().current().self())) {
            collectLocal(handoverEpoch, local -> onResult.accept(new Report(member.index(), local)));
            return;
        }
        ports.transport().request(member.id(), new TakeoverRequest(handoverEpoch), POLL_MILLIS, outcome -> {
            byte[] partitions = outcome instanceof TakeoverReply reply ? reply.partitions() : new byte[0];
            onResult.accept(new Report(member.index(), BitSet.valueOf(partitions)));
        });
    }

    private void collectLocal(Epoch handoverEpoch, Consumer<BitSet> onResult) {
        ScatterGather.queryLoops(
                ports.loops(),
                ports.loops().get(0),
                shard -> shards.apply(shard).takenOverPartitions(handoverEpoch),
                shardPartitions -> {
                    BitSet merged = new BitSet();
                    shardPartitions.forEach(merged::or);
                    onResult.accept(merged);
                });
    }

    private static boolean isTakenOver(Ring ring, List<Report> reports) {
        return IntStream.range(0, ring.shape().partitions().count())
                .allMatch(p -> reports.stream()
                                .filter(report -> report.partitions.get(p) && ring.isOwner(p, report.node))
                                .count()
                        > ring.current(p).size() / 2);
    }
}
