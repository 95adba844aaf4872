package io.gramme.node.cluster.transport;

/** Messages that replicate the backup's state. Their bodies are opaque to the transport. */
public sealed interface BackupMessage extends Message {
    /** The sender's copy. The reply is {@link BackupReply}. */
    record BackupPush(byte[] body) implements BackupMessage, MapMessage.Push {}

    /** The receiver's copy, merged with the sender's. */
    record BackupReply(byte[] body) implements BackupMessage, MapMessage.PushReply {}
}
