/**
 * Scripted scenarios on complete simulated nodes: histories that lost acknowledged writes in other stores, dangerous
 * interleavings, and rare faults. A script specifies each step and the expected result; the seed varies only the
 * scheduling in between.
 *
 * <p>{@code ./chaos/run sim --scenario NAME --seed N} runs one. Thread rule: each run is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.named;

import org.jspecify.annotations.NullMarked;
