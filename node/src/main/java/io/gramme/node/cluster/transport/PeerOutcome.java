package io.gramme.node.cluster.transport;

/** The result of a request: the peer's {@link Reply} or a {@link Failure}. */
public sealed interface PeerOutcome permits Reply, Failure {}
