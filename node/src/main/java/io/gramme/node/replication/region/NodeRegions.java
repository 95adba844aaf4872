package io.gramme.node.replication.region;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Gather;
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
    private final TransitionWatch transitions;
    private final long process;
    private final Map<Integer, NodeReport> reports = new TreeMap<>();
    private final Map<Integer, Integer> failedPolls = new TreeMap<>();
    private final Set<Integer> outstanding = new HashSet<>();
    /** The members whose lag this node has taken over since their last report. */
    private final Set<Integer> takenOver = new HashSet<>();

    private volatile RegionStatus status = RegionStatus.NONE;
    private Set<String> published = Set.of();
    private int nextPolled;
    private long samples;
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
        this.transitions = new TransitionWatch(writeQuorum);
        this.process = ports.shard().randomness().nextLong();
        Map<Integer, NodeReport> earlier = saved.load(ports.shard().clock());
        reports.putAll(earlier);
        shards.forEach(shard -> shard.resumeFrom(earlier));
        shards.get(0).onStop(() -> stopped = true);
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
        Ring old = before.ring();
        if (old != null && after.ring() != null && old.regions().isSeveral()) {
            reportLostRegions(old, after.ring());
            for (Member member : old.localMembers()) {
                if (!isGone(before, member.index()) && isGone(after, member.index())) {
                    takeOver(member.index());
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
                || view.peer(node).liveness().isGone();
    }

    private void reportLostRegions(Ring old, Ring now) {
        for (Region region : old.regions().others()) {
            if (region.isServing() && now.regions().byId(region.id()) == null) {
                OptionalLong since = new RegionStatus(snapshot(old), writeQuorum).missingSinceMillis(region.id());
                String writes = since.isPresent()
                        ? "the writes that it accepted since " + Instant.ofEpochMilli(since.getAsLong())
                        : "any writes that it accepted";
                ports.events()
                        .alarm("region " + region.name() + " was removed; if it was declared lost, " + writes
                                + " with regions=local may be missing");
            }
        }
    }

    private void takeOver(int node) {
        NodeReport last = reports.get(node);
        NodeReport recent = last == null || last.isSaved() ? null : last;
        takenOver.add(node);
        onShards(shard -> shard.takeOver(recent));
    }

    private void onShards(Consumer<ShardRegions> task) {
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
        for (int i = 0; i < Math.min(members.size(), Reports.POLLS_PER_SECOND); i++) {
            nextPolled = (nextPolled + 1) % members.size();
            Member member = members.get(nextPolled);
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
                failedPolls.merge(member.index(), 1, (one, more) -> Math.min(MAX_FAILED_POLLS, one + more));
            }
        });
    }

    private void onReport(int node, NodeReport report) {
        NodeReport last = reports.get(node);
        Ring ring = view().ring();
        boolean restarted = last != null
                && !last.isSaved()
                && last.report().process() != report.report().process();
        if (restarted && ring != null && ring.isLocal(node) && !takenOver.contains(node)) {
            takeOver(node);
        }
        if (restarted && ring != null && !ring.isLocal(node)) {
            int region = ring.seenBy(node).region().id();
            onShards(shard -> shard.onRestartIn(region));
        }
        takenOver.remove(node);
        failedPolls.remove(node);
        reports.put(node, report);
    }

    private void respond(Responder responder) {
        gather(report -> {
            if (report.epoch().equals(Epoch.NONE)) {
                responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
            } else {
                responder.reply(report);
            }
        });
    }

    private void gather(Consumer<LagReport> onReport) {
        // Determined first, so that the shards have taken over these members' lag before they report.
        BitSet down = new BitSet();
        Ring ring = view().ring();
        if (ring != null) {
            ring.localMembers().stream()
                    .map(Member::index)
                    .filter(snapshot(ring)::isGone)
                    .forEach(down::set);
        }
        Gather.onLoops(
                ports.loops(),
                ports.loops().get(0),
                shard -> shards.get(shard).report(),
                all -> onReport.accept(combine(all, down)));
    }

    private LagReport combine(List<LagReport> ofShards, BitSet down) {
        LagReport oldest = Collections.min(ofShards, Comparator.comparing(LagReport::epoch));
        List<Lag> lags = new ArrayList<>();
        for (Lag first : oldest.lags()) {
            List<Lag> all = ofShards.stream()
                    .map(shard -> shard.towards(first.region()))
                    .filter(Objects::nonNull)
                    .toList();
            BitSet due = new BitSet();
            all.forEach(lag -> due.or(lag.due()));
            long millis = all.stream().mapToLong(Lag::millis).max().orElse(0);
            lags.add(new Lag(first.region(), millis, all.stream().allMatch(Lag::bounded), due));
        }
        return new LagReport(oldest.epoch(), process, ofShards.stream().allMatch(LagReport::settled), lags, down);
    }

    private void sample() {
        long sentMillis = ports.shard().clock().monotonicMillis();
        long sentWallMillis = ports.shard().clock().wallMillis();
        gather(own -> {
            Ring ring = ShardRegions.multiRegionRing(view());
            if (ring == null || stopped || own.epoch().equals(Epoch.NONE)) {
                return;
            }
            reports.put(view().selfIndex(), new NodeReport(own, sentMillis, sentWallMillis, 0));
            reports.keySet().removeIf(node -> ring.member(node) == null);
            Reports now = snapshot(ring);
            publish(now);
            if (own.lags().stream().anyMatch(lag -> !lag.due().isEmpty())) {
                onShards(shard -> shard.onReports(now));
            }
            Region ready = transitions.onReports(now);
            if (ready != null) {
                complete(ready, ring.epoch());
            }
            if (++samples % SAVE_EVERY_TICKS == 0) {
                // This node's own report already includes the lag of the members that are down.
                Map<Integer, NodeReport> kept = new TreeMap<>(reports);
                kept.keySet().removeIf(own.down()::get);
                saved.save(kept);
            }
        });
    }

    /** Proposes to open or remove a region, unless the ring has changed since the reports. */
    private void complete(Region region, Epoch reportEpoch) {
        RingProposer rings = ports.rings();
        Ring newest = rings.ring();
        if (!proposing && newest != null && newest.epoch().equals(reportEpoch)) {
            proposing = true;
            rings.propose(
                    ring -> region.state() == RegionState.FILLING
                            ? RegionChanges.open(ring, region.id(), rings.unreliable(ring))
                            : RegionChanges.drop(ring, region.id(), rings.unreliable(ring)),
                    result -> proposing = false);
        }
    }

    private Reports snapshot(Ring ring) {
        ClusterView view = view();
        Set<Integer> silent = failedPolls.keySet().stream()
                .filter(node -> failedPolls.getOrDefault(node, 0) >= MAX_FAILED_POLLS)
                .filter(node -> view.peer(node).liveness() == Liveness.UNKNOWN)
                .collect(Collectors.toSet());
        return new Reports(view, ring, reports, silent, ports.shard().clock().monotonicMillis());
    }

    private void publish(@Nullable Reports now) {
        status = new RegionStatus(now, writeQuorum);
        Set<String> names = new HashSet<>();
        for (Region region :
                now == null ? List.<Region>of() : now.ring().regions().others()) {
            RegionLag lag = status.localLag(region.id());
            if (lag != null) {
                names.add(region.name());
                ports.shard().metrics().lag(region.name(), lag.millis(), lag.partitionsDue());
            }
        }
        published.stream()
                .filter(name -> !names.contains(name))
                .forEach(ports.shard().metrics()::forget);
        published = names;
    }
}
