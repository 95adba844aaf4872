package io.gramme.node.replication.region;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import io.gramme.node.cluster.transport.RoundMessage.MarkDue;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.relay.RelayLog;
import io.gramme.node.replication.repair.PartitionContents;
import io.gramme.node.replication.restore.RegionPushes;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.ring.Partitions;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Assembles one shard's replication to the other regions, and decides what makes a partition due. It does nothing in a
 * cluster of one region. Confined to the shard's event loop.
 *
 * <p>A missed relay is the usual cause. But a coordinator can acknowledge a write and die before its relay leaves, and
 * then no node knows of the miss. An owner therefore also marks a partition when it starts or gains the partition, when
 * a member of its region dies or restarts, and when a hint or a former owner brings it a new version. When a region is
 * removed, the others push to each other, because each may have received different writes from it. A region
 * that restarts or abandons a member is pushed to as well, because it may have lost writes that it acknowledged.
 */
public final class ShardRegions implements RelayLog, RegionPushes {
    private static final long TICK_MILLIS = 500;
    /** The number of concurrent rounds from one node to one region; at least two per shard. */
    private static final int MAX_ROUNDS = 16;

    private final RegionPorts ports;
    private final ShardServices services;
    private final int[] partitions;
    private final RegionLink.Dependencies shared;
    private final PushRoundService service;
    private final PushRequests requests;
    private final LedgerFill ledgers;
    private final Map<Integer, RegionLink> links = new TreeMap<>();
    private Map<Integer, NodeReport> saved = Map.of();
    private Runnable onStop = () -> {};
    private @Nullable PartitionContents contents;
    private @Nullable Ring appliedRing;
    /** Whether the requests and hints from before the last change of the regions have ended. */
    private boolean flushed;

    private boolean ticking;
    private boolean stopped;

    /**
     * A shard's limits.
     *
     * @param intervalMillis the time within which each partition is pushed even if it is not due
     * @param writeQuorum the configured W, or a larger number if it is a majority
     */
    public record Settings(long bytesPerSecond, int rounds, long intervalMillis, int writeQuorum) {
        /** Divides a node's rate and rounds among its shards. */
        public static Settings of(long nodeBytesPerSecond, Duration interval, int shards, int writeQuorum) {
            return new Settings(
                    nodeBytesPerSecond / shards, Math.max(2, MAX_ROUNDS / shards), interval.toMillis(), writeQuorum);
        }
    }

    /**
     * Registers with the transport and the coordinator.
     *
     * @param shardPartitions this shard's partitions, ascending
     */
    public ShardRegions(RegionPorts ports, ShardServices services, Settings settings, int[] shardPartitions) {
        this.ports = ports;
        this.services = services;
        this.partitions = shardPartitions.clone();
        this.shared = new RegionLink.Dependencies(ports, services, settings, new Throttle(settings.bytesPerSecond()));
        this.service = new PushRoundService(ports, services);
        this.requests = new PushRequests(ports);
        this.ledgers = new LedgerFill(ports, services, partitions);
        ports.transport().handle(MarkDue.class, this::onMarkDue);
        services.coordinator().setRelayLog(this);
        services.trust().connectRegions(this);
    }

    /** Returns the ring if this node is a member of a cluster with several regions; otherwise {@code null}. */
    static @Nullable Ring multiRegionRing(ClusterView view) {
        Ring ring = view.ring();
        return ring != null && ring.regions().isMultiRegion() && view.selfIndex() != ClusterView.NOT_JOINED
                ? ring
                : null;
    }

    void resumeFrom(Map<Integer, NodeReport> reports) {
        saved = reports;
    }

    void setStopListener(Runnable listener) {
        onStop = listener;
    }

    /** Sets the records to push, when the store opens or this node's identity changes. */
    public void open(RecordStore records, MerkleTrees trees, Partitions hashSpace) {
        boolean firstOpen = contents == null;
        PartitionContents opened = new PartitionContents(hashSpace, records, trees);
        contents = opened;
        service.open(new OpenRecords(records, opened));
        links.values().forEach(link -> link.setContents(opened));
        applyCurrentRing();
        if (!firstOpen) {
            markOwned(region -> ports.nowMillis());
        }
        records.onHintOrTransfer(key -> onHandedOver(hashSpace.of(key)));
        if (firstOpen) {
            markUndelivered(records);
        }
    }

    /** Stops before the store closes. */
    public void stop() {
        stopped = true;
        service.stop();
        links.values().forEach(link -> link.setContents(null));
        onStop.run();
    }

    /**
     * Requests that the owners in all other regions push a partition of this shard to this region, because it may have
     * lost records. The request is repeated until each of them has acknowledged it, but does not survive a restart.
     */
    @Override
    public void requestPush(int partition) {
        Ring ring = multiRegionRing(ports.views().current());
        if (ring != null) {
            requests.add(ring, partition);
        }
    }

