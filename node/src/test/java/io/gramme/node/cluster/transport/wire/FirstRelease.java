package io.gramme.node.cluster.transport.wire;

/** Lets a transport behave as the first release's did: version 1 of the protocol, and no TLS. */
public final class FirstRelease {
    private FirstRelease() {}

    /** Before it starts. */
    public static void play(WireTransport transport) {
        transport.speakUpTo(HelloFrame.OLDEST);
    }
}
