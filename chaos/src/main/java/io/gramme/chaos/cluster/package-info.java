/**
 * Runs complete nodes in the simulator. Each machine runs the real node ({@code io.gramme.node.app.Node} with its
 * storage engine) on a simulated disk and sends encoded messages over the simulated network. A scenario creates a
 * {@link io.gramme.chaos.cluster.Cluster}, injects faults and sends requests:
 *
 * <pre>{@code
 * Cluster cluster = Cluster.ready(new Simulation(seed, trace), ClusterShape.of(3), founded);
 * cluster.machine(2).kill(Crash.syncedOnly());
 * Call<WriteResult> put = cluster.write(0, key, "value", null);
 * cluster.await(put);
 * cluster.start(2);
 * }</pre>
 *
 * <p>Nodes use the production transport, including handshakes, on simulated sockets. Faults are injected through
 * {@link io.gramme.chaos.sim.SimNode}, {@link io.gramme.node.cluster.transport.sim.SimNetwork} and each machine's disk
 * and clock. {@link io.gramme.chaos.cluster.BootstrappedDisks} caches the disks of a bootstrapped cluster, so that a
 * seed does not repeat the bootstrap.
 *
 * <p>Thread rule: each simulation is confined to one thread; {@code BootstrappedDisks} may be shared between threads.
 */
@NullMarked
package io.gramme.chaos.cluster;

import org.jspecify.annotations.NullMarked;
