/**
 * Vert.x TCP and UDP sockets for {@code transport.wire}. This package contains no protocol logic.
 *
 * <p>Invariant: a socket's events arrive on the event loop that opened or accepted it.
 *
 * <p>Thread rule: pipes and datagrams are confined to one event loop;
 * {@link io.gramme.node.cluster.transport.vertx.VertxSockets} may be created, bound and closed on any thread.
 */
@NullMarked
package io.gramme.node.cluster.transport.vertx;

import org.jspecify.annotations.NullMarked;
