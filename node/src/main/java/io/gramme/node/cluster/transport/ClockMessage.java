package io.gramme.node.cluster.transport;

/** Messages that sample a peer's wall clock. */
public sealed interface ClockMessage extends Message {
    /** Requests the peer's time. The reply is {@link ClockReply}. */
    record ClockRequest() implements ClockMessage, Request {}

    /** @param wallMillis milliseconds since the Unix epoch on the responder's clock, 0 or more */
    record ClockReply(long wallMillis) implements ClockMessage, Reply {
        public ClockReply {
            if (wallMillis < 0) {
                throw new IllegalArgumentException("negative wall clock time: " + wallMillis + " ms");
            }
        }
    }
}
