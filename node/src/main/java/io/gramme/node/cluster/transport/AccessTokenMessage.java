package io.gramme.node.cluster.transport;

/** Messages that replicate the access tokens created at runtime. Their bodies are opaque to the transport. */
public sealed interface AccessTokenMessage extends Message {
    /** The sender's tokens. The reply is {@link AccessTokensReply}. */
    record AccessTokensPush(byte[] body) implements AccessTokenMessage, MapMessage.Push {}

    /** The receiver's tokens, merged with the sender's. */
    record AccessTokensReply(byte[] body) implements AccessTokenMessage, MapMessage.PushReply {}
}
