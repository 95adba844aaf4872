/**
 * The planner, which computes the replica sets for a ring and a list of edits, and estimates the cost of the moves.
 *
 * <p>In order of priority, the rules are: distinct nodes; distinct zones, if there are enough; balance by weight,
 * within one partition of the share that the zones allow; and the fewest moves. {@link io.gramme.ring.plan.Planner} is
 * the entry point, {@code FairShares} defines balance, and {@code Placement} finds the replica sets.
 *
 * <p>Invariant: the same ring and request give the same plan on every machine, because ties are broken by a seed
 * derived from the epoch. No state outlives a call, and every type is immutable or confined to the calling thread.
 */
@NullMarked
package io.gramme.ring.plan;

import org.jspecify.annotations.NullMarked;
