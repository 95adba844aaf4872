package io.gramme.node.store.causality;

import java.util.Base64;

/**
 * Canonical base64url without padding (RFC 4648 §3.5): each byte array has exactly one encoding. The JDK's decoder
 * accepts padding and ignores the last character's spare bits, so it would accept strings that a client has altered.
 */
public final class Base64Url {
    private Base64Url() {}

    public static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** @throws IllegalArgumentException if {@link #encode} could not have produced the text */
    public static byte[] decode(String text) {
        byte[] bytes = Base64.getUrlDecoder().decode(text);
        if (!encode(bytes).equals(text)) {
            throw new IllegalArgumentException("base64url with padding or spare bits");
        }
        return bytes;
    }
}
