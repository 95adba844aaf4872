/**
 * Ring consensus: bootstrap of the first ring, the register that decides each later ring version, operators' plans, and
 * the distribution of decided rings.
 *
 * <p>A change passes through these classes: {@code PlanService} stages it, {@code RingProposer} applies it to the
 * newest ring, {@code RingRegister} gets the voters' agreement, and {@code RingStore} persists and publishes it.
 * {@code RingFetcher} fetches missed rings.
 *
 * <p>Invariants: a ring is published only once it is decided, and used only once it is durable on this node; two
 * different rings with the same epoch stop all changes; an acceptor replies only after its state is durable.
 *
 * <p>Thread rule: confined to the control loop.
 */
@NullMarked
package io.gramme.node.cluster.topology;

import org.jspecify.annotations.NullMarked;
