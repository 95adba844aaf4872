package io.gramme.node.cluster.transport;

/** The gossip messages that use TCP. Their bodies are opaque to the transport. */
public sealed interface GossipMessage extends Message {
    /** The sender's full membership state. The reply is {@link PushPullReply}. */
    record PushPull(byte[] body) implements GossipMessage, Request {

        @Override
        public boolean allowedWithoutClusterId() {
            return true;
        }
    }

    /** The receiver's full membership state. */
    record PushPullReply(byte[] body) implements GossipMessage, Reply {}

    /** A probe sent alongside the indirect ones, for networks that drop only UDP. The reply is {@link TcpPong}. */
    record TcpPing(long sequence) implements GossipMessage, Request {
        @Override
        public boolean allowedWithoutClusterId() {
            return true;
        }
    }

    /** The reply to a {@link TcpPing}: its sequence number and the responding process. */
    record TcpPong(long sequence, Hello.ProcessId responder) implements GossipMessage, Reply {}
}
