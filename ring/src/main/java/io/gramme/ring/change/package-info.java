/**
 * The transitions between ring versions: bootstrap, commit, cancel, switch, recover, retire and address changes. Each
 * returns the ring to propose as the next version, or a refusal. Agreeing on it is the job of the node's consensus
 * register.
 *
 * <p>Invariants: a change has the next number in the same term, except after a recovery; only a switch changes a
 * current replica set; every new ring version chooses its voters again.
 *
 * <p>All functions are pure and stateless, so any thread may call them.
 */
@NullMarked
package io.gramme.ring.change;

import org.jspecify.annotations.NullMarked;
