/**
 * The oracles for several regions. They observe requests and inspect the nodes' stores, whatever the kind of key.
 * The overlap of quorums across regions is checked with every read, by {@link io.gramme.chaos.oracle.Responders}.
 *
 * <p>Thread rule: each run is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.regions;

import org.jspecify.annotations.NullMarked;
