/**
 * The replication layer: quorum requests, and the background work that makes replicas converge. It may use the {@code
 * cluster}, {@code store} and {@code base} layers.
 */
@NullMarked
package io.gramme.node.replication;

import org.jspecify.annotations.NullMarked;
