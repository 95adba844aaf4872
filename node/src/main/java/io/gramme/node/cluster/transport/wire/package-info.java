/**
 * The peer protocol over any byte stream: framing, handshake, requests and replies, chunking, keep-alive and
 * reconnects. Sockets are abstracted by {@link io.gramme.node.cluster.transport.wire.Network} and
 * {@link io.gramme.node.cluster.transport.wire.Pipe}, so the simulator can supply its own streams.
 *
 * <p>A frame consists of the body's length (4 bytes), its CRC32C (4) and the body: a kind (1) followed by that kind's
 * payload. All numbers are big-endian. The length is checked before any of the body is buffered.
 *
 * <p>Invariants: no message from a peer is decoded before the peer is authenticated;
 * {@link io.gramme.node.cluster.transport.wire.TransportConfig} bounds every buffer.
 *
 * <p>Thread rule: connections, links and a {@link io.gramme.node.cluster.transport.wire.ShardTransport} are confined to
 * one shard's event loop; other shards reach them through its executor.
 */
@NullMarked
package io.gramme.node.cluster.transport.wire;

import org.jspecify.annotations.NullMarked;
