package io.gramme.node.cluster.membership;

import io.gramme.gossip.Address;
import io.gramme.gossip.MemberFlag;
import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
import io.gramme.gossip.Meta;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts between the gossip module's types and the node's types. */
final class GossipConversions {
    private GossipConversions() {}

    static io.gramme.gossip.NodeId gossip(NodeId node) {
        return new io.gramme.gossip.NodeId(node.high(), node.low());
    }

    static NodeId ring(io.gramme.gossip.NodeId node) {
        return new NodeId(node.high(), node.low());
    }

    static io.gramme.gossip.ProcessId gossip(Hello.ProcessId process) {
        return new io.gramme.gossip.ProcessId(gossip(process.node()), process.bootCounter(), process.nonce());
    }

    static Address gossip(PeerAddress address) {
        return new Address(address.host(), address.port());
    }

    static PeerAddress transport(Address address) {
        return new PeerAddress(address.host(), address.port());
    }

    static Address address(String hostAndPort) {
        return gossip(PeerAddress.parse(hostAndPort));
    }

    static MembershipMetrics.State counted(MemberState state) {
        return switch (state) {
            case ALIVE -> MembershipMetrics.State.ALIVE;
            case SUSPECT -> MembershipMetrics.State.SUSPECT;
            case DEAD -> MembershipMetrics.State.DEAD;
            case LEFT -> MembershipMetrics.State.LEFT;
        };
    }

    static Addresses addresses(Meta meta) {
        return new Addresses(
                meta.data().toString(), meta.admin().toString(), meta.peer().toString());
    }

    static io.gramme.gossip.RingVersionId stamp(Epoch epoch, long hash) {
        return new io.gramme.gossip.RingVersionId(epoch.term(), epoch.number(), hash);
    }

    /** Returns the epoch of a peer's ring stamp, or {@link Epoch#NONE} if it is not a valid epoch. */
    static Epoch epoch(io.gramme.gossip.RingVersionId stamp) {
        boolean none = stamp.term() < 1 || stamp.term() > Epoch.MAX_TERM;
        boolean outside = stamp.number() < 1 || stamp.number() > Epoch.MAX_NUMBER;
        return none || outside ? Epoch.NONE : new Epoch((int) stamp.term(), stamp.number());
    }

    /** Returns the addresses that the live members advertise. */
    static Map<NodeId, Addresses> addresses(List<MemberView> members) {
        Map<NodeId, Addresses> live = new HashMap<>();
        for (MemberView member : members) {
            if (member.state() == MemberState.ALIVE) {
                live.put(ring(member.node()), addresses(member.meta()));
            }
        }
        return live;
    }

    /** Returns the names of the live members that report this flag. */
    static List<String> namesWithFlag(List<MemberView> members, MemberFlag flag) {
        return members.stream()
                .filter(one -> one.state() == MemberState.ALIVE && one.meta().has(flag))
                .map(one -> one.meta().name())
                .sorted()
                .toList();
    }
}
