/**
 * The simulated environment: machines with clocks and disks, their processes, the network, and a trace that shows that
 * a seed is reproducible. It hosts any program that takes its ports from {@link io.gramme.chaos.sim.SimProcess}.
 * Virtual time and the disk come from the node's {@code runtime.sim}.
 *
 * <p>Invariants: one seed, forked by name, determines everything; no ordering depends on hash map iteration; operations
 * that are not modelled throw. Thread rule: each simulation is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.sim;

import org.jspecify.annotations.NullMarked;
