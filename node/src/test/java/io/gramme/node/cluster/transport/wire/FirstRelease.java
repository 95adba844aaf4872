package io.gramme.node.cluster.transport.wire;

/** Lets a transport behave as the first release's did: version 1 of the protocol, and no TLS. */
public final class FirstRelease {
    private FirstRelease() {}

    /** Call it before the transport starts. */
    public static void emulate(WireTransport transport) {
        transport.limitVersion(HelloFrame.OLDEST_VERSION);
    }

    /** Limits a transport to the protocol of releases 0.2 to 0.5. */
    public static void emulateSmallMessages(WireTransport transport) {
        transport.limitVersion(HelloFrame.ENCRYPTED_VERSION);
    }
}
