package io.gramme.node.replication.feed;

import io.gramme.gossip.DiskWatermarks;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.ring.NodeId;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Connects the feeds of a node's shards with each other and with the node's log. */
public final class NodeFeeds {
    private final List<Feeds> feeds = new ArrayList<>();

    /**
     * @param loops the shards' event loops, of which the first is the control loop
     * @param coordinators the coordinator for any key on each of those loops
     * @param announcedMarks the disk marks that a member has gossiped; called on the control loop
     * @param restoreUndecided whether this node was restored and the whole cluster may have been too, which would
     *     invalidate all cursors; called on the control loop
     */
    public record Parts(
            List<SerialExecutor> loops,
            List<ShardCoordinator> shards,
            List<Coordinator> coordinators,
            NoticeService notices,
            TermStart termStart,
            Partitions partitions,
            Function<NodeId, Optional<DiskWatermarks>> announcedMarks,
            BooleanSupplier restoreUndecided) {}

    /**
     * Registers the handlers. Call before anything runs.
     *
     * @param limit the maximum number of feeds that the node serves
     */
    public NodeFeeds(Parts parts, BackgroundBudget budget, int limit) {
        FeedLimits limits = new FeedLimits(
                limit, parts.shards().get(0).shard().ports.memory().limitBytes(MemoryPool.READS) / 4);
        LogTrust localLog = new LogTrust(parts);
        for (int shardIndex = 0; shardIndex < parts.shards().size(); shardIndex++) {
            ShardCoordinator coordinator = parts.shards().get(shardIndex);
            coordinator.register(
                    StateRead.class, (read, route, onResult) -> read.start(coordinator.shard(), route, onResult));
            feeds.add(new Feeds(
                    parts.termStart(),
                    new FeedPorts(
                            coordinator.shard().ports,
                            parts.loops().get(shardIndex),
                            parts.coordinators().get(shardIndex),
                            new MemberLogs(parts, shardIndex, localLog),
                            limits,
                            budget.forLoop(parts.loops().get(shardIndex)))));
        }
    }

    /** Returns a shard's feeds, for use on its event loop. */
    public Feeds of(int shard) {
        return feeds.get(shard);
    }
}
