/**
 * The register that decides ring versions: CASPaxos (Rystsov 2018, arXiv 1802.07000), a leaderless consensus protocol,
 * reduced to write-once registers. Each {@link io.gramme.node.cluster.register.RegisterId} is an independent register
 * with a fixed set of acceptors, so no register needs reconfiguration.
 *
 * <p>Invariants: at most one value is decided per id; an acceptor replies only after the state that it reports is
 * durable; an acceptor that has lost data does not vote. This package reads no clock, draws no random numbers, never
 * blocks and does no I/O: time and jitter are arguments, and all actions are returned as effects.
 *
 * <p>Thread rule: {@link io.gramme.node.cluster.register.AcceptorState} is immutable; a
 * {@link io.gramme.node.cluster.register.Proposal} is confined to one event loop.
 */
@NullMarked
package io.gramme.node.cluster.register;

import org.jspecify.annotations.NullMarked;
