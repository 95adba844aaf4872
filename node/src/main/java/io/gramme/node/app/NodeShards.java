package io.gramme.node.app;

import io.gramme.gossip.MemberView;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.background.Tasks;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.isolation.FailingKey;
import io.gramme.node.base.requests.NodeRequests;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.clocks.ClockSkewMonitor;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.service.Coordinators;
import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.node.replication.feed.NodeFeeds;
import io.gramme.node.replication.feed.NoticeService;
import io.gramme.node.replication.feed.TermStart;
import io.gramme.node.replication.find.Finds;
import io.gramme.node.replication.handoff.Drain;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.node.replication.handoff.HintTotals;
import io.gramme.node.replication.handoff.Hints;
import io.gramme.node.replication.repair.NodeRepair;
import io.gramme.node.replication.restore.NodeTrust;
import io.gramme.node.replication.restore.UnjoinedDataDetector;
import io.gramme.node.replication.strong.HomeRegionLists;
import io.gramme.node.replication.strong.RejoinMonitor;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A node's shards and the services that span them: repair, partition trust, hints and draining. Confined to the control
 * loop.
 */
final class NodeShards {
    private static final int MAX_REPORTED_KEYS = 16;

    private final GrammeConfig config;
    private final NodePorts ports;
    private final List<NodeShard> all;
    private final List<Coordinator> coordinators = new ArrayList<>();
    private final List<Finds> finds = new ArrayList<>();
    private final NodeTrust trust;
    private final NodeRepair repair;
    private final HintTotals hints;
    private final Drain drain;
    private final UnjoinedDataDetector unjoinedData;
    private final NodeRequests requests;
    private final NodeUsage usage;
    private final RejoinMonitor rejoins;
    private final NoticeService notices;
    private final TermStart termStart;
    private final NodeFeeds feeds;

    NodeShards(GrammeConfig config, NodeShard.Shared node, Membership membership, Tasks tasks, NodeDisk disk) {
        this.config = config;
        this.ports = node.ports();
        this.all = IntStream.range(0, ports.shards().size())
                .mapToObj(shard -> new NodeShard(config, node, shard))
                .toList();
        List<ShardCoordinator> shardCoordinators =
                all.stream().map(NodeShard::coordinator).toList();
        for (int shard = 0; shard < all.size(); shard++) {
            coordinators.add(new Coordinators(shard, node.publisher().views(shard), ports.loops(), shardCoordinators));
            finds.add(new Finds(shard, ports.loops(), shardCoordinators, coordinators.get(shard)));
        }
        HomeRegionLists.listen(shardCoordinators.get(0).shard(), coordinators.get(0));
        monitorClocks(node);
        this.trust = new NodeTrust(
                new NodeTrust.Ports(
                        ports.control().loop(),
                        ports.control().timers(),
                        NodeDisk.Cell.UNTRUSTED_PARTITIONS.writer(ports),
                        ports.cellExecutor(),
                        ports.fatal()),
                membership,
                all.stream()
                        .map(shard -> new NodeTrust.ShardHandle(
                                shard.trust(), shard.loop().loop()))
                        .toList(),
                disk.untrustedPartitions().orElse(new byte[0]));
        trust.onUntrusted(hasUntrusted -> membership.onCondition(Condition.UNTRUSTED, hasUntrusted));
        this.repair = new NodeRepair(
                new NodeRepair.Ports(
                        ports.loops(),
                        ports.control().timers(),
                        node.budget(),
                        tasks,
                        config.repair().scrubInterval().toMillis()),
                all.stream().map(NodeShard::repair).toList());
        repair.setStartListener(selected -> requestPushes(node.publisher().current(), selected));
        this.hints = new HintTotals(
                ports.clock(), all.stream().map(NodeShard::handoff).toList());
        this.drain = newDrain(tasks, node.publisher(), ports.control().timers());
        this.unjoinedData = new UnjoinedDataDetector(ports.loops(), membership, node.events());
        this.requests = new NodeRequests(
                ports.clock(),
                ports.control().timers(),
                ports.loops(),
                all.stream().map(NodeShard::recentRequests).toList(),
                node.hooks().slowSyncs());
        this.usage = new NodeUsage(node, all);
        this.rejoins = monitorRejoins(node, membership);
        this.notices = serveNotices(node, membership);
        this.termStart = new TermStart(
                ports.clock(), NodeDisk.Cell.TERM_START.writer(ports), membership::announce, disk.termStart());
        this.feeds = connectFeeds(shardCoordinators, membership, node.budget());
        announceConditions(membership, node.budget());
    }

    private void monitorClocks(NodeShard.Shared node) {
        new ClockSkewMonitor(
                        ports.agreedClock(),
                        all.get(0).clocks(),
                        node.publisher(),
                        node.events(),
                        ports.metrics().membership())
                .start();
    }

    private void announceConditions(Membership membership, BackgroundBudget budget) {
        budget.onStallChanged(isStalled -> membership.onCondition(Condition.WORK_STALLED, isStalled));
        usage.watchUpgrade(fillsBucket -> membership.onCondition(Condition.UPGRADE_FILLS_BUCKET, fillsBucket));
        Runnable announce = () ->
                membership.onCondition(Condition.FAILING_KEYS, !failingKeys().isEmpty());
        all.forEach(shard ->
                shard.guard().onEmptinessChanged(() -> ports.control().loop().execute(announce)));
    }

