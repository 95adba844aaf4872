package io.gramme.gossip;

/**
 * A ring member that this node knew before it started, with its address and marks. Its state is unknown until gossip
 * reports one, and this node keeps trying to contact it.
 */
public record RememberedMember(Address peerAddress, HighestWatermarks highestMarks) {}
