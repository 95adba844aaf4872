package io.gramme.node.cluster.transport;

/** Messages that replicate bucket settings. Their bodies are opaque to the transport. */
public sealed interface BucketMessage extends Message {
    /** The sender's settings. The reply is {@link SettingsReply}. */
    record SettingsPush(byte[] body) implements BucketMessage, MapMessage.Push {}

    /** The receiver's settings, merged with the sender's. */
    record SettingsReply(byte[] body) implements BucketMessage, MapMessage.PushReply {}
}
