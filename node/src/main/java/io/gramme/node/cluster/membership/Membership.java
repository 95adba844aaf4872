package io.gramme.node.cluster.membership;

import io.gramme.gossip.Announcement;
import io.gramme.gossip.Effect;
import io.gramme.gossip.Gossip;
import io.gramme.gossip.GossipConfig;
import io.gramme.gossip.Marks;
import io.gramme.gossip.MemberFlag;
import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
import io.gramme.gossip.RememberedMember;
import io.gramme.gossip.Secrets;
import io.gramme.gossip.Self;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SerialExecutor;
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
    private static final long UNANSWERED_MILLIS = 2_000;

    private final Ports ports;
    private final Parts parts;
    private final StallDetector health;
    private final GossipDriver driver;
    private final PeerAddressBook peers;
    private final PeerRegions regions;
    private final KnownPeerStore peerStore;
    private final GossipCounts gossipCounts;
    private final GenerationUpdater generations;
    private final AnnouncedState announced;
    private final ReconnectionCheck reconnection;
    private Listener listener = new Listener() {};
    private @Nullable KnownRing known;
    private boolean stopped;

    /**
     * The external dependencies.
     *
     * @param view the clock, the control loop's timers and the shards' event loops
     * @param watched the executors that must stay responsive for this node to be healthy
     * @param opened the end of the value log at startup; called on the control loop
     * @param synced the last fsynced sequence of the value log; called on the control loop
     */
    public record Ports(
            ClusterViewPublisher.Ports view,
            List<SerialExecutor> watched,
            NodeTransport transport,
            Randomness randomness,
            LongSupplier opened,
            LongSupplier synced,
            MembershipMetrics metrics,
            FatalHandler fatal) {}

    /**
     * The collaborating components.
     *
     * @param remembered persists the known ring members across restarts
     */
    public record Parts(
            LocalIdentity identity,
            MemberHandshakePolicy handshakePolicy,
            ClusterViewPublisher publisher,
            ClusterEvents events,
            CellWriter remembered) {}

    /** Receives updates from gossip. Called on the control loop. */
    public interface Listener {
        /** A member reported that it has a ring with this epoch and hash. */
        default void onRingAnnounced(NodeId member, Epoch epoch, long hash) {}

        /** Another member's announcement superseded the known one. */
        default void onAnnouncement(Announcement announcement, NodeId from) {}

        /** This directory counts as restored. The identity holds the new generation, which is already durable. */
        default void onIdentityRaised(DiskIdentity identity) {}
    }

    /**
     * The parameters for joining the cluster's gossip.
     *
     * @param seeds the configured seed addresses
     * @param rememberedPeers the contents of {@link Parts#remembered} at startup, if any
     */
    public record Joining(
            GossipConfig config, Secrets secrets, List<PeerAddress> seeds, Optional<byte[]> rememberedPeers) {}

    public Membership(Ports ports, Parts parts) {
        this.ports = ports;
        this.announced = new AnnouncedState(
                parts.identity(), parts.publisher(), new AnnouncedLogPosition(ports.opened(), ports.synced()));
        this.parts = parts;
        this.health = new StallDetector(ports.view(), ports.watched(), this::onHealth);
        this.driver = new GossipDriver(ports.view(), ports.transport(), parts.identity(), this::onEffect);
        this.peers = new PeerAddressBook(parts.identity().current().node(), ports.transport());
        this.regions = new PeerRegions(self(), driver, peers);
        this.peerStore = new KnownPeerStore(self(), parts.remembered(), parts.events(), this::knownPeers);
        this.gossipCounts = new GossipCounts(ports.metrics());
        this.generations = new GenerationUpdater(parts, this::onRaised, ports.fatal());
        this.reconnection =
                new ReconnectionCheck(ports, parts, parts.identity().current().bootCounter() > 1);
        ports.transport()
                .onOtherCluster(new OtherClusterMonitor(
                        ports.view(), parts.publisher().controlViews(), parts.publisher()::otherClusters));
        parts.handshakePolicy().knows(this);
        parts.publisher().livenessFrom(this::liveness);
        parts.publisher().membersFrom(this::member, driver::isIsolated, parts.events());
        parts.publisher().onWriteBlocks(this::publishMeta);
    }

    /** Sets the listener. Call before starting. */
    public void listener(Listener newListener) {
        listener = newListener;
    }

    /** Starts monitoring the event loops. */
    public void start(NodeProfile own) {
        announced.start(own);
        health.start();
    }

    /** Joins the cluster's gossip once the first ring is known. */
    public void join(KnownRing first, Joining joining) {
        List<RememberedMember> remembered = peerStore.load(joining.rememberedPeers());
        known = first;
        peers.ring(first.ring());
        Self self = new Self(
                new io.gramme.gossip.ClusterId(
                        first.ring().shape().cluster().high(),
                        first.ring().shape().cluster().low()),
                GossipConversions.gossip(parts.identity().process()),
                announced.meta(known),
                marks());
        Randomness chance = ports.randomness().fork("gossip");
        Gossip machine = new Gossip(joining.config(), self, joining.secrets(), chance::nextInt);
        parts.publisher().ring(first.ring());
        List<io.gramme.gossip.Address> seeds =
                joining.seeds().stream().map(GossipConversions::gossip).toList();
        driver.start(machine, (gossip, now) -> gossip.onStart(now, seeds, remembered));
        publishRing();
        JoinNotices.report(parts.events(), first.ring(), self(), profile());
        if (first.ring().members().all().stream().allMatch(member -> member.id().equals(self()))) {
            parts.publisher().setWriteBlock(WriteBlock.UNANSWERED, false);
        } else {
            ports.view()
                    .timers()
                    .schedule(UNANSWERED_MILLIS, () -> parts.publisher().setWriteBlock(WriteBlock.UNANSWERED, false));
        }
        peerStore.begin(now());
        reconnection.start();
        tick();
    }

    /** Applies a newer ring. */
    public void onRing(KnownRing newer) {
        known = newer;
        peers.ring(newer.ring());
        parts.publisher().ring(newer.ring());
        if (driver.machine() != null) {
            publishRing();
            if (announced.onRing(newer, now())) {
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
        Ring ring = Invariants.present(known, "joined without a ring").ring();
        Members members = ring.members();
        regions.onRing(ring, profile());
        driver.on((gossip, now) -> gossip.onRingMembers(
                now,
                members.all().stream()
                        .map(member -> GossipConversions.gossip(member.id()))
                        .toList()));
        driver.on((gossip, now) -> gossip.onBanned(
                now,
                members.departed().stream()
                        .map(gone -> GossipConversions.gossip(gone.id()))
                        .toList()));
    }

    /** Treats the disk as restored because it has lost durable data. */
    public void onDamage() {
        generations.onLaterState(parts.identity().current().bootCounter(), marks(), marks(), newestEpoch());
    }

    /** Handles a data directory that was restored from a snapshot. */
    public void onSnapshotRestored() {
        generations.onSnapshot();
    }

    /** Prepares a recovery without the other members. Runs {@code make} once this node may vote in the new term. */
    public void onRecovery(Runnable make) {
        generations.onAlone(newestEpoch(), make);
    }

    /** Sets or clears a gossiped condition that is not derived from a write block. */
    public void onCondition(Condition condition, boolean holds) {
        if (announced.set(condition, holds)) {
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
        driver.on((gossip, now) -> gossip.onAnnounce(now, announcement));
    }

    /** Announces a graceful stop. Keep the node running for about a second so that the message spreads. */
    public void leave() {
        driver.on((gossip, now) -> gossip.onLeave(now));
    }

    /** Stops sending and receiving gossip. */
    public void stop() {
        stopped = true;
        health.stop();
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
        return machine == null ? Optional.empty() : machine.member(GossipConversions.gossip(node));
    }

    /** The current ring on this node, or {@code null} before the cluster is known. */
    public @Nullable Ring ring() {
        return known == null ? null : known.ring();
    }

    /** Returns the failure detector's verdict on a node. */
    public Liveness liveness(NodeId node) {
        return member(node).map(one -> Liveness.of(one.state())).orElse(Liveness.UNKNOWN);
    }

    /** Whether a node reports that it runs on a restored disk. */
    public boolean isRestored(NodeId node) {
        return member(node).map(one -> one.meta().has(MemberFlag.RESTORED)).orElse(false);
    }

    /** A member and the ring epoch that it reports. */
    public record RingHolder(NodeId node, Epoch epoch) {}

    /** Whether a node reports that it cannot vote on the next ring because its disk was restored. */
    public boolean isWithoutVote(NodeId node) {
        return member(node).map(one -> one.meta().has(MemberFlag.NO_VOTE)).orElse(false);
    }

    /** Returns the live members that report a newer epoch, by ascending id. */
    public List<RingHolder> holdersAfter(Epoch epoch) {
        return members().stream()
                .filter(member ->
                        member.state() == MemberState.ALIVE && epochOf(member).isAfter(epoch))
                .map(member -> new RingHolder(idOf(member), epochOf(member)))
                .toList();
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
        return GossipConversions.ring(member.node());
    }

    /** This node's display name: its configured name, unless a ring member already has that name. */
    public String displayName() {
        return announced.name(known);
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
        Marks marks = marks();
        return new Hello.Disk(marks.generation(), marks.counterRangeEnd(), marks.logSequence());
    }

    /** Passes the latest durable counter range end and log sequence to gossip, which adds them to every packet. */
    public void onMarks() {
        driver.on((gossip, now) -> gossip.onMarks(now, marks()));
    }

    private void tick() {
        if (stopped) {
            return;
        }
        onMarks();
        if (announced.isRingDue(now(), this::members)) {
            publishMeta();
        }
        gossipCounts.report(driver.machine(), known);
        peerStore.onTick(now());
        generations.onTick(now(), hasPeerOrIsSoleMember(), newestEpoch(), this::publishMeta);
        ports.view().timers().schedule(TICK_MILLIS, this::tick);
    }

    /** Whether another member is alive or this node is the only member. */
    private boolean hasPeerOrIsSoleMember() {
        return addresses().size() > 1
                || (known != null && known.ring().members().all().size() == 1);
    }

    /** Persists the known state of the ring members. Also call this before stopping. */
    public void remember() {
        peerStore.save();
    }

    private KnownPeerStore.@Nullable Known knownPeers() {
        Gossip machine = driver.machine();
        KnownRing ring = known;
        return machine == null || ring == null || stopped
                ? null
                : new KnownPeerStore.Known(ring.ring(), machine.greatest(), peers);
    }

    private Marks marks() {
        return announced.marks(now());
    }

    private void publishMeta() {
        driver.on((gossip, now) -> gossip.onMeta(now, announced.meta(known)));
    }

    private void onHealth(boolean healthy) {
        if (!healthy) {
            parts.events().alarm("event loop or log writer stalled for 1 s; not responding to probes");
        }
        driver.onHealth(healthy);
    }

    private void onEffect(Effect effect) {
        switch (effect.kind()) {
            case TOLD_OF_GREATER_SELF -> {
                Effect.RestoredDiskDetected restored = (Effect.RestoredDiskDetected) effect;
                generations.onLaterState(
                        restored.reported().bootCounter(), restored.reported().marks(), marks(), newestEpoch());
            }
            case REFUSED -> onRefused((Effect.Refused) effect);
            case IDENTITY_CONFLICT -> {
                Effect.IdentityConflict conflict = (Effect.IdentityConflict) effect;
                parts.events()
                        .alarm("two processes run as node " + conflict.known().node() + ": " + conflict.known()
                                + " and "
                                + conflict.joiningNode() + ", which receives the verdict " + conflict.verdict()
                                + "; a data directory was copied");
            }
            case OTHER_CLUSTER_MET -> {
                Effect.ForeignClusterDetected foreign = (Effect.ForeignClusterDetected) effect;
                parts.events()
                        .alarm("ignoring packets of another cluster, " + foreign.cluster() + ", from " + foreign.from()
                                + "; check the seeds of both clusters");
            }
            case MEMBER_CHANGED -> onMemberChanged((Effect.MemberChanged) effect);
            case MEMBER_FORGOTTEN -> onForgotten(((Effect.MemberForgotten) effect).last());
            case ANNOUNCEMENT_CHANGED -> {
                Effect.AnnouncementChanged changed = (Effect.AnnouncementChanged) effect;
                listener.onAnnouncement(changed.announcement(), GossipConversions.ring(changed.from()));
            }
            default -> throw new IllegalStateException("effect must be handled by the driver: " + effect.kind());
        }
    }

    private void onRefused(Effect.Refused refused) {
        if (refused.verdict() == Effect.Verdict.RESTORED) {
            generations.onLaterState(refused.known().bootCounter(), marks(), marks(), newestEpoch());
            return;
        }
        ports.fatal()
                .onFatal(
                        "another process, " + refused.known() + ", runs as this node: the data directory is a copy;"
                                + " empty it so that this node gets its own identity",
                        new IllegalStateException("refused by " + refused.by()));
    }

    private void onMemberChanged(Effect.MemberChanged change) {
        MemberView after = change.after();
        MemberView before = change.before();
        if (before == null || before.state() != after.state()) {
            parts.events().member(after.meta().name() + " (" + after.meta().peer() + ")", Liveness.of(after.state()));
        }
        if (after.state() == MemberState.ALIVE) {
            announced.onMemberAlive(now());
            parts.publisher().setWriteBlock(WriteBlock.UNANSWERED, false);
        }
        regions.onMember(after);
        peers.learn(
                GossipConversions.ring(after.node()),
                GossipConversions.transport(after.meta().peer()));
        if (before == null || !before.process().equals(after.process())) {
            peerStore.saveRuns();
            if (before != null && after.state() == MemberState.ALIVE) {
                ports.transport().restarted(idOf(after), after.process().bootCounter());
            }
        }
        parts.publisher().publish();
        Epoch epoch = epochOf(after);
        if (!epoch.equals(Epoch.NONE)) {
            listener.onRingAnnounced(
                    GossipConversions.ring(after.node()),
                    epoch,
                    after.meta().ring().hash());
        }
    }

    private void onForgotten(MemberView last) {
        peers.forget(idOf(last));
        regions.forget(idOf(last));
        parts.publisher().publish();
        KnownRing ring = known;
        boolean left = ring != null && ring.ring().members().hasDeparted(GossipConversions.ring(last.node()));
        parts.events()
                .report(last.meta().name()
                        + (left ? " has left the ring" : " was removed from the member list after a long absence"));
    }

    private void onRaised(DiskIdentity identity) {
        driver.on((gossip, now) -> gossip.onIdentityRaised(now, identity.bootCounter(), marks()));
        listener.onIdentityRaised(identity);
    }

    private long newestEpoch() {
        long own = known == null ? 0 : known.ring().epoch().packed();
        return members().stream().mapToLong(member -> epochOf(member).packed()).reduce(own, Math::max);
    }

    /** This node's id. */
    public NodeId self() {
        return parts.identity().current().node();
    }

    private long now() {
        return ports.view().clock().monotonicMillis();
    }
}
