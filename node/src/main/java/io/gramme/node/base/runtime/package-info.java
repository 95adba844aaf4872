/**
 * The node's ports to its environment: clocks, timers, randomness, executors and files. The production adapters are in
 * {@code runtime.vertx} and {@code runtime.nio}; the simulator's are in {@code runtime.sim}, among the tests.
 *
 * <p>Invariant: no other code in a node reads a clock, waits, uses unseeded randomness or accesses a disk. The
 * simulator supplies every port, so one seed replays a whole cluster.
 *
 * <p>Thread rule: each {@link io.gramme.node.base.runtime.Timers} and {@link
 * io.gramme.node.base.runtime.SerialExecutor} belongs to one event loop.
 */
@NullMarked
package io.gramme.node.base.runtime;

import org.jspecify.annotations.NullMarked;
