package io.gramme.node.cluster.transport;

/** The exchange of a replicated metadata map between two nodes. Bodies are opaque to the transport. */
public interface MapMessage {
    /** The sender's copy. The reply is an {@link PushReply}. */
    interface Push extends Request {
        byte[] body();
    }

    /** The receiver's copy, with the sender's merged into it. */
    interface PushReply extends Reply {
        byte[] body();
    }
}
