package io.gramme.node.cluster.transport.sim;

import io.gramme.node.cluster.transport.MapMessage;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.kryo.MessageRegistry;
import io.gramme.ring.FeatureLevel;
import java.util.function.Supplier;

/**
 * Fails a simulation in which a message is sent before the cluster has reached its feature level. A simulated older
 * release decodes every message, so it would not notice.
 *
 * <p>A request needs the level of its sender's ring. A reply needs only the highest level of any sender so far, because
 * a node may receive a request before the ring that allows it. So does the push of a metadata map, which follows a
 * peer's announcement of that map.
 */
public final class MessageLevels {
    private FeatureLevel highest = FeatureLevel.FIRST;

    /** Wraps a node's codec. {@code senderLevel} returns the level of that node's ring. */
    public MessageCodec checking(MessageCodec codec, Supplier<FeatureLevel> senderLevel) {
        return new MessageCodec() {
            @Override
            public int encodeToBuffer(Message message) {
                check(message, senderLevel.get());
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
        };
    }

    private void check(Message message, FeatureLevel senderLevel) {
        if (senderLevel.number() > highest.number()) {
            highest = senderLevel;
        }
        FeatureLevel level =
                message instanceof Request && !(message instanceof MapMessage.Push) ? senderLevel : highest;
        if (!MessageRegistry.maySend(message.getClass(), level)) {
            throw new AssertionError(message.getClass().getSimpleName() + " was sent at feature level " + level
                    + ", below its level in MessageRegistry");
        }
    }
}
