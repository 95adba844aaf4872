package io.gramme.client.transport;

import java.net.URI;

/** Receives the events that nodes push. Called on the wire's threads; must return quickly and must not throw. */
public interface NodeNews {
    /** The node has a newer ring than it last reported. */
    void onRingChanged(URI node, String epoch);

    /** The node is draining, so new requests should go elsewhere. */
    void onDraining(URI node);

    /** The node is serving. Sent first on each new connection, and when draining ends. */
    void onServing(URI node);
}
