package io.gramme.node.api.http.data;

import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListPosition.Order;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.store.storage.KeyNames;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the position from which a list or a range query continues. A cursor is opaque, authenticated, and bound to
 * its selection. It reveals nothing about other buckets, and it stays valid across ring changes. {@link CursorSigner}
 * signs one of these bodies:
 *
 * <pre>
 * version 1 = 1 | hash (8)
 * version 2 = 2 | hash (8) | order | name
 * </pre>
 *
 * <p>Version 1 is used whenever it can express the position, because releases below feature level 4 support no other.
 * Confined to one event loop.
 */
final class ListCursorCodec {
    private static final int HASH_END = 9;
    private static final int MAX_CHARACTERS = 2 * KeyNames.MAX_BYTES;

    /** Domain separator. Encoded contexts use the same keys, and a cursor must never pass as one. */
    private static final byte[] DOMAIN = {'l', 'i', 's', 't', 0, 0};

    /** Follows the domain for any selection other than a bucket's plain keys, whose bucket length is never 0. */
    private static final byte OTHER_SELECTION = 0;

    private final CursorSigner signer;

    /** @param secrets context keys derived from the cluster's secrets, newest first */
    ListCursorCodec(List<byte[]> secrets) {
        this.signer = new CursorSigner(secrets);
    }

    String encode(Selection selection, ListPosition position) {
        boolean onlyHash = position.order() == Order.HASH && position.name().length == 0;
        ByteBuffer body = ByteBuffer.allocate(onlyHash ? HASH_END : HASH_END + 1 + position.name().length);
        body.put((byte) (onlyHash ? 1 : 2)).putLong(position.hash());
        if (!onlyHash) {
            body.put((byte) position.order().code()).put(position.name());
        }
        return signer.sign(scope(selection), body.array());
    }

    /** Returns the position, or {@code null} unless {@link #encode} made the cursor for this selection. */
    @Nullable
    ListPosition decode(Selection selection, String text) {
        CursorSigner.Unverified cursor = text.length() > MAX_CHARACTERS ? null : CursorSigner.split(text);
        return cursor != null && cursor.body().length >= HASH_END && signer.verify(scope(selection), cursor)
                ? decodePosition(cursor.body())
                : null;
    }

    private static @Nullable ListPosition decodePosition(byte[] body) {
        long hash = ByteBuffer.wrap(body).getLong(1);
        if (body[0] == 1 && body.length == HASH_END) {
            return ListPosition.atHash(hash);
        }
        for (Order order : Order.values()) {
            if (body[0] == 2 && body.length > HASH_END && body[HASH_END] == order.code()) {
                return new ListPosition(order, hash, Arrays.copyOfRange(body, HASH_END + 1, body.length));
            }
        }
        return null;
    }

    private static byte[] scope(Selection selection) {
        ByteArrayOutputStream scope = new ByteArrayOutputStream();
        scope.writeBytes(DOMAIN);
        if (selection instanceof Selection.OfCollection collection) {
            scope.write(OTHER_SELECTION);
            scope.write(collection.range().reverse() ? 2 : 1);
            CursorSigner.addWithLength(scope, collection.range().from());
            CursorSigner.addWithLength(scope, collection.range().to());
        } else if (selection instanceof Selection.OfBucket bucket) {
            if (bucket.items() || bucket.strong()) {
                scope.write(OTHER_SELECTION);
                scope.write(bucket.items() ? 0 : 3);
            }
            scope.write(bucket.bucket().length);
            scope.writeBytes(bucket.bucket());
            CursorSigner.addWithLength(scope, bucket.prefix());
        }
        return scope.toByteArray();
    }
}
