package io.gramme.node.cluster.membership;

import io.gramme.gossip.Announcement;
import io.gramme.gossip.DiskWatermarks;
import io.gramme.gossip.Effect;
import io.gramme.gossip.Gossip;
import io.gramme.gossip.GossipConfig;
import io.gramme.gossip.InitialIdentity;
import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
import io.gramme.gossip.RememberedMember;
import io.gramme.gossip.Secrets;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.Epoch;
import io.gramme.ring.Members;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes this node's state by gossip and routes gossip's effects: those about other nodes to {@link PeerTracker},
 * and those about this node's disk to {@link GenerationUpdater}. Gossip starts once the cluster is known; until then
 * the node only replies to TCP pings. Confined to the control loop.
 */
public final class Membership {
    private static final long TICK_MILLIS = 1_000;
    private static final long FIRST_REPLY_TIMEOUT_MILLIS = 2_000;

    private final Ports ports;
    private final Parts parts;
    private final StallDetector stallDetector;
    private final GossipDriver driver;
    private final MemberReports reports;
    private final PeerTracker peers;
    private final GossipMetrics gossipMetrics;
    private final GenerationUpdater generations;
    private final AnnouncedState announced;
    private final ReconnectionCheck reconnection;
    private final OtherClusterMonitor otherClusters;
    private Listener listener = new Listener() {};
    private @Nullable KnownRing knownRing;
    private boolean stopped;

    /**
     * The external dependencies.
     *
     * @param viewPorts the clock, the control loop's timers and the shards' event loops
     * @param watched the executors that must stay responsive for this node to be healthy
     * @param startupLogPosition the end of the value log at startup; called on the control loop
     * @param syncedLogPosition the last fsynced sequence of the value log; called on the control loop
     */
    public record Ports(
            ClusterViewPublisher.Ports viewPorts,
            MonitoredLoops watched,
            NodeTransport transport,
            Randomness randomness,
            LongSupplier startupLogPosition,
            LongSupplier syncedLogPosition,
            MembershipMetrics metrics,
            FatalHandler fatal) {}

    /**
     * The collaborating components.
     *
     * @param knownPeerWriter persists the known ring members across restarts
     */
    public record Parts(
            LocalIdentity identity,
            MemberHandshakePolicy handshakePolicy,
            ClusterViewPublisher publisher,
            ClusterEvents events,
            CellWriter knownPeerWriter) {}

    /** Receives updates from gossip. Called on the control loop. */
    public interface Listener {
        /** A member reported that it has a ring with this epoch and hash. */
        default void onRingAnnounced(NodeId member, Epoch epoch, long hash) {}

        /** Another member's announcement superseded the known one. */
        default void onAnnouncement(Announcement announcement, NodeId from) {}

        /** This directory counts as restored. The identity holds the new generation, which is already durable. */
        default void onNewGeneration(DiskIdentity identity) {}
    }

    /**
     * The parameters for joining the cluster's gossip.
     *
     * @param seeds the configured seed addresses
     * @param rememberedPeers the contents of {@link Parts#knownPeerWriter} at startup, if any
     */
    public record JoinParameters(
            GossipConfig config, Secrets secrets, List<PeerAddress> seeds, Optional<byte[]> rememberedPeers) {}

    public Membership(Ports ports, Parts parts) {
        this.ports = ports;
        this.announced = new AnnouncedState(
                parts.identity(),
                parts.publisher(),
                new AnnouncedLogPosition(ports.startupLogPosition(), ports.syncedLogPosition()));
        this.parts = parts;
        this.stallDetector =
                new StallDetector(ports.viewPorts(), ports.watched(), this::onHealth, parts.publisher()::setStuck);
        this.driver = new GossipDriver(ports.viewPorts(), ports.transport(), parts.identity(), this::onEffect);
        this.reports = new MemberReports(driver);
        this.peers = new PeerTracker(parts, ports.transport(), driver);
        this.gossipMetrics = new GossipMetrics(ports.metrics());
        this.generations = new GenerationUpdater(
                parts, this::marks, () -> reports.newestEpoch(knownRing), this::onGenerationDurable, ports.fatal());
        this.reconnection =
                new ReconnectionCheck(ports, parts, parts.identity().current().bootCounter() > 1);
        this.otherClusters = new OtherClusterMonitor(
                ports.viewPorts(), parts.publisher().controlViews(), reports, parts.publisher()::setOtherClusters);
        ports.transport().onOtherCluster(otherClusters);
        parts.handshakePolicy().setMembership(this);
        parts.publisher().setLivenessSource(this::liveness);
        parts.publisher().setMemberSource(this::member, driver::isIsolated, parts.events());
        parts.publisher().onWriteBlocksChanged(this::publishMeta);
    }

    /** Sets the listener. Call before starting. */
    public void setListener(Listener newListener) {
        listener = newListener;
    }

