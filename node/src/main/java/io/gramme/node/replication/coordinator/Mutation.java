package io.gramme.node.replication.coordinator;

import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.store.causality.Content;

/** The change that a write applies to a key. The coordinator applies it to its current record of the key. */
public sealed interface Mutation {
    /** The name of this kind of write in metrics, traces and the list of slow requests. */
    Operation operation();

    /** The value or tombstone as the client sent it, before the bucket's settings apply. */
    Content content();

    /** Returns the put or delete that writes the given content. Only a delete can be forced. */
    static Mutation of(Content content, boolean force) {
        return content.tombstone() ? new Delete(content.lastModifiedMillis(), force) : new Put(content);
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
     * @param force whether a delete without a context obtains one from a quorum read, instead of being rejected
     */
    record Delete(long wallMillis, boolean force) implements Mutation {
        @Override
        public Operation operation() {
            return Operation.DELETE;
        }

        @Override
        public Content content() {
            return Content.deletion(wallMillis);
        }
    }
}
