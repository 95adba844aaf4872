/**
 * Client streams, which multiplex the data port's requests and responses as frames on one connection. The frames are
 * defined in {@code io.gramme.common.stream} and are served by the HTTP routes.
 *
 * <p>Invariants: the output buffered for a client that does not read is bounded and delays no other client. Each
 * request gets exactly one response, unless its stream closes. All output of one event loop iteration is written
 * together.
 *
 * <p>Thread rule: a {@link io.gramme.node.api.http.stream.Streams} and its sessions are confined to one event loop. The
 * package uses no sockets, so it runs in the simulator.
 */
@NullMarked
package io.gramme.node.api.http.stream;

import org.jspecify.annotations.NullMarked;
