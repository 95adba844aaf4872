/** Benchmarks the transport between two nodes in isolation. Each transport is confined to its own event loop. */
@org.jspecify.annotations.NullMarked
package io.gramme.bench.peers;
