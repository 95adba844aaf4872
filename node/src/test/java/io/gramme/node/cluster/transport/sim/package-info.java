/**
 * The network of the simulator: {@link io.gramme.node.cluster.transport.sim.SimNetwork} carries byte streams and
 * datagrams on virtual time, with faults for each {@link io.gramme.node.cluster.transport.sim.Link}, and {@link
 * io.gramme.node.cluster.transport.sim.SimTransport} puts the transport that ships on it: hellos, frames, large
 * messages and reconnects are the real ones.
 *
 * <p>What it leaves out of TCP: acknowledgements travel unhindered, and nothing is sent less because much was lost.
 *
 * <p>Thread rule: one simulation, one thread.
 */
@NullMarked
package io.gramme.node.cluster.transport.sim;

import org.jspecify.annotations.NullMarked;
