package io.gramme.node.replication.strong;

import io.gramme.node.base.metrics.StrongMetrics;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.replication.strong.ShardStrongKeys.Status;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Collects the state of the shards' rejoins once a second, for gossip, metrics and readiness. It is idle until strong
 * keys are enabled. Confined to the control loop.
 */
public final class RejoinMonitor {
    private static final long POLL_MILLIS = 1_000;

    private final Ports ports;
    private final IntFunction<Status> shards;
    private boolean started;
    private boolean upToDate;
    private long partitionsToRejoin;

    /** @param loops the shards' event loops, the control loop first */
    public record Ports(
            List<SerialExecutor> loops,
            Timers timers,
            ClusterViews views,
            Membership membership,
            StrongMetrics metrics) {}

    /** @param shards returns a shard's status; called on that shard's loop */
    public RejoinMonitor(Ports ports, IntFunction<Status> shards) {
        this.ports = ports;
        this.shards = shards;
        ports.views().onChange(this::onView);
    }

    /** Whether {@link #partitionsToRejoin} is known for the disk as it was confirmed. */
    public boolean isUpToDate() {
        return upToDate || !started;
    }

    /**
     * The number of partitions that this node owns but has not rejoined. It is 0 during a handover, which concerns all
     * nodes of the region at once and must not make them unready for plain keys.
     */
    public long partitionsToRejoin() {
        Ring ring = ports.views().current().ring();
        return ring != null && ring.regions().homeChange().isPending() ? 0 : partitionsToRejoin;
    }

    private void onView(ClusterView before, ClusterView after) {
        Ring ring = after.ring();
        if (!started && ring != null && ring.hasStrongKeys()) {
            started = true;
            upToDate = before.isRestoreRuledOut();
            tick();
        } else if (started && before.isRestoreRuledOut() != after.isRestoreRuledOut()) {
            upToDate = false;
            poll(() -> {});
        }
    }

    private void tick() {
        poll(() -> ports.timers().schedule(POLL_MILLIS, this::tick));
    }

    private void poll(Runnable onDone) {
        boolean confirmed = ports.views().current().isRestoreRuledOut();
        ScatterGather.queryLoops(ports.loops(), ports.loops().get(0), shards, statuses -> {
            upToDate = confirmed;
            publish(statuses);
            onDone.run();
        });
    }

    private void publish(List<Status> statuses) {
        List<Integer> rejoining = concat(statuses, Status::rejoining);
        List<Integer> waitingForOwner = concat(statuses, Status::waitingForOwner);
        List<Integer> waitingForRecovery = concat(statuses, Status::waitingForRecovery);
        ports.metrics().notVoting(rejoining.size(), waitingForOwner.size(), waitingForRecovery.size());
        // A node that was ever restored also rejoins each partition that moves to it. That is part of the move.
        partitionsToRejoin = countOwned(rejoining) + countOwned(waitingForOwner) + waitingForRecovery.size();
        ports.membership().onCondition(Condition.STRONG_REJOINING, partitionsToRejoin > 0);
        ports.membership().onCondition(Condition.STRONG_NEEDS_RECOVERY, !waitingForRecovery.isEmpty());
    }

    private long countOwned(List<Integer> partitions) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        return partitions.stream()
                .filter(p -> ring != null && ring.isOwner(p, view.selfIndex()))
                .count();
    }

    private static List<Integer> concat(List<Status> statuses, Function<Status, List<Integer>> state) {
        return statuses.stream().flatMap(status -> state.apply(status).stream()).toList();
    }
}
