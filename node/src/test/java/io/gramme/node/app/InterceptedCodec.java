package io.gramme.node.app;

import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.MessageCodec.MalformedMessage;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import java.util.function.UnaryOperator;

/** Shows each message that a node sends to a test, which returns the message to send in its place. */
final class InterceptedCodec implements MessageCodec {
    private final MessageCodec codec = new KryoCodec();
    private final UnaryOperator<Message> onSend;

    InterceptedCodec(UnaryOperator<Message> onSend) {
        this.onSend = onSend;
    }

    @Override
    public int encodeToBuffer(Message message) {
        return codec.encodeToBuffer(onSend.apply(message));
    }

    @Override
    public byte[] buffer() {
        return codec.buffer();
    }

    @Override
    public Message decode(byte[] bytes, int offset, int length) throws MalformedMessage {
        return codec.decode(bytes, offset, length);
    }
}
