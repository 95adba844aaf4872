package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** A shard's view of the live members and the epoch barrier. Confined to the shard's event loop. */
final class LiveMembers {
    private final ShardRebalancePorts ports;
    private Set<Integer> live = Set.of();
    private long oldestLiveEpoch;

    LiveMembers(ShardRebalancePorts ports) {
        this.ports = ports;
    }

    /** Records the live members, all of which use the given ring version or a newer one. */
    void onBarrier(long packedEpoch, Set<Integer> members) {
        oldestLiveEpoch = packedEpoch;
        live = members;
    }

    /** Returns the epoch barrier: the packed epoch of the oldest ring that a live member uses. */
    long oldestLiveEpoch() {
        return oldestLiveEpoch;
    }

    /** Returns how many of a partition's current owners are known to have passed the epoch barrier. */
    long ownersPastBarrier(int partition) {
        return Arrays.stream(ownerLiveness().ring().current(partition).toArray())
                .filter(live::contains)
                .count();
    }

    /** Returns the state of the owners. Requires a ring. */
    OwnerLiveness ownerLiveness() {
        ClusterView view = ports.views().current();
        return new OwnerLiveness(view, Invariants.checkNotNull(view.ring(), "no ring"));
    }

    /** Returns a partition's live current owners, excluding this node. */
    List<RemoteOwner> liveOwnersOf(int partition) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        List<RemoteOwner> owners = new ArrayList<>();
        if (ring == null) {
            return owners;
        }
        ReplicaSet replicaSet = ring.current(partition);
        for (int slot = 0; slot < replicaSet.size(); slot++) {
            Member member = ring.member(replicaSet.owner(slot));
            if (member != null && isLivePeer(view, member)) {
                owners.add(new RemoteOwner(ports, partition, ring.epoch(), member.index(), member.id()));
            }
        }
        return owners;
    }

    private boolean isLivePeer(ClusterView view, Member member) {
        int node = member.index();
        boolean isPeer = node != view.selfIndex() && member.state() != MemberState.LOST;
        boolean unknown = view.peer(node).liveness() == Liveness.UNKNOWN;
        return isPeer
                && (unknown ? live.contains(node) : !view.peer(node).liveness().isDeadOrLeft());
    }
}
