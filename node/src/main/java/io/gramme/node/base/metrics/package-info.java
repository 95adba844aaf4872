/**
 * The node's metrics: one class per subsystem, whose fields declare its metrics and whose methods record its events.
 * {@code metrics.dropwizard} stores them.
 *
 * <p>Invariant: metrics never affect the node's behaviour.
 *
 * <p>Thread rule: every method may be called from any thread.
 */
@NullMarked
package io.gramme.node.base.metrics;

import org.jspecify.annotations.NullMarked;
