/**
 * Swarm testing (Groce et al., ISSTA 2012): each seed generates a cluster, a weighted subset of the operations and
 * faults, and a list of steps. The safety phase executes the steps while the oracle checks them. Then a core of the
 * machines is healed and must converge (liveness after safety, as in TigerBeetle's simulator).
 *
 * <p>Each step has its own seed, so removing steps does not change the others. This allows failing runs to be shrunk.
 *
 * <p>Thread rule: each run is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.swarm;

import org.jspecify.annotations.NullMarked;
