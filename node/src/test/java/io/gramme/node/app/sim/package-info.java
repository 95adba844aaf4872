/**
 * Starts, pauses and kills complete nodes on simulated ports. This module's {@code SimCluster} and the simulator in
 * {@code chaos} both run their nodes through it.
 *
 * <p>Thread rule: each simulation is confined to one thread.
 */
@NullMarked
package io.gramme.node.app.sim;

import org.jspecify.annotations.NullMarked;
