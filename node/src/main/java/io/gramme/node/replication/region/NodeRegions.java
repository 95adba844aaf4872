package io.gramme.node.replication.region;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.topology.RingProposer;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import io.gramme.node.cluster.transport.RoundMessage.LagRequest;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import io.gramme.ring.change.RegionChanges;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the lag of this node's shards and of all other members, publishes it as a {@link RegionStatus}, and
 * opens or removes the regions that are ready. It does nothing in a cluster of one region. Confined to the control
 * loop, except for {@link #status}.
 *
 * <p>When a member of this region dies or restarts, it may have acknowledged writes whose relays never left. All
 * partitions then become due, and this node takes over that member's last reported lag.
 */
public final class NodeRegions {
    private static final long TICK_MILLIS = 1_000;
    private static final int SAVE_EVERY_TICKS = 10;
    private static final int TIMEOUT_MILLIS = 3_000;
    /** Consecutive failed requests after which a member that is unknown to gossip counts as down. */
    private static final int MAX_FAILED_POLLS = 5;

    private final Ports ports;
    private final List<ShardRegions> shards;
    private final SavedReports saved;
    private final int writeQuorum;
    private final TransitionMonitor transitions;
    private final long processId;
    private final Map<Integer, NodeReport> reports = new TreeMap<>();
    private final Map<Integer, Integer> failedPolls = new TreeMap<>();
    private final Set<Integer> outstanding = new HashSet<>();
    /** The members whose lag this node has taken over since their last report. */
    private final Set<Integer> takenOver = new HashSet<>();

    /** By region, the epoch in which this node last saw a member leave it. */
    private final Map<Integer, Epoch> departures = new TreeMap<>();

    private volatile RegionStatus status = RegionStatus.NONE;
    private Set<String> publishedRegions = Set.of();
    private int pollPosition;
    private long sampleCount;
    private boolean proposing;
    private boolean ticking;
    private boolean stopped;

    /**
     * The dependencies.
     *
     * @param shard the ports of shard 0, whose event loop is the control loop
     * @param loops the event loops of all shards
     */
    public record Ports(RegionPorts shard, List<SerialExecutor> loops, ClusterEvents events, RingProposer rings) {}

    /**
     * Registers with the transport. Call before any event loop uses the shards.
     *
     * @param writeQuorum the configured W, or a larger number if it is a majority
     */
    public NodeRegions(Ports ports, List<ShardRegions> shards, SavedReports saved, int writeQuorum) {
        this.ports = ports;
        this.shards = shards;
        this.saved = saved;
        this.writeQuorum = writeQuorum;
        this.transitions = new TransitionMonitor(writeQuorum);
        this.processId = ports.shard().randomness().nextLong();
        Map<Integer, NodeReport> savedReports = saved.load(ports.shard().clock());
        reports.putAll(savedReports);
        shards.forEach(shard -> shard.resumeFrom(savedReports));
        shards.get(0).setStopListener(() -> stopped = true);
        ports.shard().transport().handle(LagRequest.class, (request, responder) -> respond(responder));
        ports.shard().views().onChange(this::onView);
    }

    /** Returns the status, which is renewed every second. Thread-safe. */
    public RegionStatus status() {
        return status;
    }

    private ClusterView view() {
        return ports.shard().views().current();
    }

    private void onView(ClusterView before, ClusterView after) {
        Ring oldRing = before.ring();
        if (oldRing != null && after.ring() != null && oldRing.regions().isMultiRegion()) {
            reportLostRegions(oldRing, after.ring());
            recordDepartures(oldRing, after.ring());
            for (Member member : oldRing.localMembers()) {
                if (!isGone(before, member.index()) && isGone(after, member.index())) {
                    takeOverLag(member.index());
                }
            }
        }
        if (!ticking && ShardRegions.multiRegionRing(after) != null) {
            tick();
        }
    }

    private static boolean isGone(ClusterView view, int node) {
        Ring ring = view.ring();
        return ring == null
                || ring.member(node) == null
                || view.peer(node).liveness().isDeadOrLeft();
    }

    private void reportLostRegions(Ring oldRing, Ring newRing) {
        for (Region region : oldRing.regions().remoteRegions()) {
            if (region.isServing() && newRing.regions().byId(region.id()) == null) {
                OptionalLong sinceMillis =
                        new RegionStatus(snapshot(oldRing), writeQuorum).missingSinceMillis(region.id());
                String writes = sinceMillis.isPresent()
                        ? "the writes that it accepted since " + Instant.ofEpochMilli(sinceMillis.getAsLong())
                        : "any writes that it accepted";
                ports.events()
                        .reportAlarm("region " + region.name() + " was removed; if it was declared lost, " + writes
                                + " with regions=local may be missing");
            }
        }
    }

    private void recordDepartures(Ring oldRing, Ring newRing) {
        for (Region region : oldRing.regions().all()) {
            if (oldRing.members().inRegion(region.id()).stream()
                    .anyMatch(member -> newRing.member(member.index()) == null)) {
                departures.put(region.id(), newRing.epoch());
            }
        }
    }

    /** The members take over the lag of one that has left only under the new ring, so earlier reports omit it. */
    private void discountReportsBeforeDepartures(Ring ring) {
        departures.forEach((region, epoch) -> ring.members()
                .inRegion(region)
                .forEach(member -> reports.computeIfPresent(
                        member.index(),
                        (node, last) -> epoch.isAfter(last.report().epoch()) ? last.unbounded() : last)));
    }

    private void takeOverLag(int node) {
        NodeReport previous = reports.get(node);
        NodeReport recent = previous == null || previous.isSaved() ? null : previous;
        takenOver.add(node);
        forEachShard(shard -> shard.takeOverLag(recent));
    }

    private void forEachShard(Consumer<ShardRegions> task) {
        for (int i = 0; i < shards.size(); i++) {
            ShardRegions shard = shards.get(i);
            ports.loops().get(i).execute(() -> task.accept(shard));
        }
    }

    private void tick() {
        Ring ring = ShardRegions.multiRegionRing(view());
        ticking = ring != null && !stopped;
        if (ring == null) {
            publish(null);
        } else if (ticking) {
            ports.shard().timers().schedule(TICK_MILLIS, this::tick);
            poll(ring);
            sample();
        }
    }

    private void poll(Ring ring) {
        ClusterView view = view();
        List<Member> members = ring.members().all();
        for (int i = 0; i < Math.min(members.size(), LagReports.POLLS_PER_SECOND); i++) {
            pollPosition = (pollPosition + 1) % members.size();
            Member member = members.get(pollPosition);
            int node = member.index();
            if (node != view.selfIndex() && !isGone(view, node) && outstanding.add(node)) {
                pollMember(member);
            }
        }
    }

    private void pollMember(Member member) {
        Clock clock = ports.shard().clock();
        long sentMillis = clock.monotonicMillis();
        long sentWallMillis = clock.wallMillis();
        ports.shard().transport().request(member.id(), new LagRequest(), TIMEOUT_MILLIS, outcome -> {
            outstanding.remove(member.index());
            if (outcome instanceof LagReport report) {
                onReport(
                        member.index(),
                        new NodeReport(report, sentMillis, sentWallMillis, clock.monotonicMillis() - sentMillis));
            } else if (!(outcome instanceof Failure.Refused)) {
                failedPolls.merge(
                        member.index(), 1, (count, increment) -> Math.min(MAX_FAILED_POLLS, count + increment));
            }
        });
    }

    private void onReport(int node, NodeReport report) {
        NodeReport previous = reports.get(node);
        Ring ring = view().ring();
        boolean restarted = previous != null
                && !previous.isSaved()
                && previous.report().processId() != report.report().processId();
        if (restarted && ring != null && ring.isLocal(node) && !takenOver.contains(node)) {
            takeOverLag(node);
        }
        if (restarted && ring != null && !ring.isLocal(node)) {
            int region = ring.seenBy(node).region().id();
            forEachShard(shard -> shard.onRestartIn(region));
        }
        takenOver.remove(node);
        failedPolls.remove(node);
        reports.put(node, report);
    }

    private void respond(Responder responder) {
        collectReport(report -> {
            if (report.epoch().equals(Epoch.NONE)) {
                responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
            } else {
                responder.reply(report);
            }
        });
    }

    private void collectReport(Consumer<LagReport> onReport) {
        // Determined first, so that the shards have taken over these members' lag before they report.
        BitSet down = new BitSet();
        Ring ring = view().ring();
        if (ring != null) {
            ring.localMembers().stream()
                    .map(Member::index)
                    .filter(snapshot(ring)::isGone)
                    .forEach(down::set);
        }
        ScatterGather.queryLoops(
                ports.loops(),
                ports.loops().get(0),
                shard -> shards.get(shard).report(),
                shardReports -> onReport.accept(combine(shardReports, down)));
    }

    private LagReport combine(List<LagReport> shardReports, BitSet down) {
        LagReport oldest = Collections.min(shardReports, Comparator.comparing(LagReport::epoch));
        List<Lag> lags = new ArrayList<>();
        for (Lag first : oldest.lags()) {
            List<Lag> shardLags = shardReports.stream()
                    .map(shard -> shard.towards(first.region()))
                    .filter(Objects::nonNull)
                    .toList();
            BitSet due = new BitSet();
            shardLags.forEach(lag -> due.or(lag.due()));
            long millis = shardLags.stream().mapToLong(Lag::millis).max().orElse(0);
            lags.add(new Lag(first.region(), millis, shardLags.stream().allMatch(Lag::bounded), due));
        }
        return new LagReport(
                oldest.epoch(), processId, shardReports.stream().allMatch(LagReport::readyForTransition), lags, down);
    }

    private void sample() {
        long sentMillis = ports.shard().clock().monotonicMillis();
        long sentWallMillis = ports.shard().clock().wallMillis();
        collectReport(localReport -> {
            Ring ring = ShardRegions.multiRegionRing(view());
            if (ring == null || stopped || localReport.epoch().equals(Epoch.NONE)) {
                return;
            }
            reports.put(view().selfIndex(), new NodeReport(localReport, sentMillis, sentWallMillis, 0));
            reports.keySet().removeIf(node -> ring.member(node) == null);
            discountReportsBeforeDepartures(ring);
            LagReports lagReports = snapshot(ring);
            publish(lagReports);
            if (localReport.lags().stream().anyMatch(lag -> !lag.due().isEmpty())) {
                forEachShard(shard -> shard.onReports(lagReports));
            }
            Region ready = transitions.onReports(lagReports);
            if (ready != null) {
                proposeTransition(ready, ring.epoch());
            }
            if (++sampleCount % SAVE_EVERY_TICKS == 0) {
                // This node's own report already includes the lag of the members that are down.
                Map<Integer, NodeReport> toSave = new TreeMap<>(reports);
                toSave.keySet().removeIf(localReport.downMembers()::get);
                saved.save(toSave);
            }
        });
    }

    /** Proposes to open or remove a region, unless the ring has changed since the reports. */
    private void proposeTransition(Region region, Epoch reportEpoch) {
        RingProposer rings = ports.rings();
        Ring newest = rings.ring();
        if (!proposing && newest != null && newest.epoch().equals(reportEpoch)) {
            proposing = true;
            rings.propose(
                    ring -> region.state() == RegionState.FILLING
                            ? RegionChanges.open(ring, region.id(), rings.unreliableMembers(ring))
                            : RegionChanges.drop(ring, region.id(), rings.unreliableMembers(ring)),
                    result -> proposing = false);
        }
    }

    private LagReports snapshot(Ring ring) {
        ClusterView view = view();
        Set<Integer> unresponsive = failedPolls.keySet().stream()
                .filter(node -> failedPolls.getOrDefault(node, 0) >= MAX_FAILED_POLLS)
                .filter(node -> view.peer(node).liveness() == Liveness.UNKNOWN)
                .collect(Collectors.toSet());
        return new LagReports(
                view, ring, reports, unresponsive, ports.shard().clock().monotonicMillis());
    }

    private void publish(@Nullable LagReports lagReports) {
        status = new RegionStatus(lagReports, writeQuorum);
        Set<String> names = new HashSet<>();
        for (Region region : lagReports == null
                ? List.<Region>of()
                : lagReports.ring().regions().remoteRegions()) {
            RegionLag lag = status.localLag(region.id());
            if (lag != null) {
                names.add(region.name());
                ports.shard().metrics().lag(region.name(), lag.millis(), lag.partitionsDue());
            }
        }
        publishedRegions.stream()
                .filter(name -> !names.contains(name))
                .forEach(ports.shard().metrics()::removeRegion);
        publishedRegions = names;
    }
}
