package io.gramme.chaos.cluster;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.cluster.transport.Message;

/** Observes every request and response at the moment it is sent. */
@FunctionalInterface
public interface MessageTap {
    /** A tap that ignores everything. */
    MessageTap NONE = (machine, message) -> {};

    /** @param machine the sending machine */
    void onMessage(String machine, Message message);

    /** Called when a peer connection is lost or closed. */
    default void onDisconnected() {}

    /** Called when either side rejects a handshake. */
    default void onHandshakeRejected() {}

    /** Wraps the disk of a starting process, to observe its file operations. */
    default Files wrapDisk(Files disk) {
        return disk;
    }
}
