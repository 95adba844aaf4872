package io.gramme.node.cluster.transport;

import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import java.nio.ByteBuffer;

/**
 * An owner's reply to {@link TreeSumsRequest#ofPurgeHorizon}. It travels in place of the sums of a {@link TreeSums}:
 * the horizon in 8 big-endian bytes, and a ninth byte if the owner votes.
 *
 * @param supported false for releases up to 0.3.0, which reply with no bytes
 * @param horizon the partition's purge horizon; 0 if it is not supported
 * @param isVoting whether the owner votes for the partition's strong keys
 */
public record PurgeHorizonReply(boolean supported, long horizon, boolean isVoting) {
    public static byte[] encode(long horizon, boolean isVoting) {
        return ByteBuffer.allocate(isVoting ? Long.BYTES + 1 : Long.BYTES)
                .putLong(horizon)
                .array();
    }

    public static PurgeHorizonReply decode(TreeSums reply) {
        byte[] bytes = reply.sums();
        return bytes.length < Long.BYTES
                ? new PurgeHorizonReply(false, 0, false)
                : new PurgeHorizonReply(true, ByteBuffer.wrap(bytes).getLong(), bytes.length > Long.BYTES);
    }
}
