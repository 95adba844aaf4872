/**
 * A node's built-in request statistics: the phases of each request, the slowest requests, and the most requested keys
 * and buckets.
 *
 * <p>Invariants: memory is bounded for any workload. The code is pure and takes the time as an argument.
 *
 * <p>Thread rule: per-request state moves with its request and is used by one event loop at a time. Everything else is
 * confined to its shard's event loop.
 */
@NullMarked
package io.gramme.node.base.requests;

import org.jspecify.annotations.NullMarked;
