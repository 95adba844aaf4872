/**
 * The HTTP API: the data port (values, buckets, ring) and the admin port (health, metrics, cluster views).
 *
 * <p>Invariants: keys are bytes, taken from the raw path before any normalisation. No client input closes a connection
 * without a response, exposes a stack trace or stops the node. Every failure is a problem document that states whether
 * a write may have taken effect.
 *
 * <p>Thread rule: each shard has one {@link io.gramme.node.api.http.data.DataApi}. A request stays on the event loop of
 * its connection.
 */
@NullMarked
package io.gramme.node.api.http;

import org.jspecify.annotations.NullMarked;
