package io.gramme.node.cluster.transport;

/** A handler's response to a request. */
public non-sealed interface Reply extends Message, PeerOutcome {}
