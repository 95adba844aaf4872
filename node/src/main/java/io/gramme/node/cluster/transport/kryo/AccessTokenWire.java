package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.AccessTokenMessage.AccessTokensPush;
import io.gramme.node.cluster.transport.AccessTokenMessage.AccessTokensReply;

/** Serializes the access token messages. The field order must never change. */
final class AccessTokenWire {
    private AccessTokenWire() {}

    static void writePush(Output output, AccessTokensPush message) {
        BoundedInput.writeBytes(output, message.body());
    }

    static AccessTokensPush readPush(Input input) {
        return new AccessTokensPush(BoundedInput.readBody(input));
    }

    static void writeReply(Output output, AccessTokensReply message) {
        BoundedInput.writeBytes(output, message.body());
    }

    static AccessTokensReply readReply(Input input) {
        return new AccessTokensReply(BoundedInput.readBody(input));
    }
}
