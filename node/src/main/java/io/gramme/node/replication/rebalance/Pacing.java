package io.gramme.node.replication.rebalance;

/** Requests bytes from the node's background budget. Called on the shard's event loop. */
@FunctionalInterface
public interface Pacing {
    /**
     * @param then called later on this event loop, once the bytes are granted
     * @return {@code false} if too many requests are queued; the callback is then never called
     */
    boolean request(long bytes, Runnable then);
}
