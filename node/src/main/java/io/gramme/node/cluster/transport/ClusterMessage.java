package io.gramme.node.cluster.transport;

/** Messages that a joining node sends to an existing member. */
public sealed interface ClusterMessage extends Message {
    /** The maximum name length in bytes. */
    int MAX_NAME_LENGTH = 64;

    /** The length of the hash keys that all replicas share. */
    int HASH_KEYS_BYTES = 32;

    private static void requireValidName(String name) {
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException("cluster name of " + name.length() + " characters");
        }
    }

    /**
     * Requests the cluster name. The reply is {@link ClusterNameReply}.
     *
     * @param name the sender's configured cluster name
     */
    record ClusterNameRequest(String name) implements ClusterMessage, Request {
        public ClusterNameRequest {
            requireValidName(name);
        }

        @Override
        public boolean allowedWithoutClusterId() {
            return true;
        }
    }

    /** Requests the hash keys that all replicas share. The reply is {@link HashKeysReply}. */
    record HashKeysRequest() implements ClusterMessage, Request {}

    /** @param keys {@link #HASH_KEYS_BYTES} bytes */
    record HashKeysReply(byte[] keys) implements ClusterMessage, Reply {
        public HashKeysReply {
            if (keys.length != HASH_KEYS_BYTES) {
                throw new IllegalArgumentException("invalid hash key length: " + keys.length + " bytes");
            }
        }
    }

    /** @param name the responder's configured cluster name */
    record ClusterNameReply(String name) implements ClusterMessage, Reply {
        public ClusterNameReply {
            requireValidName(name);
        }
    }
}
