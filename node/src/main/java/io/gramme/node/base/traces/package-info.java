/**
 * Distributed tracing of requests: W3C Trace Context, open and finished spans, and the queue that exports them in
 * batches. Only the adapters in the sub-packages know the collectors' formats.
 *
 * <p>Invariants: an untraced request allocates nothing here. No span contains a key, a value or an access token. The
 * export queue is bounded.
 *
 * <p>Thread rule: a {@link io.gramme.node.base.traces.Tracer} is confined to one event loop, an open span moves with
 * its request, and {@link io.gramme.node.base.traces.SpanSink} accepts finished spans from any thread.
 */
@NullMarked
package io.gramme.node.base.traces;

import org.jspecify.annotations.NullMarked;
