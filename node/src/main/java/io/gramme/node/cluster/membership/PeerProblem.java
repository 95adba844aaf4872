package io.gramme.node.cluster.membership;

import io.gramme.gossip.LinkState;
import java.util.Set;

/** A problem that this node detects with a live peer, as opposed to a {@link Condition} that the peer reports. */
public enum PeerProblem {
    /** The peer is repeatedly suspected and refutes the suspicion each time. */
    FLAPPING(
            "flapping",
            "is repeatedly suspected and recovers each time; check its host name, its load and the network"),
    /** Gossip from the peer arrives, but connections to it fail. */
    UNCONNECTED(
            "unconnected",
            "is alive in gossip, but TCP connections to it fail; check its host name, its"
                    + " listen.advertise, firewalls, and whether its machine is overloaded"),
    /** The peer responds over TCP, but never over UDP. */
    NO_DATAGRAMS(
            "no-datagrams",
            "responds over TCP, but never over UDP; check its host name, a firewall or a port that is forwarded"
                    + " for TCP only, and whether a machine is overloaded"),
    /** Some packets between the peer and this node are lost. */
    LOSSY(
            "lossy",
            "is alive, but packets between it and %s are being lost; check the network between them, and whether a machine is overloaded"),
    /** The peer's packets reach other nodes, but not this node. */
    INBOUND_BLOCKED(
            "unheard",
            "reaches other nodes, but its packets do not reach %s; check the network and firewalls in"
                    + " that direction, and whether a machine is overloaded"),
    /** The peer's packets reach this node, but this node's packets do not reach the peer. */
    OUTBOUND_BLOCKED(
            "deaf",
            "is alive, but receives no packets from %s; check the network and firewalls in that direction, and whether a machine is overloaded");

    private final String text;
    private final String description;

    PeerProblem(String text, String description) {
        this.text = text;
        this.description = description;
    }

    /** The name in the API. Must never change. */
    public String text() {
        return text;
    }

    /** Maps the link state measured by the failure detector's pings to problems. */
    static Set<PeerProblem> of(LinkState link) {
        return switch (link) {
            case GOOD -> Set.of();
            case LOSSY -> Set.of(LOSSY);
            case INBOUND_BLOCKED -> Set.of(INBOUND_BLOCKED);
            case OUTBOUND_BLOCKED -> Set.of(OUTBOUND_BLOCKED);
            case TCP_ONLY -> Set.of(NO_DATAGRAMS);
        };
    }

    /**
     * Returns the description and advice that follow the peer's name in a message.
     *
     * @param self the name of the node that detected the problem
     */
    public String description(String self) {
        return description.replace("%s", self);
    }
}
