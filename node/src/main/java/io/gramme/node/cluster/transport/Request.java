package io.gramme.node.cluster.transport;

/** A message that expects a {@link Reply}. It may also be sent one-way. */
public non-sealed interface Request extends Message {
    /** The partition of a request that does not concern a partition. */
    int NO_PARTITION = -1;

    /**
     * The request's partition, whose shard handles it on its event loop. Requests with {@link #NO_PARTITION} are
     * handled on the control loop, shard 0.
     */
    default int partition() {
        return NO_PARTITION;
    }

    /**
     * Whether the request is allowed while either node has no cluster id. True only for the messages that bootstrap and
     * joining need.
     */
    default boolean allowedWithoutClusterId() {
        return false;
    }
}