    /** Returns the oldest of the keys whose work fails. Thread-safe. */
    List<FailingKey> failingKeys() {
        return all.stream()
                .flatMap(shard -> shard.guard().failingKeys().stream())
                .sorted(Comparator.comparingLong(FailingKey::sinceMillis))
                .limit(MAX_REPORTED_KEYS)
                .toList();
    }

    /**
     * A repair compares only the owners in this region, so this requests the records that it may lack from the other
     * regions.
     */
    private void requestPushes(ClusterView view, IntPredicate selected) {
        Ring ring = view.ring();
        Shards shards = new Shards(all.size());
        for (int p = 0;
                ring != null
                        && ring.regions().isMultiRegion()
                        && p < partitions().count();
                p++) {
            if (selected.test(p) && ring.isOwner(p, view.selfIndex())) {
                int partition = p;
                NodeShard shard = all.get(shards.of(partition));
                shard.loop().loop().execute(() -> shard.regions().requestPush(partition));
            }
        }
    }

    private Partitions partitions() {
        return new Partitions(config.replication().partitions());
    }

    private NoticeService serveNotices(NodeShard.Shared node, Membership membership) {
        return new NoticeService(
                new NoticeService.Ports(
                        ports.clock(),
                        ports.control().loop(),
                        ports.control().timers(),
                        () -> (int) membership.disk().generation(),
                        node.stores().horizons()::newestOfAll),
                partitions(),
                config.repair().ledgerRetention().toMillis());
    }

    private NodeFeeds connectFeeds(
            List<ShardCoordinator> shardCoordinators, Membership membership, BackgroundBudget budget) {
        return new NodeFeeds(
                new NodeFeeds.Parts(
                        ports.loops(),
                        shardCoordinators,
                        coordinators,
                        notices,
                        termStart,
                        partitions(),
                        member -> membership.member(member).map(MemberView::marks),
                        () -> awaitsNewTerm(membership)),
                budget,
                config.limits().feeds());
    }

    /** Whether this node was restored, and has found no majority of voters that has kept running with its ring. */
    private static boolean awaitsNewTerm(Membership membership) {
        Predicate<NodeId> mayBeRestored = id -> membership.member(id).isEmpty()
                || membership.reports().isRestored(id)
                || membership.reports().isAbstaining(id);
        Ring ring = membership.ring();
        if (ring == null || !mayBeRestored.test(membership.self())) {
            return ring == null;
        }
        Set<Integer> restored = ring.members().all().stream()
                .filter(member -> mayBeRestored.test(member.id()))
                .map(Member::index)
                .collect(Collectors.toSet());
        return !ring.voters().hasMajorityWithout(restored)
                || !membership.reports().membersWithRingAfter(ring.epoch()).isEmpty();
    }

    private RejoinMonitor monitorRejoins(NodeShard.Shared node, Membership membership) {
        return new RejoinMonitor(
                new RejoinMonitor.Ports(
                        ports.loops(),
                        ports.control().timers(),
                        node.publisher().controlViews(),
                        membership,
                        ports.metrics().coordinator().strong()),
                shard -> all.get(shard).strong().status());
    }

    private void setClientsPaused(boolean paused) {
        all.forEach(shard -> shard.loop().loop().execute(() -> shard.setPaused(paused)));
    }

    void sweep(int segment) {
        repair.sweep(segment, trust::setSweeping);
    }

    /** Starts the services that need an open store. */
    void onStore(Engine engine) {
        double fraction = ports.randomness().fork("scrub").nextDouble();
        repair.scheduleScrub(
                engine, (long) (fraction * config.repair().scrubInterval().toMillis()));
        trust.onStoreOpened(engine);
        notices.open(engine.changeLog());
    }

    List<NodeShard> all() {
        return all;
    }

    NodeShard get(int shard) {
        return all.get(shard);
    }

    /** Returns the coordinator for client requests to any key, for use on the shard's event loop. */
    Coordinator coordinator(int shard) {
        return coordinators.get(shard);
    }

    /** Returns a shard's pending hints by target node. Call on the shard's event loop. */
    List<HintTarget> hints(int shard) {
        Hints stored = all.get(shard).hints();
        return stored == null ? List.of() : stored.totalsByTarget();
    }

    private Drain newDrain(Tasks tasks, ClusterViewPublisher publisher, Timers timers) {
        return new Drain(new Drain.Ports(
                tasks, publisher, timers, hints::totalsByTarget, hints::isIncomplete, this::setClientsPaused));
    }

    /** Returns the pending hints of all shards. */
    HintTotals hints() {
        return hints;
    }

    /** Returns the tracker of untrusted partitions. */
    NodeTrust trust() {
        return trust;
    }

    RejoinMonitor rejoins() {
        return rejoins;
    }

    /** Returns the entry point for finds, for use on the shard's event loop. */
    Finds finds(int shard) {
        return finds.get(shard);
    }

    TermStart termStart() {
        return termStart;
    }

    NodeFeeds feeds() {
        return feeds;
    }

    NodeRepair repair() {
        return repair;
    }

    Drain drain() {
        return drain;
    }

    /** Returns the statistics of recent requests. */
    NodeRequests requests() {
        return requests;
    }

    NodeUsage usage() {
        return usage;
    }

    /** Returns the check for data held by a node that is not a ring member. */
    UnjoinedDataDetector unjoinedData() {
        return unjoinedData;
    }
}
