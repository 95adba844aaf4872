package io.gramme.node.cluster.transport;

/** Forwards a client's operation to a coordinator and returns the result. Bodies are opaque to the transport. */
public sealed interface ForwardMessage extends Message {
    /** Asks the receiver to coordinate an operation. The reply is {@link Forwarded}. */
    record Forward(int partition, byte[] body) implements ForwardMessage, Request {
        public Forward {
            WireLimits.partition(partition);
            WireLimits.body(body);
        }
    }

    /** The operation's result. */
    record Forwarded(byte[] body) implements ForwardMessage, Reply {
        public Forwarded {
            WireLimits.body(body);
        }
    }
}
