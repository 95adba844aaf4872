/**
 * The wire format of client streams: HTTP requests and responses as binary frames, multiplexed over one connection.
 * {@code docs/reference/client-stream.md} specifies the format byte by byte.
 *
 * <p>Invariants: a reader allocates memory only in proportion to the bytes received, and it turns any input into frames
 * or a single {@link io.gramme.common.stream.Frame.Malformed}.
 *
 * <p>The package performs no I/O. Any thread may use an instance, but only one at a time.
 */
@NullMarked
package io.gramme.common.stream;

import org.jspecify.annotations.NullMarked;
