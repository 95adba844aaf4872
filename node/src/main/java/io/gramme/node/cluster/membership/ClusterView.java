package io.gramme.node.cluster.membership;

import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of this node's knowledge of the cluster. A shard takes one at the start of a request and may
 * switch to a newer one at any iteration of its event loop.
 */
public final class ClusterView {
    /** The node index of a node that has not joined the ring. */
    public static final int NOT_JOINED = -1;

    private final @Nullable Ring ring;
    private final NodeId self;
    private final int selfIndex;
    private final PeerView[] peers;
    private final LocalState localState;

    /**
     * @param ring the newest known ring version, or {@code null} before bootstrap or joining
     * @param self this node's identity
     * @param peers the state of the other ring members, by node index
     * @param mayCoordinate whether this node may issue dots: it has a counter range, its disk is not a restored one,
     *     and its store accepts writes
     */
    public ClusterView(@Nullable Ring ring, NodeId self, Map<Integer, PeerView> peers, boolean mayCoordinate) {
        this(
                ring,
                self,
                peers,
                new LocalState(
                        mayCoordinate, true, false, "", Map.of(), List.of(), OtherClusterEvidence.NONE, Set.of()));
    }

    /** This node's own state and findings; see the methods of the same names. */
    record LocalState(
            boolean mayCoordinate,
            boolean isRestoreRuledOut,
            boolean isRestoreSuspected,
            String lostMajorityMessage,
            Map<String, String> unreachableRegions,
            List<String> unreachableMembers,
            OtherClusterEvidence otherClusterEvidence,
            Set<Integer> abstainingMembers) {}

    ClusterView(@Nullable Ring ring, NodeId self, Map<Integer, PeerView> peers, LocalState localState) {
        this.localState = localState;
        this.ring = ring;
        this.self = self;
        this.selfIndex = ring == null
                ? NOT_JOINED
                : ring.members().byId(self).map(Member::index).orElse(NOT_JOINED);
        int maxIndex = peers.keySet().stream().mapToInt(Integer::intValue).max().orElse(-1);
        this.peers = new PeerView[maxIndex + 1];
        peers.forEach((index, view) -> this.peers[index] = view);
    }

    /**
     * The state of one ring member.
     *
     * @param liveness the failure detector's verdict
     * @param reachable whether requests are expected to arrive: the member is not dead, and no request has failed in
     *     the last second without a later success. Reacts quickly, and is used only to order candidates
     * @param conditions the conditions that the member last reported, for display; empty if it is healthy or gone
     * @param problems the problems that this node has detected with the member, for display
     * @param addresses those that the member last reported, or {@code null} if it has not been seen
     */
    public record PeerView(
            Liveness liveness,
            boolean reachable,
            Set<Condition> conditions,
            Set<PeerProblem> problems,
            @Nullable Addresses addresses) {
        public static final PeerView UNKNOWN = new PeerView(Liveness.UNKNOWN, true);

        /** Creates the view of a member that is at its addresses in the ring. */
        public PeerView(Liveness liveness, boolean reachable, Set<Condition> conditions, Set<PeerProblem> problems) {
            this(liveness, reachable, conditions, problems, null);
        }

        /** Creates the view of a member without conditions or problems. */
        public PeerView(Liveness liveness, boolean reachable) {
            this(liveness, reachable, Set.of(), Set.of());
        }

        /** Whether the member is alive, but this node's requests to it fail. */
        public boolean isCutOff() {
            return problems.contains(PeerProblem.UNCONNECTED)
                    || problems.contains(PeerProblem.INBOUND_BLOCKED)
                    || problems.contains(PeerProblem.OUTBOUND_BLOCKED);
        }
    }

    /** The newest known ring version, seen from this node's region, or {@code null} before bootstrap or joining. */
    public @Nullable Ring ring() {
        return ring;
    }

    /** The ring's epoch, or {@link Epoch#NONE} without a ring. */
    public Epoch epoch() {
        return ring == null ? Epoch.NONE : ring.epoch();
    }

    /** This node's identity. */
    public NodeId self() {
        return self;
    }

    /** This node's index in the ring, or {@link #NOT_JOINED}. */
    public int selfIndex() {
        return selfIndex;
    }

    /** Whether this node may issue dots. */
    public boolean mayCoordinate() {
        return localState.mayCoordinate;
    }

    /**
     * Whether this node knows that its disk is not older than any peer remembers, so that a missing key was never
     * stored here. False from startup until two probe rounds after the first peer response, and while a restored disk
     * gets its new generation.
     */
    public boolean isRestoreRuledOut() {
        return localState.isRestoreRuledOut;
    }

    /**
     * Whether the disk is unconfirmed and nothing suggests that it is current: this node is waiting for the first peer
     * response since startup, or for its new generation after a restore.
     */
    public boolean isRestoreSuspected() {
        return localState.isRestoreSuspected;
    }

    /** A message that names the missing members if this node cannot reach a majority of its region; otherwise empty. */
    public String lostMajorityMessage() {
        return localState.lostMajorityMessage;
    }

    /** A message for each other region of which this node cannot reach a majority, by the region's name. */
    public Map<String, String> unreachableRegions() {
        return localState.unreachableRegions;
    }

    /**
     * The names of the unreachable members of the regions without a majority, so that operators need not query them.
     */
    public List<String> unreachableMembers() {
        return localState.unreachableMembers;
    }

    /** The recent evidence of a cluster that this node is not part of. */
    public OtherClusterEvidence otherClusterEvidence() {
        return localState.otherClusterEvidence;
    }

    /** The members that report that they cannot vote on the next ring, because their disks were restored. */
    public Set<Integer> abstainingMembers() {
        return localState.abstainingMembers;
    }

    /** Returns the state of another member, or {@link PeerView#UNKNOWN}. */
    public PeerView peer(int nodeIndex) {
        PeerView view = nodeIndex < peers.length ? peers[nodeIndex] : null;
        return view == null ? PeerView.UNKNOWN : view;
    }

    /**
     * Returns the addresses at which a member runs. The ring adopts new ones only after some seconds, and until then
     * that of a restored copy has the addresses of the original cluster.
     */
    public Addresses addresses(Member member) {
        Addresses reported = peer(member.index()).addresses();
        return reported == null ? member.addresses() : reported;
    }

    /** Whether this node is a ring member with {@link Condition#SHARD_STUCK}. */
    public boolean isStuck() {
        return selfIndex != NOT_JOINED && peer(selfIndex).conditions().contains(Condition.SHARD_STUCK);
    }

    /** Whether this node is cut off from a live member of its region. */
    public boolean hasCutLink() {
        return ring != null
                && selfIndex != NOT_JOINED
                && ring.localMembers().stream()
                        .anyMatch(member -> peer(member.index()).isCutOff());
    }

    /** Whether cut links leave this node without a majority of its region, although gossip may still pass. */
    public boolean isCutOffFromMajority() {
        List<Member> members = ring == null ? List.of() : ring.localMembers();
        long reached = members.stream()
                .map(member -> peer(member.index()))
                .filter(peer -> peer.liveness().isAliveOrSuspect() && !peer.isCutOff())
                .count();
        return hasCutLink() && 2 * reached <= members.size();
    }

    /** Returns a node's name for messages, or its index if the ring does not list it. */
    public String name(int nodeIndex) {
        Member member = ring == null ? null : ring.member(nodeIndex);
        return member == null ? "#" + nodeIndex : member.name();
    }

    /** This node's name for messages. */
    public String selfName() {
        return selfIndex == NOT_JOINED ? "this node" : name(selfIndex);
    }
}
