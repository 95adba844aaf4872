package io.gramme.node.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.transport.TokenMessage.TokensPush;
import io.gramme.node.transport.TokenMessage.TokensReply;

/** Serializes the access token messages. The field order must never change. */
final class TokenWire {
    private TokenWire() {}

    static void writePush(Output output, TokensPush message) {
        BoundedInput.writeBytes(output, message.body());
    }

    static TokensPush readPush(Input input) {
        return new TokensPush(BoundedInput.body(input));
    }

    static void writeReply(Output output, TokensReply message) {
        BoundedInput.writeBytes(output, message.body());
    }

    static TokensReply readReply(Input input) {
        return new TokensReply(BoundedInput.body(input));
    }
}
