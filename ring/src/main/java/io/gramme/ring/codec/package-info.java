/**
 * The binary encoding of rings and ring deltas, and the ring hash that gossip spreads.
 *
 * <p>Invariants: each ring has exactly one encoding, so equal rings have equal hashes. A decoder accepts only that
 * encoding, returns a result for any input, and allocates memory only in proportion to the input's size. The first byte
 * is the format version.
 *
 * <p>The package performs no I/O. Any thread may use an instance, but only one at a time.
 */
@NullMarked
package io.gramme.ring.codec;

import org.jspecify.annotations.NullMarked;
