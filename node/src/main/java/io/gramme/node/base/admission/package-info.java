/**
 * Admission control. Limits the requests in flight, so that an overloaded shard rejects some requests early instead of
 * serving all of them late, gives each change a deadline, and bounds the memory of all requests.
 *
 * <p>Invariant: every admitted request and every hold is released exactly once.
 *
 * <p>Thread rule: each shard has one {@link io.gramme.node.base.admission.AdmissionGate} and one {@link
 * io.gramme.node.base.admission.PauseDetector}, confined to its event loop.
 * All shards share one {@link io.gramme.node.base.admission.MemoryBudget}.
 */
@NullMarked
package io.gramme.node.base.admission;

import org.jspecify.annotations.NullMarked;
