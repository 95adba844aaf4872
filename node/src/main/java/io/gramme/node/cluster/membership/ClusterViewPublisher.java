package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberFlag;
import io.gramme.gossip.MemberView;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView.PeerView;
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Assembles this node's knowledge of the cluster and publishes it to every shard as an immutable {@link ClusterView}.
 * Changes within one event loop iteration produce one view. Confined to the control loop.
 */
public final class ClusterViewPublisher {
    /** How long a failed request counts against a peer. */
    private static final long FAILURE_TTL_MILLIS = 1_000;

    private static final long CHECK_INTERVAL_MILLIS = 500;

    /** Two probe rounds after the first response, in which peers can report a later state of this disk. */
    private static final long DISK_CONFIRM_MILLIS = 2_000;

    private final Ports ports;
    private final NodeId self;
    private final List<ShardViews> shards = new ArrayList<>();
    private final Map<NodeId, Long> failedAtMillis = new HashMap<>();
    private final PeerProblemDetector detector = new PeerProblemDetector();
    private final Set<WriteBlock> writeBlocks = EnumSet.of(WriteBlock.NO_COUNTER_RANGE, WriteBlock.NO_PEER_RESPONSE);
    private Function<NodeId, Liveness> liveness = node -> Liveness.UNKNOWN;
    private Function<NodeId, Optional<MemberView>> members = node -> Optional.empty();
    private @Nullable ConnectivityMonitor connectivity;
    private BiConsumer<Epoch, NodeId> onRingRequested = (epoch, from) -> {};
    private RingDeltaListener onRingOffered = (epoch, delta, from) -> {};
    private Runnable onWriteBlocksChanged = () -> {};
    private @Nullable Ring ring;
    private OtherClusterEvidence otherClusters = OtherClusterEvidence.NONE;
    private boolean diskConfirmed;
    private boolean stuck;
    private boolean publishScheduled;

    /**
     * The dependencies.
     *
     * @param loops the shards' event loops; the first is the control loop
     */
    public record Ports(Clock clock, Timers timers, List<SerialExecutor> loops) {
        SerialExecutor control() {
            return loops.get(0);
        }
    }

    /** @param newDisk the data directory has never been started, so no peer can know a later state of it */
    public ClusterViewPublisher(Ports ports, NodeId self, boolean newDisk) {
        this.ports = ports;
        this.self = self;
        this.diskConfirmed = newDisk;
        ClusterView initialView = new ClusterView(
                null,
                self,
                Map.of(),
                new ClusterView.LocalState(false, newDisk, !newDisk, "", Map.of(), List.of(), otherClusters, Set.of()));
        ports.loops().forEach(loop -> shards.add(new ShardViews(this, initialView)));
    }

    /** Returns a shard's views, for use on its event loop. */
    public ClusterViews views(int shard) {
        return shards.get(shard);
    }

    /** Returns the control loop's views, for use on that loop. */
    public ClusterViews controlViews() {
        return views(0);
    }

    /** Returns the newest view that the control loop has received. Call on that loop. */
    public ClusterView current() {
        return controlViews().current();
    }

    /** Sets the source of the failure detector's verdicts. */
    void setLivenessSource(Function<NodeId, Liveness> source) {
        liveness = source;
    }

    /**
     * Sets the source of the members' gossip state, including this node's.
     *
     * @param isIsolated whether no packets arrive from any member
     * @param events receives an event when a problem with a peer begins or ends
     */
    void setMemberSource(
            Function<NodeId, Optional<MemberView>> source, BooleanSupplier isIsolated, ClusterEvents events) {
        members = source;
        connectivity = new ConnectivityMonitor(source, isIsolated, events);
    }

    /** Sets the listener that is called when a peer reports a newer ring. */
    public void setRingRequestListener(BiConsumer<Epoch, NodeId> listener) {
        onRingRequested = listener;
    }

    /** Sets the listener that is called after every change of {@link #writeBlocks()}. */
    void onWriteBlocksChanged(Runnable listener) {
        onWriteBlocksChanged = listener;
    }

    /** Publishes a newer ring. */
    public void setRing(Ring newest) {
        boolean isFirstRing = ring == null;
        ring = newest;
        detector.retainOnly(newest.members().all().stream().map(Member::id).toList());
        if (isFirstRing) {
            ports.timers().schedule(CHECK_INTERVAL_MILLIS, this::checkConnectivity);
        }
        publish();
    }

    /** Publishes new evidence of another cluster. */
    void setOtherClusters(OtherClusterEvidence evidence) {
        otherClusters = evidence;
        publish();
    }

    /** Sets this node's {@link Condition#SHARD_STUCK}. Gossiping it would refute the peers' verdict that it is dead. */
    void setStuck(boolean isStuck) {
        stuck = isStuck;
        publish();
    }

    /** Sets or clears a write block. */
    public void setWriteBlock(WriteBlock block, boolean blocked) {
        if (blocked ? writeBlocks.add(block) : writeBlocks.remove(block)) {
            if (block == WriteBlock.NO_PEER_RESPONSE && !blocked) {
                // The first peer to respond may not be the one that remembers a later state of this disk.
                ports.timers().schedule(DISK_CONFIRM_MILLIS, this::confirmDisk);
            }
            publish();
            onWriteBlocksChanged.run();
        }
    }

    private void confirmDisk() {
        if (!diskConfirmed) {
            diskConfirmed = true;
            publish();
        }
    }

    /** The active write blocks; empty on a healthy node. {@link WriteBlock#DISK_FULL} blocks only new values. */
    public Set<WriteBlock> writeBlocks() {
        return Collections.unmodifiableSet(EnumSet.copyOf(writeBlocks));
    }

