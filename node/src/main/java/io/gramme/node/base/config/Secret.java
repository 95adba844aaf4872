package io.gramme.node.base.config;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** A secret string that is masked in logs. Equality is checked in constant time. */
public final class Secret {
    private final byte[] utf8;

    public Secret(String text) {
        this.utf8 = text.getBytes(StandardCharsets.UTF_8);
    }

    /** A copy of its UTF-8 bytes. */
    public byte[] bytes() {
        return utf8.clone();
    }

    /** Four hex digits of its hash, which tell two secrets apart, but are too few to confirm a guess. */
    public String fingerprint() {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(utf8), 0, 2);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Secret that && MessageDigest.isEqual(utf8, that.utf8);
    }

    @Override
    public int hashCode() {
        return Secret.class.hashCode();
    }

    @Override
    public String toString() {
        return "***";
    }
}
