package io.gramme.node.replication.coordinator;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a listing: {@link Page} or {@link RequestFailure}. */
public sealed interface ListResult permits ListResult.Page, RequestFailure {
    /** The soft limit on the value bytes in one page. The last key of a page may exceed it. */
    long MAX_VALUE_BYTES = 8L << 20;

    /**
     * One page of keys.
     *
     * @param keys possibly fewer than requested
     * @param next the start of the next page, or {@code null} at the end
     * @param omissions the number of omissions: partitions with fewer than R responses, and unreadable keys. Always 0
     *     for a collection
     */
    record Page(List<ListedKey> keys, @Nullable ListPosition next, int omissions, Epoch epoch) implements ListResult {
        public Page {
            keys = List.copyOf(keys);
        }
    }

    /**
     * A listed key.
     *
     * @param view its siblings and context, if values were requested
     * @param bytes the approximate size of its record; may be 0 if only names were requested
     */
    record ListedKey(Key key, @Nullable LiveView view, long bytes) {
        /** The typical size of a version in a record, without its value. */
        private static final int VERSION_BYTES = 64;

        /** Describes a key from the result of a read. */
        public static ListedKey of(Key key, LiveView view, ListRequest.Detail detail) {
            long bytes = 0;
            for (Sibling sibling : view.siblings()) {
                bytes += VERSION_BYTES + sibling.content().value().length();
            }
            return new ListedKey(key, detail == ListRequest.Detail.VALUES ? view : null, bytes);
        }

        /**
         * Describes a key that an owner has listed and a quorum read has resolved; {@code null} if the page omits it.
         */
        public static @Nullable ListedKey ofRead(Key key, ReadResult result, ListRequest request) {
            if (result instanceof ReadResult.Found found) {
                return of(key, found.view(), request.detail());
            }
            CausalContext deletedContext = result instanceof ReadResult.NotFound notFound ? notFound.context() : null;
            return deletedContext == null || request.clearOptions() == null
                    ? null
                    : new ListedKey(key, new LiveView(List.of(), deletedContext), 0);
        }

        /** Whether the key is deleted, but possibly on too few replicas. Only a clear lists such keys. */
        public boolean isDeleted() {
            return view != null && view.isNotFound();
        }

        /** The bytes that this key adds to a page. */
        public long valueBytes() {
            return view == null ? 0 : bytes;
        }
    }
}
