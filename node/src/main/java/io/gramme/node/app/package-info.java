/**
 * Assembles a node and runs it as a process. Startup proceeds in this order:
 *
 * <ol>
 *   <li>{@code Main} reads the configuration and sets up logging.
 *   <li>{@code NodeProcess} creates the event loops, threads and sockets, and passes them in as {@code NodePorts}.
 *       Tests pass simulated ones.
 *   <li>{@code Node.open} opens the data directory ({@code NodeDisk}) and, if it holds a ring, the store
 *       ({@code NodeStore}).
 *   <li>{@code Node} builds membership, the ring and the bucket settings, then the shards. {@code NodeShard} holds the
 *       services of one event loop, and {@code NodeShards} those that span shards. The node can now respond to peers.
 *   <li>{@code NodeProcess} opens the peer, data and admin ports. {@code Node.start} discovers or bootstraps the
 *       cluster.
 *   <li>On the first ring, {@code NodeActivation} opens the store if necessary and gives every shard its actor
 *       identity. The node is now ready.
 * </ol>
 *
 * <p>Invariants: no package depends on this one. Only this package names concrete adapters. It contains wiring only;
 * behaviour belongs elsewhere.
 *
 * <p>Thread rule: start and stop run on the main thread.
 */
@NullMarked
package io.gramme.node.app;

import org.jspecify.annotations.NullMarked;
