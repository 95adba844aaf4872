/**
 * Communication between nodes: the {@link io.gramme.node.cluster.transport.Transport} and
 * {@link io.gramme.node.cluster.transport.Datagrams} ports, and every message that nodes exchange. {@code
 * transport.kryo} encodes the messages and {@code transport.vertx} provides the sockets. The simulator supplies its own
 * network and uses the same codec.
 *
 * <p>Invariants: a request has exactly one outcome; {@link io.gramme.node.cluster.transport.Failure.Unreachable} and
 * {@link io.gramme.node.cluster.transport.Failure.Overloaded} mean that nothing was sent; after any other outcome
 * without a response, the effect is unknown; {@link io.gramme.node.cluster.transport.WireLimits} bounds every message.
 *
 * <p>Thread rule: a {@link io.gramme.node.cluster.transport.Transport} and its callbacks are confined to one shard's
 * event loop.
 */
@NullMarked
package io.gramme.node.cluster.transport;

import org.jspecify.annotations.NullMarked;
