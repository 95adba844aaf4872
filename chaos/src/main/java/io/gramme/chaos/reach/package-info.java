/**
 * Measures which mechanisms the simulation exercises, because a run proves nothing about one that it never triggers.
 * Each {@link io.gramme.chaos.reach.CoverageEvent} is counted from the node's metrics, messages or file operations; the
 * node needs no instrumentation for it.
 *
 * <p>Thread rule: a simulation's {@link io.gramme.chaos.reach.CoverageCounts} is confined to its thread.
 */
@NullMarked
package io.gramme.chaos.reach;

import org.jspecify.annotations.NullMarked;
