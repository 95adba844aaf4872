package io.gramme.node.app;

import io.gramme.node.cluster.transport.AccessTokenMessage;
import io.gramme.node.cluster.transport.ClusterMessage;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.kryo.KryoCodec;

/** Treats newer messages as a node of the first release does. */
public final class ReleasedCodec implements MessageCodec {
    private final MessageCodec codec = new KryoCodec();

    @Override
    public int encodeToBuffer(Message message) {
        return codec.encodeToBuffer(message);
    }

    @Override
    public byte[] buffer() {
        return codec.buffer();
    }

    @Override
    public Message decode(byte[] bytes, int offset, int length) throws MalformedMessage {
        Message message = codec.decode(bytes, offset, length);
        if (message instanceof ClusterMessage || message instanceof AccessTokenMessage) {
            throw new MalformedMessage("unknown message number");
        }
        return message;
    }
}
