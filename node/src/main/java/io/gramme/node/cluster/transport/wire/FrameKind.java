package io.gramme.node.cluster.transport.wire;

import io.gramme.node.cluster.transport.WireLimits;

/** The frame types, stored in the first byte of the body. The values must never change. */
final class FrameKind {
    /** The header size: the body's length and CRC32C. */
    static final int HEADER_BYTES = 8;
    /** The maximum body size. */
    static final int MAX_BODY_BYTES = WireLimits.MAX_FRAME_BYTES - HEADER_BYTES;
    /** The maximum body size before the peer is authenticated. */
    static final int MAX_HELLO_BODY_BYTES = 512;

    /** Dialer's hello and challenge. */
    static final byte HELLO = 1;
    /** Acceptor's hello, challenge and proof. */
    static final byte CHALLENGE = 2;
    /** Dialer's proof. */
    static final byte PROOF = 3;
    /** The connection is accepted. */
    static final byte WELCOME = 4;
    /** The connection is refused: carries a verdict code and is followed by a close. */
    static final byte REFUSED = 5;
    /** id (8; 0 for a one-way request), budget in ms (4), message. */
    static final byte REQUEST = 16;
    /** id (8), message: a reply or a refusal. */
    static final byte REPLY = 17;
    /** stream (4), total length (4), the next part of a body too large for one frame. */
    static final byte CHUNK = 18;
    /** A keep-alive probe. */
    static final byte PING = 19;
    /** The reply to a keep-alive probe. */
    static final byte PONG = 20;

    static final int REQUEST_PREFIX_BYTES = 1 + 8 + 4;
    static final int REPLY_PREFIX_BYTES = 1 + 8;
    static final int CHUNK_PREFIX_BYTES = 1 + 4 + 4;

    private FrameKind() {}
}
