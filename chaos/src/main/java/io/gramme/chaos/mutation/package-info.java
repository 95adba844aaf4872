/**
 * Mutation testing: removes one rule at a time and checks that the simulator or a test detects it. A mutation is a
 * patch of the production sources in {@code chaos/mutations/}. The changed classes are compiled separately and placed
 * first on a child process's class path, so production code needs no switches.
 *
 * <p>Thread rule: single-threaded; each mutation runs in a child process.
 */
@NullMarked
package io.gramme.chaos.mutation;

import org.jspecify.annotations.NullMarked;
