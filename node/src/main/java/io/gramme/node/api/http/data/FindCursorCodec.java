package io.gramme.node.api.http.data;

import io.gramme.node.store.terms.Match;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the position from which a find continues. It is a term and a key name, so it is valid on every node and
 * across ring changes. The signature binds it to the index, the direction and the bounds, because another find would
 * silently omit the rows before it. The signed body is {@code 1 | position}. Confined to one event loop.
 */
final class FindCursorCodec {
    private static final byte VERSION = 1;

    /** Domain separator. Encoded contexts and other cursors use the same keys. */
    private static final byte[] DOMAIN = {'f', 'i', 'n', 'd', 0, 0};

    private final CursorSigner signer;

    /** @param secrets context keys derived from the cluster's secrets, newest first */
    FindCursorCodec(List<byte[]> secrets) {
        this.signer = new CursorSigner(secrets);
    }

    String encode(Match match, byte[] position) {
        return signer.sign(
                scope(match),
                ByteBuffer.allocate(1 + position.length)
                        .put(VERSION)
                        .put(position)
                        .array());
    }

    /** Returns the position, or {@code null} unless {@link #encode} made the cursor for this find. */
    byte @Nullable [] decode(Match match, String text) {
        CursorSigner.Unverified cursor = CursorSigner.split(text);
        return cursor != null && signer.verify(scope(match), cursor) && cursor.body()[0] == VERSION
                ? Arrays.copyOfRange(cursor.body(), 1, cursor.body().length)
                : null;
    }

    private static byte[] scope(Match match) {
        ByteArrayOutputStream scope = new ByteArrayOutputStream();
        scope.writeBytes(DOMAIN);
        scope.writeBytes(
                ByteBuffer.allocate(Long.BYTES).putLong(match.index().id()).array());
        scope.write(match.reverse() ? 1 : 0);
        CursorSigner.addWithLength(scope, match.lowerBound());
        CursorSigner.addWithLength(scope, match.upperBound());
        return scope.toByteArray();
    }
}