    /** Starts monitoring the event loops. */
    public void start(NodeProfile profile) {
        announced.start(profile);
        stallDetector.start();
    }

    /** Joins the cluster's gossip once the first ring is known. */
    public void join(KnownRing firstRing, JoinParameters parameters) {
        List<RememberedMember> remembered = peers.store().load(parameters.rememberedPeers());
        knownRing = firstRing;
        peers.setRing(firstRing.ring());
        InitialIdentity self = new InitialIdentity(
                new io.gramme.gossip.ClusterId(
                        firstRing.ring().shape().cluster().high(),
                        firstRing.ring().shape().cluster().low()),
                GossipConversions.toGossip(parts.identity().process()),
                announced.announce(knownRing),
                marks());
        Randomness randomness = ports.randomness().fork("gossip");
        Gossip machine = new Gossip(parameters.config(), self, parameters.secrets(), randomness::nextInt);
        parts.publisher().setRing(firstRing.ring());
        List<io.gramme.gossip.Address> seeds =
                parameters.seeds().stream().map(GossipConversions::toGossip).toList();
        driver.start(machine, (gossip, now) -> gossip.onStart(now, seeds, remembered));
        publishRing();
        JoinNotices.report(parts.events(), firstRing.ring(), self(), profile());
        if (firstRing.ring().members().all().stream()
                .allMatch(member -> member.id().equals(self()))) {
            parts.publisher().setWriteBlock(WriteBlock.NO_PEER_RESPONSE, false);
        } else {
            ports.viewPorts()
                    .timers()
                    .schedule(
                            FIRST_REPLY_TIMEOUT_MILLIS,
                            () -> parts.publisher().setWriteBlock(WriteBlock.NO_PEER_RESPONSE, false));
        }
        peers.store().start(nowMillis());
        reconnection.start();
        tick();
    }

    /** Applies a newer ring. */
    public void onRing(KnownRing newer) {
        if (knownRing != null && !isRemovedFrom(knownRing.ring()) && isRemovedFrom(newer.ring())) {
            JoinNotices.reportRemoval(parts.events());
        }
        knownRing = newer;
        peers.setRing(newer.ring());
        parts.publisher().setRing(newer.ring());
        if (driver.machine() != null) {
            publishRing();
            peers.store().saveIdentities();
            if (announced.onRing(newer, nowMillis())) {
                publishMeta();
            }
        }
    }

    private boolean isRemovedFrom(Ring ring) {
        return ring.members().hasDeparted(self());
    }

    /** Call before proposing a ring, because a proposer must announce its rings without delay. */
    public void onProposal(Epoch next) {
        if (announced.onProposal(next)) {
            publishMeta();
        }
    }

    private void publishRing() {
        Ring ring = Invariants.checkNotNull(knownRing, "joined without a ring").ring();
        Members members = ring.members();
        peers.regions().onRing(ring, profile());
        driver.dispatch((gossip, now) -> gossip.onRingMembers(
                now,
                members.all().stream()
                        .map(member -> GossipConversions.toGossip(member.id()))
                        .toList()));
        driver.dispatch((gossip, now) -> gossip.onBanned(
                now,
                members.departed().stream()
                        .map(departed -> GossipConversions.toGossip(departed.id()))
                        .toList()));
    }

    /** Sets or clears a gossiped condition that is not derived from a write block. */
    public void onCondition(Condition condition, boolean active) {
        if (announced.set(condition, active)) {
            publishMeta();
            parts.publisher().publish();
        }
    }

    /** Gossips an announcement to the cluster. */
    public void announce(Announcement announcement) {
        driver.dispatch((gossip, now) -> gossip.onAnnounce(now, announcement));
    }

    /** Announces a graceful stop. Keep the node running for about a second so that the message spreads. */
    public void leave() {
        driver.dispatch((gossip, now) -> gossip.onLeave(now));
    }

    /** Stops sending and receiving gossip. */
    public void stop() {
        stopped = true;
        stallDetector.stop();
        reconnection.stop();
        peers.stop();
        driver.stop();
    }

    /** Returns all known members, including this node, by ascending id; empty before the cluster is known. */
    public List<MemberView> members() {
        return reports.members();
    }

    public Optional<MemberView> member(NodeId node) {
        return reports.member(node);
    }

    /** Returns what the members report about themselves. */
    public MemberReports reports() {
        return reports;
    }

    /** Returns the handler of a restored or damaged disk. */
    public GenerationUpdater generations() {
        return generations;
    }

    /** The current ring on this node, or {@code null} before the cluster is known. */
    public @Nullable Ring ring() {
        return knownRing == null ? null : knownRing.ring();
    }

    /** Returns the failure detector's verdict on a node. */
    public Liveness liveness(NodeId node) {
        return member(node).map(state -> Liveness.of(state.state())).orElse(Liveness.UNKNOWN);
    }