    @Override
    public void markDue(int partition, int region) {
        applyCurrentRing();
        RegionLink link = links.get(region);
        if (link != null) {
            link.backlog.mark(partition, ports.nowMillis());
        }
    }

    @Override
    public boolean isDue(int partition, int region) {
        RegionLink link = links.get(region);
        return link != null && link.backlog.isDue(partition);
    }

    public void onView(ClusterView before, ClusterView after) {
        applyCurrentRing();
        Ring ring = appliedRing;
        if (ring == null || links.isEmpty()) {
            return;
        }
        links.forEach((region, link) -> {
            if (ring.members().inRegion(region).stream()
                    .anyMatch(member -> before.peer(member.index()).liveness().isDeadOrLeft()
                            && after.peer(member.index()).liveness().isAliveOrSuspect())) {
                link.onMemberReturned(ring.members().inRegion(region).stream()
                        .anyMatch(
                                member -> after.peer(member.index()).liveness().isDeadOrLeft()));
            }
            link.markForLostOwners(new OwnerLiveness(after, ring), ownedPartitions());
        });
    }

    /** Updates the links and marks if the ring has changed. */
    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    private void applyCurrentRing() {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        Ring oldRing = appliedRing;
        if (ring == null || ring == oldRing) {
            return;
        }
        appliedRing = ring;
        List<Integer> targets = targetRegions(view);
        for (int region : List.copyOf(links.keySet())) {
            if (!targets.contains(region)) {
                Invariants.checkNotNull(links.remove(region), "no link").setContents(null);
            }
        }
        if (oldRing != null && !links.isEmpty()) {
            markChanges(oldRing, ring, view.selfIndex());
        }
        targets.stream().filter(region -> !links.containsKey(region)).forEach(this::addLink);
        if (!ticking && multiRegionRing(view) != null) {
            ticking = true;
            ports.timers().schedule(0, this::tick);
        }
    }

    /** Returns the regions to push to. A filling region has no writes of its own, and a leaving one needs none. */
    private static List<Integer> targetRegions(ClusterView view) {
        Ring ring = multiRegionRing(view);
        return ring == null || ring.region().state() == RegionState.FILLING
                ? List.of()
                : ring.regions().remoteRegions().stream()
                        .filter(region -> region.state() != RegionState.LEAVING)
                        .map(Region::id)
                        .toList();
    }

    private void markChanges(Ring oldRing, Ring ring, int self) {
        boolean stateChanged = oldRing.region().since() != ring.region().since();
        boolean regionRemoved = oldRing.regions().all().stream()
                .anyMatch(region -> ring.regions().byId(region.id()) == null);
        flushed &= !stateChanged;
        for (int partition : partitions) {
            if (ring.isOwner(partition, self) && (stateChanged || regionRemoved || !oldRing.isOwner(partition, self))) {
                markEverywhere(partition);
                if (Arrays.stream(oldRing.current(partition).toArray()).anyMatch(oldRing::isLost)) {
                    // The age of the lost owners' marks is unknown.
                    links.values().forEach(link -> link.backlog.markNeverPushed(partition));
                }
            }
        }
    }

    /** Starts replicating to a region, at startup or when it is added. Any write since the saved lag may be missing. */
    private void addLink(int region) {
        RegionLink link = new RegionLink(region, shared, partitions);
        link.setContents(stopped ? null : contents);
        links.put(region, link);
        flushed = false;
        Lag previousLag = savedLag(region);
        long sinceMillis = savedSinceMillis(region);
        ownedPartitions().forEach(partition -> {
            link.backlog.mark(partition, sinceMillis);
            if (previousLag == null || !previousLag.bounded()) {
                link.backlog.markNeverPushed(partition);
            }
        });
    }

    private @Nullable Lag savedLag(int region) {
        NodeReport localReport = saved.get(ports.views().current().selfIndex());
        return localReport == null ? null : localReport.report().towards(region);
    }

    /** Includes the saved lag of the other members of this region, which may have died along with this node. */
    private long savedSinceMillis(int region) {
        Ring ring = Invariants.checkNotNull(appliedRing, "a link exists only under a ring");
        return ring.localMembers().stream()
                .mapToLong(member -> missingSinceMillis(saved.get(member.index()), region))
                .min()
                .orElseGet(ports::nowMillis);
    }

    /** Returns the time of the oldest write that a region may lack according to a report; without one, the present. */
    private long missingSinceMillis(@Nullable NodeReport report, int region) {
        Lag lag = report == null ? null : report.report().towards(region);
        return report == null || lag == null ? ports.nowMillis() : report.polledMillis() - lag.millis();
    }

    /**
     * After a start, marks the partitions in which this node, as a fallback or former owner, may have missed relays.
     */
    private void markUndelivered(RecordStore records) {
        for (int partition : links.isEmpty() ? new int[0] : partitions) {
            if (!records.storage().isEmpty(KeySpace.HINT, partition)
                    || services.hasUnpushedData().test(partition)) {
                links.forEach((region, link) -> link.backlog.mark(partition, savedSinceMillis(region)));
            }
        }
    }

