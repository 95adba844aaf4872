/**
 * The simulated clients of mergeable documents, and the checks of what they read.
 *
 * <p>Thread rule: each run is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.documents;

import org.jspecify.annotations.NullMarked;
