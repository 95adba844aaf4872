package io.gramme.node.api.http.data;

import io.gramme.node.store.causality.Base64Url;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the cursors of lists and change feeds. A cursor is the base64url of a body and of an HMAC-SHA-256,
 * truncated to 8 bytes, over a scope and that body. The scope names the kind of cursor and what it selects. It is not
 * part of the cursor, so a cursor is valid only in a request with the same scope.
 *
 * <p>During secret rotation two keys are accepted, and the first one signs. Confined to one event loop.
 */
final class CursorSigner {
    private static final int MAC_BYTES = 8;

    private final List<Mac> macs = new ArrayList<>();

    /** @param secrets context keys derived from the cluster's secrets, newest first */
    CursorSigner(List<byte[]> secrets) {
        for (byte[] secret : secrets) {
            try {
                Mac mac = Mac.getInstance("HmacSHA256");
                mac.init(new SecretKeySpec(secret, "HmacSHA256"));
                macs.add(mac);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every Java platform has HmacSHA256", e);
            }
        }
    }

    /** A cursor as a client sent it, which is not trusted before {@link #verify}. */
    record Unverified(byte[] body, byte[] signature) {}

    String sign(byte[] scope, byte[] body) {
        byte[] signed = Arrays.copyOf(body, body.length + MAC_BYTES);
        System.arraycopy(signature(macs.get(0), scope, body), 0, signed, body.length, MAC_BYTES);
        return Base64Url.encode(signed);
    }

    /** Splits a cursor. Returns {@code null} if it is not base64url or is too short. */
    static @Nullable Unverified split(String cursor) {
        byte[] bytes;
        try {
            bytes = Base64Url.decode(cursor);
        } catch (IllegalArgumentException e) {
            return null;
        }
        int bodyLength = bytes.length - MAC_BYTES;
        return bodyLength < 0
                ? null
                : new Unverified(Arrays.copyOf(bytes, bodyLength), Arrays.copyOfRange(bytes, bodyLength, bytes.length));
    }

    boolean verify(byte[] scope, Unverified cursor) {
        for (Mac mac : macs) {
            if (MessageDigest.isEqual(signature(mac, scope, cursor.body()), cursor.signature())) {
                return true;
            }
        }
        return false;
    }

    /** Appends a part of variable length to a scope, so that it cannot be confused with its neighbours. */
    static void addWithLength(ByteArrayOutputStream scope, byte[] bytes) {
        scope.write(bytes.length >>> 8);
        scope.write(bytes.length);
        scope.writeBytes(bytes);
    }

    private static byte[] signature(Mac mac, byte[] scope, byte[] body) {
        mac.update(scope);
        return Arrays.copyOf(mac.doFinal(body), MAC_BYTES);
    }
}
