package io.gramme.node.cluster.transport;

import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/**
 * A message between nodes. Each family of messages is a sealed interface with nested records. Each record is also a
 * {@link Request} or a {@link Reply}, and validates itself. To add a message, add a record to its family, a permanent
 * number, a serializer and a feature level to {@code transport.kryo.MessageRegistry}, and golden bytes.
 *
 * <p>Arrays in messages are shared rather than copied, and must not be modified once the message exists. Records
 * therefore compare their arrays by identity.
 */
public sealed interface Message
        permits Request,
                Reply,
                Refusal,
                ReplicaMessage,
                ForwardMessage,
                RelayMessage,
                RingMessage,
                RegisterMessage,
                GossipMessage,
                BucketMessage,
                AccessTokenMessage,
                BackupMessage,
                PurgeMessage,
                TransferMessage,
                AdminMessage,
                ClockMessage,
                ClusterMessage,
                TraceMessage,
                StrongMessage,
                FeedMessage,
                FindMessage,
                WatchMessage,
                RoundMessage,
                AntiEntropyMessage {
    /** The key that this message concerns, or that of its largest record, to be named if it fails. */
    default @Nullable Key key() {
        return null;
    }
}
