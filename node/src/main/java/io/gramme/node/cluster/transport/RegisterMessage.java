package io.gramme.node.cluster.transport;

/** Messages of the CASPaxos register that decides ring versions. Their bodies are opaque to the transport. */
public sealed interface RegisterMessage extends Message {
    /** A prepare, accept or learn request. The reply is {@link RegisterReply}. */
    record RegisterRequest(byte[] body) implements RegisterMessage, Request {

        /** The nodes that decide the first ring version do not know their cluster id yet. */
        @Override
        public boolean allowedWithoutClusterId() {
            return true;
        }
    }

    /** A promise, acceptance, conflict or decision. */
    record RegisterReply(byte[] body) implements RegisterMessage, Reply {}
}
