/**
 * A linearizability checker (Herlihy and Wing 1990): it decides whether a single sequential copy could have produced a
 * history. It applies Wing and Gong's algorithm with Lowe's memoization to each key separately.
 *
 * <p>Thread rule: no clock, threads, randomness or shared state; each check creates its own search.
 */
@NullMarked
package io.gramme.chaos.linear;

import org.jspecify.annotations.NullMarked;
