package io.gramme.gossip;

import java.nio.charset.StandardCharsets;

/** The limits of all records and messages, enforced on construction. */
final class Bounds {
    /** The maximum length of a name or zone, in UTF-8 bytes. */
    static final int MAX_NAME_BYTES = 63;
    /** The maximum length of a host in bytes, which is the limit for DNS names. */
    static final int MAX_HOST_BYTES = 253;
    /** The maximum weight. */
    static final int MAX_WEIGHT = 1_000_000;
    /** The maximum size of an announcement's payload, in bytes. */
    static final int MAX_ANNOUNCEMENT_BYTES = 64;
    /** The number of announcement kinds, which are numbered from 0. */
    static final int ANNOUNCEMENT_KINDS = 32;
    /** The maximum size of a datagram in bytes, chosen to avoid fragmentation on IPv6 and in tunnels. */
    static final int MAX_DATAGRAM_BYTES = 1_200;
    /** The maximum number of member changes in a datagram. */
    static final int MAX_DELTAS = 32;
    /** The maximum number of members in a table or state message. A ring has at most 4096 node indices. */
    static final int MAX_MEMBERS = 4_608;
    /** The maximum size of a state message, in bytes. */
    static final int MAX_STATE_BYTES = 8 << 20;

    private Bounds() {}

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    static void requireText(String text, int maxBytes, String description) {
        if (text.length() * 3 <= maxBytes) {
            return;
        }
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        require(bytes <= maxBytes, description + " has " + bytes + " bytes, at most " + maxBytes + " are allowed");
    }
}
