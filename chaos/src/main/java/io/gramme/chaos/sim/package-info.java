/**
 * The simulated environment: machines with clocks and disks, their processes, the network, and a trace that shows that
 * a seed is reproducible. It hosts any program that takes its ports from {@link io.gramme.node.app.sim.SimProcess}.
 * Processes, virtual time, the disk and the network come from the node's test jar.
 *
 * <p>Invariants: one seed, forked by name, determines everything; no ordering depends on hash map iteration; operations
 * that are not modelled throw. Thread rule: each simulation is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.sim;

import org.jspecify.annotations.NullMarked;
