package io.gramme.chaos.cluster;

import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;

/** Passes every message that a machine encodes, and therefore sends, to a tap. */
final class TappedCodec implements MessageCodec {
    private final MessageCodec codec;
    private final String machine;
    private final MessageTap tap;

    TappedCodec(MessageCodec codec, String machine, MessageTap tap) {
        this.codec = codec;
        this.machine = machine;
        this.tap = tap;
    }

    @Override
    public int encodeToBuffer(Message message) {
        tap.onMessage(machine, message);
        return codec.encodeToBuffer(message);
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
