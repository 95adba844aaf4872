/**
 * Replicated metadata maps: small maps, such as bucket settings and access tokens, that every node stores in full.
 *
 * <p>Invariants: an edit is durable locally before it is sent to peers; it is confirmed only when every live node has
 * applied it or is reported as pending; merging is commutative.
 *
 * <p>Thread rule: confined to the control loop.
 */
@NullMarked
package io.gramme.node.cluster.metadata;

import org.jspecify.annotations.NullMarked;
