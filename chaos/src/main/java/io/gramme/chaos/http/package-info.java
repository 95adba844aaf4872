/**
 * Clients without an SDK, whose changes enter through the data routes and wait in paused nodes, and the oracle that no
 * change takes effect late.
 *
 * <p>Thread rule: each run is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.http;

import org.jspecify.annotations.NullMarked;
