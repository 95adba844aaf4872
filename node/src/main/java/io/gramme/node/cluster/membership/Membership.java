package io.gramme.node.cluster.membership;

import io.gramme.gossip.Announcement;
import io.gramme.gossip.DiskWatermarks;
import io.gramme.gossip.Effect;
import io.gramme.gossip.Gossip;
import io.gramme.gossip.GossipConfig;
import io.gramme.gossip.InitialIdentity;
import io.gramme.gossip.MemberFlag;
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
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.Members;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes this node's state by gossip and applies its peers' updates. Gossip starts once the cluster is known; until
 * then the node only replies to TCP pings. Confined to the control loop.
 */
public final class Membership {
    private static final long TICK_MILLIS = 1_000;
    private static final long FIRST_REPLY_TIMEOUT_MILLIS = 2_000;

    private final Ports ports;
    private final Parts parts;
    private final StallDetector stallDetector;
    private final GossipDriver driver;
    private final PeerAddressBook peers;
    private final PeerRegions regions;
    private final KnownPeerStore peerStore;
    private final GossipMetrics gossipMetrics;
    private final GenerationUpdater generations;
    private final AnnouncedState announced;
    private final ReconnectionCheck reconnection;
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
        this.peers = new PeerAddressBook(parts.identity().current().node(), ports.transport());
        this.regions = new PeerRegions(self(), driver, peers);
        this.peerStore = new KnownPeerStore(self(), parts.knownPeerWriter(), parts.events(), this::knownPeers);
        this.gossipMetrics = new GossipMetrics(ports.metrics());
        this.generations = new GenerationUpdater(parts, this::onGenerationDurable, ports.fatal());
        this.reconnection =
                new ReconnectionCheck(ports, parts, parts.identity().current().bootCounter() > 1);
        ports.transport()
                .onOtherCluster(new OtherClusterMonitor(
                        ports.viewPorts(), parts.publisher().controlViews(), parts.publisher()::setOtherClusters));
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
        List<RememberedMember> remembered = peerStore.load(parameters.rememberedPeers());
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
        peerStore.start(nowMillis());
        reconnection.start();
        tick();
    }

    /** Applies a newer ring. */
    public void onRing(KnownRing newer) {
        knownRing = newer;
        peers.setRing(newer.ring());
        parts.publisher().setRing(newer.ring());
        if (driver.machine() != null) {
            publishRing();
            peerStore.saveIdentities();
            if (announced.onRing(newer, nowMillis())) {
                publishMeta();
            }
        }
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
        regions.onRing(ring, profile());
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

    /** Treats the disk as restored because it has lost durable data. */
    public void onDamage() {
        generations.onDamage(marks().generation(), newestEpoch());
    }

    /** Handles a data directory that was restored from a snapshot. */
    public void onSnapshotRestored() {
        generations.onSnapshotRestored();
    }

    /** Prepares a recovery without other members. Runs {@code onMayVote} once this node may vote in the new term. */
    public void onRecovery(Runnable onMayVote) {
        generations.onPeersDeclaredLost(newestEpoch(), onMayVote);
    }

    /** Sets or clears a gossiped condition that is not derived from a write block. */
    public void onCondition(Condition condition, boolean active) {
        if (announced.set(condition, active)) {
            publishMeta();
            parts.publisher().publish();
        }
    }

    /** Returns the names of the live nodes that store keys but are not ring members. */
    public List<String> unjoinedWithKeys() {
        return GossipConversions.namesWithFlag(members(), MemberFlag.SEATLESS_DATA);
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
        driver.stop();
    }

    /** Returns all known members, including this node, by ascending id; empty before the cluster is known. */
    public List<MemberView> members() {
        Gossip machine = driver.machine();
        return machine == null ? List.of() : machine.members();
    }

    public Optional<MemberView> member(NodeId node) {
        Gossip machine = driver.machine();
        return machine == null ? Optional.empty() : machine.member(GossipConversions.toGossip(node));
    }

    /** The current ring on this node, or {@code null} before the cluster is known. */
    public @Nullable Ring ring() {
        return knownRing == null ? null : knownRing.ring();
    }

    /** Returns the failure detector's verdict on a node. */
    public Liveness liveness(NodeId node) {
        return member(node).map(state -> Liveness.of(state.state())).orElse(Liveness.UNKNOWN);
    }

    /** Whether a node reports that it runs on a restored disk. */
    public boolean isRestored(NodeId node) {
        return member(node).map(state -> state.meta().has(MemberFlag.RESTORED)).orElse(false);
    }

    /** A member and the ring epoch that it reports. */
    public record RingHolder(NodeId node, Epoch epoch) {}

    /** Whether a node reports that it cannot vote on the next ring because its disk was restored. */
    public boolean isAbstaining(NodeId node) {
        return member(node)
                .map(state -> state.meta().has(MemberFlag.ABSTAINS_AS_VOTER))
                .orElse(false);
    }

    /** Returns the live members that report a newer epoch, by ascending id. */
    public List<RingHolder> membersWithRingAfter(Epoch epoch) {
        return members().stream()
                .filter(member ->
                        member.state() == MemberState.ALIVE && epochOf(member).isAfter(epoch))
                .map(member -> new RingHolder(idOf(member), epochOf(member)))
                .toList();
    }

    public List<NodeId> membersWithoutDatagrams() {
        return GossipConversions.withoutDatagrams(members());
    }

    /** Returns the addresses that the live members advertise. */
    public Map<NodeId, Addresses> addresses() {
        return GossipConversions.addresses(members());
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
        peerStore.onTick(nowMillis());
        generations.onTick(nowMillis(), hasPeerOrIsSoleMember(), newestEpoch(), this::publishMeta);
        ports.viewPorts().timers().schedule(TICK_MILLIS, this::tick);
    }

    /** Whether another member is alive or this node is the only member. */
    private boolean hasPeerOrIsSoleMember() {
        return addresses().size() > 1
                || (knownRing != null && knownRing.ring().members().all().size() == 1);
    }

    /** Persists the known state of the ring members. Also call this before stopping. */
    public void savePeers() {
        peerStore.save();
    }

    private KnownPeerStore.@Nullable Snapshot knownPeers() {
        Gossip machine = driver.machine();
        KnownRing ring = knownRing;
        return machine == null || ring == null || stopped
                ? null
                : new KnownPeerStore.Snapshot(ring.ring(), machine.highestMarks(), peers);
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
            case RESTORED_DISK_DETECTED -> {
                Effect.RestoredDiskDetected restored = (Effect.RestoredDiskDetected) effect;
                generations.onStaleDisk(
                        restored.reported().bootCounter(), restored.reported().marks(), marks(), newestEpoch());
            }
            case REFUSED -> onRefused((Effect.Refused) effect);
            case IDENTITY_CONFLICT ->
                parts.events().reportAlarm(GossipAlarms.describe((Effect.IdentityConflict) effect));
            case FOREIGN_CLUSTER_DETECTED ->
                parts.events().reportAlarm(GossipAlarms.describe((Effect.ForeignClusterDetected) effect));
            case MEMBER_CHANGED -> onMemberChanged((Effect.MemberChanged) effect);
            case MEMBER_FORGOTTEN -> onForgotten(((Effect.MemberForgotten) effect).last());
            case ANNOUNCEMENT_CHANGED -> {
                Effect.AnnouncementChanged changed = (Effect.AnnouncementChanged) effect;
                listener.onAnnouncement(changed.announcement(), GossipConversions.fromGossip(changed.from()));
            }
            default -> throw new IllegalStateException("effect must be handled by the driver: " + effect.kind());
        }
    }

    private void onRefused(Effect.Refused refused) {
        if (refused.verdict() == Effect.CloneVerdict.RESTORED) {
            generations.onStaleDisk(refused.known().bootCounter(), marks(), marks(), newestEpoch());
            return;
        }
        ports.fatal()
                .onFatal(
                        "another process, " + refused.known() + ", runs as this node: the data directory is a copy;"
                                + " empty it so that this node gets its own identity",
                        new IllegalStateException("refused by " + refused.reporter()));
    }

    private void onMemberChanged(Effect.MemberChanged change) {
        MemberView after = change.after();
        MemberView before = change.before();
        if (before == null || before.state() != after.state()) {
            parts.events()
                    .reportLiveness(
                            after.meta().name() + " (" + after.meta().peerAddress() + ")", Liveness.of(after.state()));
        }
        if (after.state() == MemberState.ALIVE) {
            announced.onMemberAlive(nowMillis());
            parts.publisher().setWriteBlock(WriteBlock.NO_PEER_RESPONSE, false);
        }
        regions.onMember(after);
        peers.setAddress(
                idOf(after), GossipConversions.toPeerAddress(after.meta().peerAddress()));
        if (before == null || !before.process().equals(after.process())) {
            peerStore.saveIdentities();
            if (before != null && after.state() == MemberState.ALIVE) {
                ports.transport().onPeerRestarted(idOf(after), after.process().bootCounter());
            }
        }
        parts.publisher().publish();
        Epoch epoch = epochOf(after);
        if (!epoch.equals(Epoch.NONE)) {
            listener.onRingAnnounced(idOf(after), epoch, after.meta().ring().hash());
        }
    }

    private void onForgotten(MemberView last) {
        peers.remove(idOf(last));
        regions.forget(idOf(last));
        parts.publisher().publish();
        KnownRing ring = knownRing;
        boolean hasDeparted = ring != null && ring.ring().members().hasDeparted(idOf(last));
        parts.events()
                .report(last.meta().name()
                        + (hasDeparted
                                ? " has left the ring"
                                : " was removed from the member list after a long absence"));
    }

    private void onGenerationDurable(DiskIdentity identity) {
        driver.dispatch((gossip, now) -> gossip.onNewGeneration(now, identity.bootCounter(), marks()));
        listener.onNewGeneration(identity);
    }

    private long newestEpoch() {
        long localEpoch = knownRing == null ? 0 : knownRing.ring().epoch().packed();
        return members().stream().mapToLong(member -> epochOf(member).packed()).reduce(localEpoch, Math::max);
    }

    /** This node's id. */
    public NodeId self() {
        return parts.identity().current().node();
    }

    private long nowMillis() {
        return ports.viewPorts().clock().monotonicMillis();
    }
}
