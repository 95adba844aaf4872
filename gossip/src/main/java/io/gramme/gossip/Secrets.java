package io.gramme.gossip;

import org.jspecify.annotations.Nullable;

/**
 * The packet signing keys. Packets are signed with the current key and accepted with either, so nodes do not have to
 * rotate keys at the same moment.
 *
 * @param current at least 16 bytes, derived by the host from the cluster's secret
 * @param previous the previous or the upcoming key, or null
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, never printed
public record Secrets(byte[] current, byte @Nullable [] previous) {
    public Secrets {
        Bounds.require(current.length >= 16, "a packet key must have at least 16 bytes");
        Bounds.require(previous == null || previous.length >= 16, "a packet key must have at least 16 bytes");
    }

    /** Uses a single key. */
    public Secrets(byte[] current) {
        this(current, null);
    }

    @Override
    public String toString() {
        return "Secrets[...]";
    }
}
