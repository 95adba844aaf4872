package io.gramme.node.cluster.transport;

import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Anti-entropy messages between two owners of a partition. One side sends all requests; they are read-only and may be
 * repeated. Key hashes are unsigned, and hash order groups the keys by leaf.
 */
public sealed interface AntiEntropyMessage extends Message {
    /** The maximum number of leaves in a Merkle tree. */
    int MAX_LEAVES = 4096;
    /** The size of one Merkle tree node: sum and count. */
    int NODE_BYTES = 12;
    /** The maximum number of keys in one list. Keys that share a hash are always listed together. */
    int MAX_KEYS = 1024 + 16;
    /** The maximum number of key hashes in one request for records. */
    int MAX_REQUESTED_KEYS = 256;
    /** A reply ends after this many bytes of records. A single record may be larger. */
    int MAX_RECORD_BYTES = 256 * 1024;

    /** A request about one partition. */
    sealed interface AntiEntropyRequest extends AntiEntropyMessage, Request {
        /** The epoch of the ring from which the sender took the replica sets. */
        Epoch epoch();
    }

    /**
     * Compares Merkle tree roots. The reply is {@link TreeNodes} with the branches, or empty if the roots are equal.
     *
     * @param root one encoded node
     */
    record CompareRoot(int partition, Epoch epoch, byte[] root) implements AntiEntropyRequest {
        public CompareRoot {
            WireLimits.checkPartition(partition);
            if (root.length != NODE_BYTES) {
                throw new IllegalArgumentException("invalid Merkle root length: " + root.length + " bytes");
            }
        }
    }

    /**
     * Requests the sums of these leaves. The reply is {@link TreeNodes}, in the same order.
     *
     * @param leaves ascending and distinct
     */
    record LeavesRequest(int partition, Epoch epoch, int[] leaves) implements AntiEntropyRequest {
        public LeavesRequest {
            WireLimits.checkPartition(partition);
            requireLeaves(leaves);
        }
    }

    /** @param nodes encoded Merkle tree nodes: sum and count, big-endian */
    record TreeNodes(byte[] nodes) implements AntiEntropyMessage, Reply {
        public TreeNodes {
            if (nodes.length % NODE_BYTES != 0 || nodes.length > MAX_LEAVES * NODE_BYTES) {
                throw new IllegalArgumentException("invalid length of Merkle tree nodes: " + nodes.length + " bytes");
            }
        }

        /** The reply to a {@link CompareRoot} whose root equals the receiver's. */
        public static TreeNodes ofEqualRoots() {
            return new TreeNodes(new byte[0]);
        }

        public boolean reportsEqualRoots() {
            return nodes.length == 0;
        }
    }

    /**
     * Requests the keys in these leaves. The reply is {@link KeyList}.
     *
     * @param leaves ascending and distinct
     * @param resume whether the keys up to {@code afterHash} have already been listed
     * @param afterHash the last listed key hash, or 0 if there is none
     */
    record LeafKeysRequest(int partition, Epoch epoch, int[] leaves, boolean resume, long afterHash)
            implements AntiEntropyRequest {
        public LeafKeysRequest {
            WireLimits.checkPartition(partition);
            requireLeaves(leaves);
        }
    }

    /**
     * Keys in ascending hash order, with their records' version hashes. Keys that share a hash are adjacent.
     *
     * @param complete whether the last leaf is finished; if not, request more after the last hash
     */
    record KeyList(long[] keyHashes, long[] versionHashes, boolean complete) implements AntiEntropyMessage, Reply {
        public KeyList {
            if (keyHashes.length != versionHashes.length || keyHashes.length > MAX_KEYS) {
                throw new IllegalArgumentException(
                        keyHashes.length + " keys, " + versionHashes.length + " version hashes");
            }
            if (keyHashes.length == 0 && !complete) {
                throw new IllegalArgumentException("an empty key list must be complete");
            }
        }

        public int size() {
            return keyHashes.length;
        }

        /** The last key hash. The list must not be empty. */
        public long lastHash() {
            return keyHashes[keyHashes.length - 1];
        }
    }

    /**
     * Requests the records of these keys. The reply is {@link RecordList}.
     *
     * @param keyHashes ascending and distinct
     */
    record RecordsRequest(int partition, Epoch epoch, long[] keyHashes) implements AntiEntropyRequest {
        public RecordsRequest {
            WireLimits.checkPartition(partition);
            if (keyHashes.length == 0 || keyHashes.length > MAX_REQUESTED_KEYS) {
                throw new IllegalArgumentException("invalid request for the records of " + keyHashes.length + " keys");
            }
        }
    }

    /**
     * The existing, readable records for a prefix of the requested key hashes.
     *
     * @param hashesCovered the number of hashes covered, at least one
     * @param unreadable the number of covered keys whose records this node cannot read
     */
    record RecordList(List<KeyedRecord> records, int hashesCovered, int unreadable)
            implements AntiEntropyMessage, Reply {
        public RecordList {
            records = List.copyOf(records);
            if (hashesCovered < 1
                    || hashesCovered > MAX_REQUESTED_KEYS
                    || unreadable < 0
                    || records.size() > MAX_KEYS) {
                throw new IllegalArgumentException(records.size() + " records for " + hashesCovered + " keys");
            }
        }

        @Override
        public @Nullable Key key() {
            return records.stream()
                    .max(Comparator.comparingInt(item -> item.record().length))
                    .map(KeyedRecord::key)
                    .orElse(null);
        }
    }

    /** An encoded record and its key. */
    record KeyedRecord(Key key, byte[] record) {}

    private static void requireLeaves(int[] leaves) {
        if (leaves.length == 0 || leaves.length > MAX_LEAVES) {
            throw new IllegalArgumentException(leaves.length + " leaves");
        }
        int min = 0;
        for (int leaf : leaves) {
            if (leaf < min || leaf >= MAX_LEAVES) {
                throw new IllegalArgumentException("leaf " + leaf + " after " + (min - 1));
            }
            min = leaf + 1;
        }
    }
}
