package io.gramme.node.cluster.transport.wire;

/**
 * Tracks whether a link dials its peer with TLS or in plaintext, starting with TLS. A release without TLS closes such a
 * stream; the link then tries the other kind and keeps whichever the peer accepts. It switches again at the next
 * rejection, because the peer may have been upgraded or rolled back.
 *
 * <p>Security does not depend on this choice: two nodes that support encryption always refuse a plaintext stream in
 * their {@link Handshake}.
 */
final class TlsFallback {
    private boolean plain;
    private boolean toggled;

    boolean isPlain() {
        return plain;
    }

    /** Records that the peer accepted the stream. */
    void onOpen() {
        toggled = false;
    }

    /**
     * Switches to the other kind after the peer rejected the stream.
     *
     * @return whether to redial immediately; a peer that rejects both kinds gets the normal backoff
     */
    boolean toggle() {
        plain = !plain;
        toggled = !toggled;
        return toggled;
    }
}