    /** Marks all partitions after a member of this region has died or restarted, given its last report. */
    void takeOverLag(@Nullable NodeReport lastReport) {
        markOwned(region -> missingSinceMillis(lastReport, region));
        // A hint may be the only other copy of that member's write.
        Arrays.stream(partitions)
                .filter(partition -> contents != null && services.hasUndelivered(partition, node -> true))
                .forEach(partition -> links.forEach(
                        (region, link) -> link.backlog.mark(partition, missingSinceMillis(lastReport, region))));
    }

    /** Releases the marks that the owners have taken over and pushed. */
    void onReports(LagReports reports) {
        links.forEach((region, link) -> link.backlog.resolveHandovers(
                partition -> reports.ring().isOwner(partition, reports.view().selfIndex()),
                (partition, handedOverAtMillis) -> reports.hasBeenPushed(partition, region, handedOverAtMillis)));
    }

    /** Marks all partitions after a member of another region has restarted, possibly without some of its data. */
    void onRestartIn(int region) {
        ownedPartitions().forEach(partition -> markDue(partition, region));
    }

    private void markOwned(IntToLongFunction sinceByRegion) {
        links.forEach((region, link) -> {
            long sinceMillis = sinceByRegion.applyAsLong(region);
            ownedPartitions().forEach(partition -> link.backlog.mark(partition, sinceMillis));
        });
    }

    private IntStream ownedPartitions() {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        return Arrays.stream(partitions).filter(partition -> ring != null && ring.isOwner(partition, view.selfIndex()));
    }

    private void onHandedOver(int partition) {
        Ring ring = appliedRing;
        if (!links.isEmpty()
                && ring != null
                && ring.isOwner(partition, ports.views().current().selfIndex())) {
            markEverywhere(partition);
        }
    }

    private void markEverywhere(int partition) {
        links.values().forEach(link -> link.backlog.mark(partition, ports.nowMillis()));
    }

    private void onMarkDue(MarkDue mark, Responder responder) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        if (ring == null || stopped || mark.epoch().isAfter(ring.epoch())) {
            ports.views().requestRing(mark.epoch(), responder.from());
            responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
        } else if (mark.partition() >= ring.shape().partitions().count()) {
            responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
        } else if (!ring.isOwner(mark.partition(), view.selfIndex())) {
            responder.refuse(new Refusal.StaleRing(ring.epoch(), new byte[0]));
        } else {
            RegionLink link = links.get(mark.region());
            if (link != null) {
                link.backlog.mark(mark.partition(), ports.nowMillis() - mark.ageMillis());
            }
            responder.reply(new RoundAck(0));
        }
    }

    @Override
    public Entry startRelay(int region, int partition) {
        // The coordinator may receive a new view first.
        applyCurrentRing();
        RegionLink link = links.get(region);
        return link == null ? Entry.NONE : link.onRelay(partition);
    }

    private void tick() {
        ClusterView view = ports.views().current();
        Ring ring = multiRegionRing(view);
        ticking = ring != null && !stopped;
        if (ring == null || stopped) {
            return;
        }
        ports.timers().schedule(TICK_MILLIS, this::tick);
        if (contents == null) {
            return;
        }
        links.values().forEach(RegionLink::startRounds);
        requests.sendPending(view, ring);
        if (ring.region().state() == RegionState.FILLING) {
            ledgers.startCopies(view, ring);
        } else if (ring.region().state() == RegionState.LEAVING) {
            flushed |= services.coordinator().shard().ports.gate().clientsInFlight() == 0;
        } else if (!flushed && ring.regions().remoteRegions().stream().anyMatch(other -> !other.isServing())) {
            flushed = isAllDelivered(new OwnerLiveness(view, ring)::isUp);
        }
    }

    private boolean isAllDelivered(IntPredicate nodes) {
        return Arrays.stream(partitions).noneMatch(partition -> services.hasUndelivered(partition, nodes));
    }

    /** Returns this shard's part of the node's report. */
    LagReport report() {
        ClusterView view = ports.views().current();
        Ring ring = multiRegionRing(view);
        List<Lag> lags = links.values().stream().map(RegionLink::lag).toList();
        return new LagReport(view.epoch(), 0, ring != null && !stopped && isSettled(view, ring), lags);
    }

    /**
     * A filling region needs the purge ledgers, and the hints that the others stored before they began to relay. A
     * leaving region must have finished its clients' requests and delivered all its hints.
     */
    private boolean isSettled(ClusterView view, Ring ring) {
        return switch (ring.region().state()) {
            case FILLING -> contents != null && ledgers.isDone(view, ring);
            case SERVING -> flushed;
            case LEAVING ->
                flushed
                        && links.values().stream().noneMatch(RegionLink::hasPendingRelays)
                        && isAllDelivered(node -> ring.member(node) != null && !ring.isLost(node));
        };
    }
}
