/**
 * Caches the addresses of nodes' host names. Nodes and clients share these rules but perform the lookups themselves.
 *
 * <p>Invariant: a failed lookup never discards a working address. The package performs no I/O and takes the time as an
 * argument. Only one thread at a time may use a cache.
 */
@NullMarked
package io.gramme.common.names;

import org.jspecify.annotations.NullMarked;
