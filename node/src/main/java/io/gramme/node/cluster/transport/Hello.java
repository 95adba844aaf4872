package io.gramme.node.cluster.transport;

import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A node's description of itself in the handshake, sent with its proof of the cluster secret.
 *
 * @param cluster {@code null} until ring version 1 is known
 * @param seedListHash the hash of the node's seed list, which initial members compare; 0 after bootstrap
 */
public record Hello(@Nullable ClusterId cluster, ProcessId process, Disk disk, RingState ring, long seedListHash) {
    /**
     * Identifies the sending process.
     *
     * @param bootCounter persisted and incremented at each start
     * @param nonce random at each start; distinguishes a copied directory from a reconnect
     */
    public record ProcessId(NodeId node, long bootCounter, long nonce) {}

    /**
     * The progress of the node's disk. Peers remember the highest values in order to detect a restored disk.
     *
     * @param generation counts restores, clones and corruptions
     * @param counterRangeEnd the end of the durable counter range
     * @param syncedSequence the last fsynced log sequence
     */
    public record Disk(long generation, long counterRangeEnd, long syncedSequence) {}

    /** The epoch and hash of the node's newest ring. */
    public record RingState(Epoch epoch, long hash) {}
}
