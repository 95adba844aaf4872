/**
 * The cluster layer: peer connections, membership, ring versions and replicated metadata. It may use the {@code
 * store} and {@code base} layers.
 */
@NullMarked
package io.gramme.node.cluster;

import org.jspecify.annotations.NullMarked;
