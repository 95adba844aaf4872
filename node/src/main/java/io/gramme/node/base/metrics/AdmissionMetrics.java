package io.gramme.node.base.metrics;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Metrics of admission control. */
public interface AdmissionMetrics {
    /** Records nothing. */
    AdmissionMetrics NONE = new AdmissionMetrics() {};

    /** A request was admitted; exactly one call to {@link #ended} follows. */
    default void admitted(RequestOrigin kind) {}

    /** An admitted request has completed. */
    default void ended(RequestOrigin kind) {}

    /** A client request that did not wait for other regions has completed after this time. */
    default void served(long nanos) {}

    /** A request was rejected. */
    default void shed(ShedReason reason) {}

    /** Sets the current limit on concurrent requests per shard. */
    default void setInFlightLimit(int requests) {}

    /** Reports a pool of the memory budget from now on. */
    default void addMemoryPool(MemoryPool pool, long limitBytes, LongSupplier usedBytes) {}

    /** Returns the recorder of the delays of a shard's event loop, in nanoseconds. */
    default LongConsumer loopDelays(int shard) {
        return nanos -> {};
    }

    /** The origin of a request. */
    enum RequestOrigin implements Label {
        CLIENT("client"),
        REPLICA("replica"),
        /** A client request that waits for other regions. */
        CROSS_REGION("cross_region");

        private final String text;

        RequestOrigin(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** The reason for rejecting a request. */
    enum ShedReason implements Label {
        INFLIGHT("inflight"),
        /** A request would wait too long for the disk, or behind other requests. */
        QUEUE_DELAY("queue_delay"),
        /** Other reads hold the memory for large values. */
        READ_MEMORY("read_memory"),
        DEADLINE("deadline"),
        DRAINING("draining"),
        /** Too many requests are waiting for other regions, which does not indicate local overload. */
        CROSS_REGION("cross_region"),
        /** A body, a record or a peer's message found no room in the memory budget. */
        MEMORY("memory"),
        /** A slow client or peer held memory that others needed. */
        SLOW_CLIENT("slow_client"),
        /** A bucket has used up its share, although the node has room for others. */
        BUCKET_SHARE("bucket_share"),
        /** All slots for lists, finds or feeds are taken. */
        SLOTS("slots");

        private final String text;

        ShedReason(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
