package io.gramme.node.cluster.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The SHA-256 hash that identifies an access token. Lookups need not take constant time: their timing leaks only
 * hashes, and a token cannot be derived from its hash.
 */
public final class AccessTokenHash implements Comparable<AccessTokenHash> {
    static final int BYTES = 32;

    private final byte[] sha256;

    AccessTokenHash(byte[] sha256) {
        if (sha256.length != BYTES) {
            throw new IllegalArgumentException("invalid hash length: " + sha256.length + " bytes");
        }
        this.sha256 = sha256;
    }

    /** @param hex 64 digits */
    static AccessTokenHash ofHex(String hex) {
        return new AccessTokenHash(HexFormat.of().parseHex(hex));
    }

    /** Hashes a token as sent by a client. */
    public static AccessTokenHash of(String token) {
        try {
            return new AccessTokenHash(
                    MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    /** Four hex digits, which tell two tokens apart, but are too few to confirm a guess. */
    public String fingerprint() {
        return HexFormat.of().formatHex(sha256, 0, 2);
    }

    byte[] bytes() {
        return sha256;
    }

    @Override
    public int compareTo(AccessTokenHash other) {
        return Arrays.compareUnsigned(sha256, other.sha256);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AccessTokenHash that && Arrays.equals(sha256, that.sha256);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(sha256);
    }
}