    /** Schedules the publication of a new view to every shard. */
    void publish() {
        if (!publishScheduled) {
            publishScheduled = true;
            ports.control().execute(this::publishNow);
        }
    }

    private void publishNow() {
        publishScheduled = false;
        boolean alone = ring != null && ring.members().all().size() == 1;
        String lostMajority = connectivity == null ? "" : connectivity.lostMajorityMessage();
        Map<String, String> regions = connectivity == null ? Map.of() : connectivity.unreachableRegions();
        List<String> unreachableMembers = connectivity == null ? List.of() : connectivity.unreachableMembers();
        boolean confirmed = (diskConfirmed || alone) && !writeBlocks.contains(WriteBlock.RESTORED);
        boolean suspect = !confirmed
                && (writeBlocks.contains(WriteBlock.NO_PEER_RESPONSE) || writeBlocks.contains(WriteBlock.RESTORED));
        ClusterView.LocalState localState = new ClusterView.LocalState(
                mayCoordinate(),
                confirmed,
                suspect,
                lostMajority,
                regions,
                unreachableMembers,
                otherClusters,
                abstainingMembers());
        ClusterView view = new ClusterView(ring, self, peers(), localState);
        for (int shard = 0; shard < shards.size(); shard++) {
            ShardViews views = shards.get(shard);
            ports.loops().get(shard).execute(() -> views.update(view));
        }
    }

    /** A full store is gossiped but does not stop coordination: the node accepts deletes and refuses other writes. */
    private boolean mayCoordinate() {
        return writeBlocks.stream().allMatch(block -> block == WriteBlock.DISK_FULL);
    }

    private Set<Condition> conditions(NodeId node) {
        Set<Condition> conditions = EnumSet.noneOf(Condition.class);
        members.apply(node).ifPresent(state -> conditions.addAll(Condition.of(state.meta())));
        if (stuck && node.equals(self)) {
            conditions.add(Condition.SHARD_STUCK);
        }
        return Collections.unmodifiableSet(conditions);
    }

    private Set<Integer> abstainingMembers() {
        return ring == null
                ? Set.of()
                : ring.members().all().stream()
                        .filter(member -> members.apply(member.id())
                                .filter(state -> state.meta().has(MemberFlag.ABSTAINS_AS_VOTER))
                                .isPresent())
                        .map(Member::index)
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    private void checkConnectivity() {
        if (connectivity != null && connectivity.check(current(), detector, nowMillis())) {
            publish();
        }
        ports.timers().schedule(CHECK_INTERVAL_MILLIS, this::checkConnectivity);
    }

    private Map<Integer, PeerView> peers() {
        Map<Integer, PeerView> peers = new HashMap<>();
        if (ring == null) {
            return peers;
        }
        for (Member member : ring.members().all()) {
            Liveness state = member.id().equals(self) ? Liveness.ALIVE : liveness.apply(member.id());
            boolean gone = state == Liveness.DEAD || state == Liveness.LEFT;
            boolean reachable = !gone && !failedAtMillis.containsKey(member.id());
            Set<Condition> reported = gone ? Set.of() : conditions(member.id());
            detector.onLiveness(member.id(), state, nowMillis());
            Set<PeerProblem> problems = gone || connectivity == null ? Set.of() : connectivity.problemsOf(member.id());
            Addresses addresses = members.apply(member.id())
                    .map(seen -> GossipConversions.addresses(seen.meta()))
                    .orElse(null);
            peers.put(member.index(), new PeerView(state, reachable, reported, problems, addresses));
        }
        return peers;
    }

    long nowMillis() {
        return ports.clock().monotonicMillis();
    }

    /** Sets the listener for ring deltas sent by peers. */
    public void onRingOffered(RingDeltaListener listener) {
        onRingOffered = listener;
    }

    /** Receives a delta that leads to a newer ring. */
    @FunctionalInterface
    public interface RingDeltaListener {
        void offer(Epoch epoch, byte[] delta, NodeId from);
    }

    /** May be called on any shard's event loop. */
    void onRingOffered(Epoch epoch, byte[] delta, NodeId from) {
        ports.control().execute(() -> onRingOffered.offer(epoch, delta, from));
    }

    /** May be called on any shard's event loop. */
    void onRingRequested(Epoch epoch, NodeId from) {
        ports.control().execute(() -> onRingRequested.accept(epoch, from));
    }

    /** May be called on any shard's event loop. */
    void onPeerDelivery(NodeId peer, boolean delivered) {
        ports.control().execute(() -> {
            if (delivered) {
                detector.onRequestDelivered(peer);
                clearFailure(peer);
            } else if (ring != null && ring.members().byId(peer).isPresent()) {
                detector.onRequestFailed(peer, nowMillis());
                markFailed(peer);
            }
        });
    }

    private void markFailed(NodeId peer) {
        boolean isNewFailure = failedAtMillis.put(peer, nowMillis()) == null;
        if (isNewFailure) {
            publish();
            ports.timers().schedule(FAILURE_TTL_MILLIS, () -> expireFailure(peer));
        }
    }

    private void expireFailure(NodeId peer) {
        Long failedMillis = failedAtMillis.get(peer);
        if (failedMillis == null) {
            return;
        }
        long remainingMillis = failedMillis + FAILURE_TTL_MILLIS - nowMillis();
        if (remainingMillis > 0) {
            ports.timers().schedule(remainingMillis, () -> expireFailure(peer));
        } else {
            clearFailure(peer);
        }
    }

    private void clearFailure(NodeId peer) {
        if (failedAtMillis.remove(peer) != null) {
            publish();
        }
    }
}
