package io.gramme.node.app;

import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.HandshakePolicy;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.NodeTransport;

/** Creates the node's transport, which starts listening only after the node has registered its handlers. */
@FunctionalInterface
public interface NodeTransportFactory {
    /**
     * @param hello the node's initial handshake message
     * @param policy decides which handshakes to accept; called on the control loop
     */
    NodeTransport create(ClusterSecret secret, Hello hello, HandshakePolicy policy);
}
