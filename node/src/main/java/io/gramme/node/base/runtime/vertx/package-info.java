/**
 * Vert.x adapters for the runtime ports: a shard's executor and timers.
 *
 * <p>Invariant: tasks submitted to a loop run only on that loop, in order.
 *
 * <p>Thread rule: documented on the ports.
 */
@NullMarked
package io.gramme.node.base.runtime.vertx;

import org.jspecify.annotations.NullMarked;