    /** Returns the epoch that a member reports. */
    public static Epoch epochOf(MemberView member) {
        return GossipConversions.epoch(member.meta().ring());
    }

    /** Converts a member's id to the ring module's type. */
    public static NodeId idOf(MemberView member) {
        return GossipConversions.fromGossip(member.node());
    }

    /** This node's display name: its configured name, unless a ring member already has that name. */
    public String displayName() {
        return announced.name(knownRing);
    }

    /** This node's configured name and addresses. Available after {@link #start}. */
    public NodeProfile profile() {
        return announced.profile();
    }

    /** The check of the connections to and from the other members after a restart. */
    public ReconnectionCheck reconnection() {
        return reconnection;
    }

    /** This disk's generation, counter range end and log position. */
    public Hello.Disk disk() {
        DiskWatermarks marks = marks();
        return new Hello.Disk(marks.generation(), marks.counterRangeEnd(), marks.logSequence());
    }

    /** Passes the latest durable counter range end and log sequence to gossip, which adds them to every packet. */
    public void publishWatermarks() {
        driver.dispatch((gossip, now) -> gossip.onMarks(now, marks()));
    }

    private void tick() {
        if (stopped) {
            return;
        }
        publishWatermarks();
        if (announced.isRingAnnouncementDue(nowMillis(), this::members)) {
            publishMeta();
        }
        gossipMetrics.report(driver.machine(), knownRing);
        peers.store().onTick(nowMillis());
        otherClusters.onTick();
        onCondition(Condition.CUT_LINK, parts.publisher().current().hasCutLink());
        generations.onTick(nowMillis(), hasPeerOrIsSoleMember(), this::publishMeta);
        ports.viewPorts().timers().schedule(TICK_MILLIS, this::tick);
    }

    /** Whether another member is alive or this node is the only member. */
    private boolean hasPeerOrIsSoleMember() {
        return reports.addresses().size() > 1
                || (knownRing != null && knownRing.ring().members().all().size() == 1);
    }

    /** Persists the known state of the ring members. Also call this before stopping. */
    public void savePeers() {
        peers.store().save();
    }

    private DiskWatermarks marks() {
        return announced.watermarks(nowMillis());
    }

    private void publishMeta() {
        driver.dispatch((gossip, now) -> gossip.onMeta(now, announced.announce(knownRing)));
    }

    private void onHealth(boolean healthy) {
        if (!healthy) {
            parts.events().reportAlarm("an event loop or the disk has stalled; not responding to probes");
        }
        driver.onHealth(healthy);
    }

    /** Whether a responsive peer has noticed a lasting stall of this node, which need not be a member. */
    public boolean isAccusedOfStall() {
        Gossip gossip = driver.machine();
        return stallDetector.isStuck() && gossip != null && gossip.isAccused();
    }

    private void onEffect(Effect effect) {
        switch (effect.kind()) {
            case RESTORED_DISK_DETECTED -> generations.onRestoreDetected((Effect.RestoredDiskDetected) effect);
            case REFUSED -> generations.onRefused((Effect.Refused) effect);
            case IDENTITY_CONFLICT -> peers.onIdentityConflict((Effect.IdentityConflict) effect);
            case FOREIGN_CLUSTER_DETECTED -> peers.onForeignCluster((Effect.ForeignClusterDetected) effect);
            case MEMBER_CHANGED -> onMemberChanged((Effect.MemberChanged) effect);
            case MEMBER_FORGOTTEN -> peers.onForgotten(((Effect.MemberForgotten) effect).last());
            case ANNOUNCEMENT_CHANGED -> {
                Effect.AnnouncementChanged changed = (Effect.AnnouncementChanged) effect;
                listener.onAnnouncement(changed.announcement(), GossipConversions.fromGossip(changed.from()));
            }
            default -> throw new IllegalStateException("effect must be handled by the driver: " + effect.kind());
        }
    }

    private void onMemberChanged(Effect.MemberChanged change) {
        MemberView after = change.after();
        peers.reportLiveness(change);
        if (after.state() == MemberState.ALIVE) {
            announced.onMemberAlive(nowMillis());
            parts.publisher().setWriteBlock(WriteBlock.NO_PEER_RESPONSE, false);
        }
        peers.onMemberChanged(change);
        Epoch epoch = epochOf(after);
        if (!epoch.equals(Epoch.NONE)) {
            listener.onRingAnnounced(idOf(after), epoch, after.meta().ring().hash());
        }
    }

    private void onGenerationDurable(DiskIdentity identity) {
        driver.dispatch((gossip, now) -> gossip.onNewGeneration(now, identity.bootCounter(), marks()));
        listener.onNewGeneration(identity);
    }

    /** This node's id. */
    public NodeId self() {
        return parts.identity().current().node();
    }

    private long nowMillis() {
        return ports.viewPorts().clock().monotonicMillis();
    }
}
