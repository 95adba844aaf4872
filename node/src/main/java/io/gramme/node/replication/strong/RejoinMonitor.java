package io.gramme.node.replication.strong;

import io.gramme.node.base.metrics.StrongMetrics;
import io.gramme.node.base.runtime.Gather;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.replication.strong.ShardStrong.Status;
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
    private boolean current;
    private long ownedPartitions;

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

    /** Whether {@link #ownedPartitions} is known for the disk as it was confirmed. */
    public boolean isCurrent() {
        return current || !started;
    }

    /**
     * The number of partitions that this node owns but has not rejoined. It is 0 during a handover, which concerns all
     * nodes of the region at once and must not make them unready for plain keys.
     */
    public long ownedPartitions() {
        Ring ring = ports.views().current().ring();
        return ring != null && ring.regions().homeChange().isPending() ? 0 : ownedPartitions;
    }

    private void onView(ClusterView before, ClusterView after) {
        Ring ring = after.ring();
        if (!started && ring != null && ring.hasStrongKeys()) {
            started = true;
            current = before.isDiskConfirmed();
            tick();
        } else if (started && before.isDiskConfirmed() != after.isDiskConfirmed()) {
            current = false;
            poll(() -> {});
        }
    }

    private void tick() {
        poll(() -> ports.timers().schedule(POLL_MILLIS, this::tick));
    }

    private void poll(Runnable then) {
        boolean confirmed = ports.views().current().isDiskConfirmed();
        Gather.onLoops(ports.loops(), ports.loops().get(0), shards, all -> {
            current = confirmed;
            publish(all);
            then.run();
        });
    }

    private void publish(List<Status> all) {
        List<Integer> rejoining = join(all, Status::rejoining);
        List<Integer> waitingForOwner = join(all, Status::waitingForOwner);
        List<Integer> waitingForRecovery = join(all, Status::waitingForRecovery);
        ports.metrics().notVoting(rejoining.size(), waitingForOwner.size(), waitingForRecovery.size());
        // A node that was ever restored also rejoins each partition that moves to it. That is part of the move.
        ownedPartitions = owned(rejoining) + owned(waitingForOwner) + waitingForRecovery.size();
        ports.membership().onCondition(Condition.STRONG_REJOINING, ownedPartitions > 0);
        ports.membership().onCondition(Condition.STRONG_NEEDS_RECOVERY, !waitingForRecovery.isEmpty());
    }

    private long owned(List<Integer> partitions) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        return partitions.stream()
                .filter(p -> ring != null && ring.isOwner(p, view.selfIndex()))
                .count();
    }

    private static List<Integer> join(List<Status> all, Function<Status, List<Integer>> state) {
        return all.stream().flatMap(status -> state.apply(status).stream()).toList();
    }
}
