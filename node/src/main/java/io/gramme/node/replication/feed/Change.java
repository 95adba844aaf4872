package io.gramme.node.replication.feed;

import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a key after a change.
 *
 * @param view the live siblings and their context; {@code null} unless the kind is {@link Kind#VALUE}. The value of a
 *     strong key may be a lease, but only in the cluster's feed
 * @param document whether the value was rendered from a document
 * @param fence the fence of a strong key, or 0
 * @param lockToken the token of a strong key's lease, or of a recent one that has ended; otherwise 0
 * @param lastWriteMillis the time of the last write or delete of a key without a value; otherwise, or if unknown, 0
 */
public record Change(
        Key key,
        @Nullable LiveView view,
        Kind kind,
        boolean document,
        long fence,
        long lockToken,
        long lastWriteMillis) {
    /** A change without the details that only the cluster's feed reports. */
    public Change(Key key, @Nullable LiveView view, Kind kind) {
        this(key, view, kind, false, 0, 0, 0);
    }

    /** Whether the key has a value, and why not. */
    public enum Kind {
        VALUE("value"),
        DELETED("deleted"),
        EXPIRED("expired"),
        /** The record is gone, so the reason is no longer known. */
        PURGED("purged");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** The name in the API; must not change. */
        public String text() {
            return text;
        }
    }

    /** The approximate size of the values, including their metadata. */
    long valueBytes() {
        long bytes = 0;
        for (Sibling sibling : view == null ? List.<Sibling>of() : view.siblings()) {
            bytes += RecordCodec.sizeBound(sibling.content());
        }
        return bytes;
    }
}
