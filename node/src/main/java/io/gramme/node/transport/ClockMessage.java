package io.gramme.node.transport;

/** Messages that sample a peer's wall clock. */
public sealed interface ClockMessage extends Message {
    /** Requests the peer's time. The reply is {@link ClockIs}. */
    record ClockAsk() implements ClockMessage, Request {}

    /** @param wallMillis milliseconds since the Unix epoch on the responder's clock, 0 or more */
    record ClockIs(long wallMillis) implements ClockMessage, Reply {
        public ClockIs {
            if (wallMillis < 0) {
                throw new IllegalArgumentException("negative wall clock time: " + wallMillis + " ms");
            }
        }
    }
}
