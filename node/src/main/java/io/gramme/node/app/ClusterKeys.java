package io.gramme.node.app;

import io.gramme.node.cluster.transport.ClusterMessage;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.tree.TreeKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The hash keys that all replicas share. They can never change, because hashes computed with them are stored.
 * {@link io.gramme.node.cluster.membership.HashKeySource} provides them.
 *
 * @param treeKey the key for Merkle tree hashes
 * @param versionKey the key for records' version hashes
 */
record ClusterKeys(TreeKey treeKey, SipHash versionKey) {
    /** @throws IOException if the stored keys are corrupt */
    static ClusterKeys of(byte[] bytes) throws IOException {
        if (bytes.length != ClusterMessage.HASH_KEYS_BYTES) {
            throw new IOException(
                    "the cluster's keys in this data directory are corrupt: they have " + bytes.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        return new ClusterKeys(new TreeKey(in.getLong(), in.getLong()), SipHash.withKey(in.getLong(), in.getLong()));
    }
}
