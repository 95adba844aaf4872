package io.gramme.node.api.http.data;

import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.replication.feed.FeedCursorCodec;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.ring.ClusterId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts the cursors of one change feed to and from the text that consumers hold. {@link CursorSigner} binds this
 * body to the feed's selection:
 *
 * <pre>
 * 16 | start of the cluster id (4) | {@link FeedCursorCodec}
 * </pre>
 *
 * <p>The first byte differs from that of a {@link ListCursorCodec}. Another cluster signs with other keys, so the
 * cluster id is needed to distinguish its cursors from forged ones. Confined to one event loop.
 */
final class FeedCursorTextCodec {
    private static final byte FORMAT = 16;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    /** Domain separator: list cursors and encoded contexts use the same keys. */
    private static final byte[] DOMAIN = {'f', 'e', 'e', 'd', 0, 0};

    private final CursorSigner signer;
    private final int clusterIdPrefix;
    private final byte[] scope;

    FeedCursorTextCodec(CursorSigner signer, ClusterId cluster, FeedSelection selection) {
        this.signer = signer;
        this.clusterIdPrefix = (int) (cluster.high() >>> Integer.SIZE);
        ByteArrayOutputStream scopeBytes = new ByteArrayOutputStream();
        scopeBytes.writeBytes(DOMAIN);
        CursorSigner.addWithLength(scopeBytes, selection.bucket());
        CursorSigner.addWithLength(scopeBytes, selection.prefix());
        scopeBytes.writeBytes(ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(selection.part())
                .putInt(selection.parts())
                .array());
        if (selection.strong()) {
            scopeBytes.write(1);
        }
        this.scope = scopeBytes.toByteArray();
    }

    String encode(FeedCursor cursor) {
        byte[] positions = FeedCursorCodec.encode(cursor);
        ByteBuffer body = ByteBuffer.allocate(HEADER_BYTES + positions.length);
        return signer.sign(
                scope, body.put(FORMAT).putInt(clusterIdPrefix).put(positions).array());
    }

    /** Returns the cursor, or {@code null} unless this cluster issued the text for this selection. */
    @Nullable
    FeedCursor decode(String text) {
        CursorSigner.Unverified cursor = split(text);
        return cursor != null && signer.verify(scope, cursor)
                ? FeedCursorCodec.decode(Arrays.copyOfRange(cursor.body(), HEADER_BYTES, cursor.body().length))
                : null;
    }

    /** Whether the text has the form of a cursor and names another cluster. */
    boolean isOfAnotherCluster(String text) {
        CursorSigner.Unverified cursor = split(text);
        return cursor != null && ByteBuffer.wrap(cursor.body()).getInt(1) != clusterIdPrefix;
    }

    private static CursorSigner.@Nullable Unverified split(String text) {
        CursorSigner.Unverified cursor = CursorSigner.split(text);
        return cursor != null && cursor.body().length > HEADER_BYTES && cursor.body()[0] == FORMAT ? cursor : null;
    }
}
