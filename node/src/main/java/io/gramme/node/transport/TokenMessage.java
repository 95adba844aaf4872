package io.gramme.node.transport;

/** Messages that replicate the access tokens created at runtime. Their bodies are opaque to the transport. */
public sealed interface TokenMessage extends Message {
    /** The sender's tokens. The reply is {@link TokensReply}. */
    record TokensPush(byte[] body) implements TokenMessage, MapMessage.Push {
        public TokensPush {
            WireLimits.body(body);
        }
    }

    /** The receiver's tokens, merged with the sender's. */
    record TokensReply(byte[] body) implements TokenMessage, MapMessage.Answer {
        public TokensReply {
            WireLimits.body(body);
        }
    }
}
