package io.gramme.node.cluster.transport;

/** Forwards a client's operation to a coordinator and returns the result. Bodies are opaque to the transport. */
public sealed interface ForwardMessage extends Message {
    /** Asks the receiver to coordinate an operation. The reply is {@link ForwardReply}. */
    record Forward(int partition, byte[] body) implements ForwardMessage, Request {
        public Forward {
            WireLimits.checkPartition(partition);
        }
    }

    /** The operation's result. */
    record ForwardReply(byte[] body) implements ForwardMessage, Reply {}
}
