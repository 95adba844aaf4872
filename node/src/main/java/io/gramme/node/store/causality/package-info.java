/**
 * Versioning: dots, actors, causal contexts, records, the record merge, and their codecs. The scheme is dotted version
 * vectors (Preguiça et al. 2010, Gonçalves' dvvset) with explicit dots.
 *
 * <p>Invariants: a dot always identifies the same write; a record's context covers exactly the writes that the record
 * reflects; the merge is commutative, idempotent and, but for forgotten retries, associative.
 *
 * <p>Thread rule: the package has no I/O, clocks or threads. Values are immutable. {@link CounterRangeAllocator},
 * {@link ShardActorNumbers}, {@link HybridClock} and {@link EncodedContexts} are each confined to one event loop.
 */
@NullMarked
package io.gramme.node.store.causality;

import org.jspecify.annotations.NullMarked;
