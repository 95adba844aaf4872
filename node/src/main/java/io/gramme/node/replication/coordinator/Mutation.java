package io.gramme.node.replication.coordinator;

import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch.Format;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The change that a write applies to a key. The coordinator applies it to its current record of the key. */
public sealed interface Mutation {
    /** The name of this kind of write in metrics, traces and the list of slow requests. */
    Operation operation();

    /** The value or tombstone as the client sent it, before the bucket's settings apply. */
    Content content();

    /** Returns the put or delete that writes the given content. Only a delete can be forced. */
    static Mutation of(Content content, boolean deleteWithoutContext) {
        return content.tombstone() ? new Delete(content.lastModifiedMillis(), deleteWithoutContext) : new Put(content);
    }

    /**
     * Stores a value in place of the versions that the request's context covers.
     *
     * @param content the value; its expiry is absolute, and 0 means that the bucket's {@code ttl} applies
     */
    record Put(Content content) implements Mutation {
        public Put {
            if (content.tombstone()) {
                throw new IllegalArgumentException("a put cannot write a tombstone; use a delete");
            }
        }

        @Override
        public Operation operation() {
            return Operation.PUT;
        }
    }

    /**
     * Stores a tombstone in place of the versions that the request's context covers.
     *
     * @param wallMillis the time at which the delete was received
     * @param deleteWithoutContext whether a delete without a context obtains one from a quorum read, instead of being
     *     rejected
     */
    record Delete(long wallMillis, boolean deleteWithoutContext) implements Mutation {
        @Override
        public Operation operation() {
            return Operation.DELETE;
        }

        @Override
        public Content content() {
            return Content.deletion(wallMillis);
        }
    }

    /**
     * Changes a document.
     *
     * @param kept the parsed form of a short body; it has many times the body's size, so a long body is parsed again
     * @param content the body as the client sent it; its expiry applies if the patch creates or renews the document
     * @param sequenced whether the request's id comes from {@link #sequenceId}
     */
    record Patch(io.gramme.node.store.document.@Nullable Patch kept, Content content, boolean sequenced)
            implements Mutation {
        private static final int MAX_KEPT_BYTES = 1 << 10;
        /** A fixed, non-secret key, because every node must compute the same id. */
        private static final SipHash SENDER_HASH = SipHash.withKey(0x4772616d6d650004L, 0x73656e6465724861L);

        /** @param expiryMillis absolute, or 0 if the bucket's {@code ttl} applies */
        public static Patch of(Format format, ValueBytes body, long wallMillis, long expiryMillis, boolean sequenced)
                throws InvalidPatchException {
            Content content =
                    Content.value(body, format.mediaType(), wallMillis).expiringAt(expiryMillis);
            var parsed = io.gramme.node.store.document.Patch.parse(format, body);
            return new Patch(body.length() <= MAX_KEPT_BYTES ? parsed : null, content, sequenced);
        }

        public io.gramme.node.store.document.Patch parsed() {
            try {
                return kept != null
                        ? kept
                        : io.gramme.node.store.document.Patch.parse(
                                Objects.requireNonNull(Format.ofPatch(content.contentType())), content.value());
            } catch (InvalidPatchException e) {
                throw new IllegalStateException("a patch was accepted, but is invalid", e);
            }
        }

        /** Returns the request id of a sender's patch. The number is positive. */
        public static RequestId sequenceId(String sender, long number) {
            ValueBytes name = ValueBytes.of(sender);
            return new RequestId(SENDER_HASH.of(name.array(), name.offset(), name.length()), number);
        }

        @Override
        public Operation operation() {
            return Operation.PATCH;
        }
    }
}
