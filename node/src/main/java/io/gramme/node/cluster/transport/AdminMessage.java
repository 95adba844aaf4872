package io.gramme.node.cluster.transport;

import io.gramme.ring.Key;

/** Messages for operations other than key reads and writes: explain, list and forwarded admin requests. */
public sealed interface AdminMessage extends Message {
    /** Requests everything stored for a key except its values. The reply is {@link ExplainReply}. */
    record Explain(int partition, Key key) implements AdminMessage, Request {
        public Explain {
            WireLimits.checkPartition(partition);
        }
    }

    /**
     * Lists a bucket's keys in one partition. The reply is {@link ScanReply}.
     *
     * @param fromHash the first key hash to include, unsigned
     * @param limit the maximum number of keys, 1..{@link #MAX_LIMIT}; keys with the same hash are never split
     * @param prefix the key prefix; may be empty
     */
    record Scan(int partition, long fromHash, int limit, byte[] bucket, byte[] prefix)
            implements AdminMessage, Request {
        /** The maximum number of keys per scan. */
        public static final int MAX_LIMIT = 1_000;

        public Scan {
            WireLimits.checkPartition(partition);
            if (limit < 1 || limit > MAX_LIMIT) {
                throw new IllegalArgumentException("invalid scan limit: " + limit + " keys");
            }
            if (bucket.length < 1 || bucket.length > Key.MAX_BUCKET_BYTES || prefix.length > Key.MAX_KEY_BYTES) {
                throw new IllegalArgumentException(
                        "bucket of " + bucket.length + " bytes, prefix of " + prefix.length + " bytes");
            }
        }
    }

    /**
     * Reads a range of an owner's name index. The reply is {@link ScanReply}.
     *
     * @param from the inclusive lower bound of the names
     * @param to their exclusive upper bound
     * @param limit the maximum number of names, 1..{@link Scan#MAX_LIMIT}
     * @param includeRecords whether to include the records, or only their version hashes
     */
    record ScanNames(
            int partition,
            ReplicaSetVersion replicaSetVersion,
            byte[] from,
            byte[] to,
            boolean reverse,
            int limit,
            boolean includeRecords)
            implements AdminMessage, Request {
        /** The maximum length of a bound. */
        public static final int MAX_BOUND_BYTES = 2 * Key.MAX_KEY_BYTES;

        public ScanNames {
            WireLimits.checkPartition(partition);
            if (limit < 1 || limit > Scan.MAX_LIMIT) {
                throw new IllegalArgumentException("invalid scan limit: " + limit + " names");
            }
            if (from.length > MAX_BOUND_BYTES || to.length > MAX_BOUND_BYTES) {
                throw new IllegalArgumentException("bounds of " + from.length + " and " + to.length + " bytes");
            }
        }
    }

    /** The scan result, in the coordinator's encoding, which is opaque to the transport. */
    record ScanReply(byte[] body) implements AdminMessage, Reply {}

    /** The key's details, in the coordinator's encoding, which is opaque to the transport. */
    record ExplainReply(byte[] body) implements AdminMessage, Reply {}

    /**
     * Forwards an admin request to the node that it targets. The sender has already authorized the caller. The reply is
     * {@link ForwardedAdminReply}.
     *
     * @param head the request head, in the admin port's encoding, which is opaque to the transport
     * @param body the unmodified request body
     */
    record ForwardedAdminRequest(byte[] head, byte[] body) implements AdminMessage, Request {
        /** The maximum head size: enough for the largest accepted HTTP head, encoded as JSON. */
        public static final int MAX_HEAD_BYTES = 128 * 1024;

        /** The maximum body size. */
        public static final int MAX_BODY_BYTES = 1024 * 1024;

        public ForwardedAdminRequest {
            if (head.length > MAX_HEAD_BYTES || body.length > MAX_BODY_BYTES) {
                throw new IllegalArgumentException(
                        "admin request too large: head of " + head.length + " bytes, body of " + body.length);
            }
        }
    }

    /** The target node's response, also as head and body. */
    record ForwardedAdminReply(byte[] head, byte[] body) implements AdminMessage, Reply {
        public ForwardedAdminReply {
            if (head.length > ForwardedAdminRequest.MAX_HEAD_BYTES) {
                throw new IllegalArgumentException("admin response head too large: " + head.length + " bytes");
            }
        }
    }
}
