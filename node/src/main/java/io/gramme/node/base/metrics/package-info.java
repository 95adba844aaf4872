/**
 * The node's metrics: one narrow interface per subsystem, whose methods do nothing by default.
 * {@code metrics.dropwizard} implements them.
 *
 * <p>Invariant: metrics never affect the node's behaviour.
 *
 * <p>Thread rule: every method may be called from any thread.
 */
@NullMarked
package io.gramme.node.base.metrics;

import org.jspecify.annotations.NullMarked;
