package io.gramme.node.cluster.membership;

import io.gramme.gossip.Address;
import io.gramme.gossip.LinkState;
import io.gramme.gossip.MemberFlag;
import io.gramme.gossip.MemberMetadata;
import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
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

    static io.gramme.gossip.NodeId toGossip(NodeId node) {
        return new io.gramme.gossip.NodeId(node.high(), node.low());
    }

    static NodeId fromGossip(io.gramme.gossip.NodeId node) {
        return new NodeId(node.high(), node.low());
    }

    static io.gramme.gossip.ProcessId toGossip(Hello.ProcessId process) {
        return new io.gramme.gossip.ProcessId(toGossip(process.node()), process.bootCounter(), process.nonce());
    }

    static Address toGossip(PeerAddress address) {
        return new Address(address.host(), address.port());
    }

    static PeerAddress toPeerAddress(Address address) {
        return new PeerAddress(address.host(), address.port());
    }

    static Address address(String hostAndPort) {
        return toGossip(PeerAddress.parse(hostAndPort));
    }

    static MembershipMetrics.State toMetricState(MemberState state) {
        return switch (state) {
            case ALIVE -> MembershipMetrics.State.ALIVE;
            case SUSPECT -> MembershipMetrics.State.SUSPECT;
            case DEAD -> MembershipMetrics.State.DEAD;
            case LEFT -> MembershipMetrics.State.LEFT;
        };
    }

    static Addresses addresses(MemberMetadata meta) {
        return new Addresses(
                meta.dataAddress().toString(),
                meta.adminAddress().toString(),
                meta.peerAddress().toString());
    }

    static io.gramme.gossip.RingVersionId ringVersionId(Epoch epoch, long hash) {
        return new io.gramme.gossip.RingVersionId(epoch.term(), epoch.number(), hash);
    }

    /** Returns the epoch of a peer's ring version id, or {@link Epoch#NONE} if it is not a valid epoch. */
    static Epoch epoch(io.gramme.gossip.RingVersionId version) {
        boolean invalidTerm = version.term() < 1 || version.term() > Epoch.MAX_TERM;
        boolean invalidNumber = version.number() < 1 || version.number() > Epoch.MAX_NUMBER;
        return invalidTerm || invalidNumber ? Epoch.NONE : new Epoch((int) version.term(), version.number());
    }

    /** Returns the addresses that the live members advertise. */
    static Map<NodeId, Addresses> addresses(List<MemberView> members) {
        Map<NodeId, Addresses> live = new HashMap<>();
        for (MemberView member : members) {
            if (member.state() == MemberState.ALIVE) {
                live.put(fromGossip(member.node()), addresses(member.meta()));
            }
        }
        return live;
    }

    /** Returns the names of the live members that report this flag. */
    static List<String> namesWithFlag(List<MemberView> members, MemberFlag flag) {
        return members.stream()
                .filter(member ->
                        member.state() == MemberState.ALIVE && member.meta().has(flag))
                .map(flagged -> flagged.meta().name())
                .sorted()
                .toList();
    }

    /** Returns the members that respond only over TCP. */
    static List<NodeId> withoutDatagrams(List<MemberView> members) {
        return members.stream()
                .filter(member -> member.link() == LinkState.TCP_ONLY)
                .map(Membership::idOf)
                .toList();
    }
}
