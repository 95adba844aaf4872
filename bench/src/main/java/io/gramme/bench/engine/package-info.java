/**
 * Benchmarks of the storage engine in isolation, on one real disk, with a plain append loop as the
 * baseline. As in a node, a shard's storage is accessed only from that shard's thread.
 */
@org.jspecify.annotations.NullMarked
package io.gramme.bench.engine;
