package io.gramme.gossip;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * A small cluster-wide register that the host application defines, one per kind. The highest version wins, and ties go
 * to the greater payload. Announcements spread like member changes and with the full state.
 *
 * @param kind 0 to 31; the host application assigns the meaning
 * @param version not negative
 * @param payload at most 64 bytes; not copied, so it must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // equals compares the content
public record Announcement(int kind, long version, byte[] payload) {
    public Announcement {
        Bounds.require(kind >= 0 && kind < Bounds.ANNOUNCEMENT_KINDS, "announcement kind " + kind + " is not in 0..31");
        Bounds.require(version >= 0, "the version must not be negative");
        Bounds.require(payload.length <= Bounds.MAX_ANNOUNCEMENT_BYTES, "an announcement must have at most 64 bytes");
    }

    boolean supersedes(Announcement other) {
        return version != other.version ? version > other.version : Arrays.compareUnsigned(payload, other.payload) > 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Announcement that
                && kind == that.kind
                && version == that.version
                && Arrays.equals(payload, that.payload);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * kind + Long.hashCode(version)) + Arrays.hashCode(payload);
    }

    @Override
    public String toString() {
        return "announcement " + kind + "@" + version + " " + HexFormat.of().formatHex(payload);
    }
}
