/**
 * Runs scenarios over ranges of seeds: the {@code ./chaos/run sim} command, its exit codes and its result file.
 *
 * <p>Invariant: a verdict depends only on the scenario and the seed. Thread rule: each seed runs on one thread, and the
 * main thread collects the results.
 */
@NullMarked
package io.gramme.chaos.run;

import org.jspecify.annotations.NullMarked;
