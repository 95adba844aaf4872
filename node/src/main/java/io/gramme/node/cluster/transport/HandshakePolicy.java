package io.gramme.node.cluster.transport;

/**
 * Lets membership accept or reject an authenticated peer, and passes it the peer's hello. Called on the control loop
 * for every new connection, inbound or outbound.
 */
@FunctionalInterface
public interface HandshakePolicy {
    Verdict check(Hello peer);

    /** Whether a connection may be used. The codes are sent to the rejected side and must never change. */
    enum Verdict {
        ACCEPTED(0, "accepted", "the connection was accepted"),
        /** The nodes belong to different bootstrapped clusters. Detected by the transport. */
        OTHER_CLUSTER(1, "other_cluster", "the two nodes belong to different clusters"),
        /** The nodes share no secret. Detected by the transport. */
        WRONG_SECRET(2, "wrong_secret", "the two nodes have no cluster.secret in common"),
        /** The nodes share no protocol version. Detected by the transport. */
        WRONG_VERSION(
                3, "wrong_version", "one of the two nodes is too old for the other: upgrade it to the other's release"),
        /** Another process with this identity is alive, so the data directory was copied. */
        DUPLICATE_IDENTITY(4, "duplicate_identity", "another process with the same identity is alive"),
        /** A plan removed or replaced this node. */
        REMOVED(5, "removed", "the node was removed from the cluster"),
        /** A newer process of the same node has been seen. */
        SUPERSEDED(6, "superseded", "a newer process of the same node is known"),
        /** The node at this address is not the expected one. Detected by the transport. */
        OTHER_NODE(7, "other_node", "a different node than expected responds at this address"),
        /** The stream is plaintext although both nodes can encrypt. Detected by the transport; the dialer retries. */
        NOT_ENCRYPTED(8, "not_encrypted", "both nodes support encryption, but this connection is not encrypted"),
        /** The secret matches, but the proof is bound to another stream. Detected by the transport. */
        WRONG_PROOF(
                9,
                "wrong_proof",
                "the proof of the secret is not valid for this connection: something between the two nodes"
                        + " terminates TLS");

        private final int code;
        private final String text;
        private final String description;

        Verdict(int code, String text, String description) {
            this.code = code;
            this.text = text;
            this.description = description;
        }

        /** Whether the two nodes stay apart until an operator changes one of them, or the network between them. */
        public boolean isMisconfiguration() {
            return this == OTHER_CLUSTER || this == WRONG_SECRET || this == WRONG_VERSION || this == WRONG_PROOF;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }

        /** The metric label. Must never change. */
        public String text() {
            return text;
        }

        /** The explanation that either side logs. */
        public String description() {
            return description;
        }
    }
}
