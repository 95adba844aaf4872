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
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Trees;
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
    private static final int ROUNDS = 16;

    private final RegionPorts ports;
    private final ShardParts parts;
    private final int[] partitions;
    private final RegionLink.Shared shared;
    private final RoundService service;
    private final PushRequests requests;
    private final LedgerFill ledgers;
    private final Map<Integer, RegionLink> links = new TreeMap<>();
    private Map<Integer, NodeReport> saved = Map.of();
    private Runnable onStop = () -> {};
    private @Nullable PartitionContents contents;
    private @Nullable Ring followed;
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
                    nodeBytesPerSecond / shards, Math.max(2, ROUNDS / shards), interval.toMillis(), writeQuorum);
        }
    }

    /**
     * Registers with the transport and the coordinator.
     *
     * @param own this shard's partitions, ascending
     */
    public ShardRegions(RegionPorts ports, ShardParts parts, Settings settings, int[] own) {
        this.ports = ports;
        this.parts = parts;
        this.partitions = own.clone();
        this.shared = new RegionLink.Shared(ports, parts, settings, new Throttle(settings.bytesPerSecond()));
        this.service = new RoundService(ports, parts);
        this.requests = new PushRequests(ports);
        this.ledgers = new LedgerFill(ports, parts, partitions);
        ports.transport().handle(MarkDue.class, this::onMarkDue);
        parts.coordinator().relayLog(this);
        parts.trust().across(this);
    }

    /** Returns the ring if this node is a member of a cluster with several regions; otherwise {@code null}. */
    static @Nullable Ring multiRegionRing(ClusterView view) {
        Ring ring = view.ring();
        return ring != null && ring.regions().isSeveral() && view.selfIndex() != ClusterView.NOT_JOINED ? ring : null;
    }

    void resumeFrom(Map<Integer, NodeReport> reports) {
        saved = reports;
    }

    void onStop(Runnable listener) {
        onStop = listener;
    }

    /** Sets the records to push, when the store opens or this node's identity changes. */
    public void open(RecordStore records, Trees trees, Partitions division) {
        boolean first = contents == null;
        PartitionContents opened = new PartitionContents(division, records.storage(), trees);
        contents = opened;
        service.open(new OpenRecords(records, opened));
        links.values().forEach(link -> link.use(opened));
        follow();
        if (!first) {
            markOwned(region -> ports.nowMillis());
        }
        records.onHandedOver(key -> onHandedOver(division.of(key)));
        if (first) {
            markUndelivered(records);
        }
    }

    /** Stops before the store closes. */
    public void stop() {
        stopped = true;
        service.stop();
        links.values().forEach(link -> link.use(null));
        onStop.run();
    }

    /**
     * Asks the owners in all other regions to push a partition of this shard to this region, because it may have lost
     * records. The request is repeated until each of them has acknowledged it, but does not survive a restart.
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
        follow();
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
        follow();
        Ring ring = followed;
        if (ring == null || links.isEmpty()) {
            return;
        }
        links.forEach((region, link) -> {
            if (ring.members().in(region).stream()
                    .anyMatch(member -> before.peer(member.index()).liveness().isGone()
                            && after.peer(member.index()).liveness().isPresent())) {
                link.onMemberBack();
            }
            link.onLosses(new OwnerLiveness(after, ring), owned());
        });
    }

    /** Updates the links and marks if the ring has changed. */
    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    private void follow() {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        Ring old = followed;
        if (ring == null || ring == old) {
            return;
        }
        followed = ring;
        List<Integer> targets = targets(view);
        for (int region : List.copyOf(links.keySet())) {
            if (!targets.contains(region)) {
                Invariants.present(links.remove(region), "no link").use(null);
            }
        }
        if (old != null && !links.isEmpty()) {
            markChanges(old, ring, view.selfIndex());
        }
        targets.stream().filter(region -> !links.containsKey(region)).forEach(this::link);
        if (!ticking && multiRegionRing(view) != null) {
            ticking = true;
            ports.timers().schedule(0, this::tick);
        }
    }

    /** Returns the regions to push to. A filling region has no writes of its own, and a leaving one needs none. */
    private static List<Integer> targets(ClusterView view) {
        Ring ring = multiRegionRing(view);
        return ring == null || ring.region().state() == RegionState.FILLING
                ? List.of()
                : ring.regions().others().stream()
                        .filter(region -> region.state() != RegionState.LEAVING)
                        .map(Region::id)
                        .toList();
    }

    private void markChanges(Ring old, Ring ring, int self) {
        boolean leaves = old.region().since() != ring.region().since();
        boolean removed =
                old.regions().all().stream().anyMatch(each -> ring.regions().byId(each.id()) == null);
        flushed &= !leaves;
        for (int partition : partitions) {
            if (ring.isOwner(partition, self) && (leaves || removed || !old.isOwner(partition, self))) {
                markEverywhere(partition);
                if (Arrays.stream(old.current(partition).toArray()).anyMatch(old::isLost)) {
                    // The lost owners took the age of their marks with them.
                    links.values().forEach(link -> link.backlog.neverPushed(partition));
                }
            }
        }
    }

    /** Starts replicating to a region, at startup or when it is added. Any write since the saved lag may be missing. */
    private void link(int region) {
        RegionLink link = new RegionLink(region, shared, partitions);
        link.use(stopped ? null : contents);
        links.put(region, link);
        flushed = false;
        Lag last = savedLag(region);
        long since = savedSince(region);
        owned().forEach(partition -> {
            link.backlog.mark(partition, since);
            if (last == null || !last.bounded()) {
                link.backlog.neverPushed(partition);
            }
        });
    }

    private @Nullable Lag savedLag(int region) {
        NodeReport own = saved.get(ports.views().current().selfIndex());
        return own == null ? null : own.report().towards(region);
    }

    /** Includes the saved lag of the other members of this region, which may have died along with this node. */
    private long savedSince(int region) {
        Ring ring = Invariants.present(followed, "a link exists only under a ring");
        return ring.localMembers().stream()
                .mapToLong(member -> since(saved.get(member.index()), region))
                .min()
                .orElseGet(ports::nowMillis);
    }

    /** Returns the time of the oldest write that a region may lack according to a report; without one, the present. */
    private long since(@Nullable NodeReport report, int region) {
        Lag lag = report == null ? null : report.report().towards(region);
        return report == null || lag == null ? ports.nowMillis() : report.polledMillis() - lag.millis();
    }

    /** After a start, marks the partitions in which this node, as a fallback or former owner, may have missed relays. */
    private void markUndelivered(RecordStore records) {
        for (int partition : links.isEmpty() ? new int[0] : partitions) {
            try (Cursor hints = records.storage().scan(Space.HINT, partition, null)) {
                if (hints.next() || parts.unsettled().test(partition)) {
                    links.forEach((region, link) -> link.backlog.mark(partition, savedSince(region)));
                }
            }
        }
    }

    /** Marks all partitions after a member of this region has died or restarted, given its last report. */
    void takeOver(@Nullable NodeReport last) {
        markOwned(region -> since(last, region));
        // A hint may be the only other copy of that member's write.
        Arrays.stream(partitions)
                .filter(partition -> contents != null && parts.hasUndelivered(partition, node -> true))
                .forEach(partition ->
                        links.forEach((region, link) -> link.backlog.mark(partition, since(last, region))));
    }

    /** Releases the marks that the owners have taken over and pushed. */
    void onReports(Reports reports) {
        links.forEach((region, link) -> link.backlog.settleHandovers(
                partition -> reports.ring().isOwner(partition, reports.view().selfIndex()),
                (partition, handedOverAt) -> reports.hasBeenPushed(partition, region, handedOverAt)));
    }

    /** Marks all partitions after a member of another region has restarted, possibly without some of its data. */
    void onRestartIn(int region) {
        owned().forEach(partition -> markDue(partition, region));
    }

    private void markOwned(IntToLongFunction sinceByRegion) {
        links.forEach((region, link) -> {
            long since = sinceByRegion.applyAsLong(region);
            owned().forEach(partition -> link.backlog.mark(partition, since));
        });
    }

    private IntStream owned() {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        return Arrays.stream(partitions).filter(each -> ring != null && ring.isOwner(each, view.selfIndex()));
    }

    private void onHandedOver(int partition) {
        Ring ring = followed;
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
    public Entry sent(int region, int partition) {
        // The coordinator may receive a new view first.
        follow();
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
        links.values().forEach(RegionLink::work);
        requests.work(view, ring);
        if (ring.region().state() == RegionState.FILLING) {
            ledgers.work(view, ring);
        } else if (ring.region().state() == RegionState.LEAVING) {
            flushed |= parts.coordinator().shard().ports.gate().clients() == 0;
        } else if (!flushed && ring.regions().others().stream().anyMatch(other -> !other.isServing())) {
            flushed = isAllDelivered(new OwnerLiveness(view, ring)::isUp);
        }
    }

    private boolean isAllDelivered(IntPredicate nodes) {
        return Arrays.stream(partitions).noneMatch(partition -> parts.hasUndelivered(partition, nodes));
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
                        && links.values().stream().noneMatch(RegionLink::hasUnansweredRelays)
                        && isAllDelivered(node -> ring.member(node) != null && !ring.isLost(node));
        };
    }
}
