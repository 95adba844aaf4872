package io.gramme.node.cluster.transport;

import io.gramme.ring.Epoch;

/** A peer's reply that it executed none of a request, with the reason. */
public sealed interface Refusal extends Message {
    /**
     * The sender's ring is too old for this partition.
     *
     * @param epoch the epoch that the delta leads to
     * @param delta the encoded ring delta from the request's epoch; if empty, the sender must fetch the whole ring
     */
    record StaleRing(Epoch epoch, byte[] delta) implements Refusal {}

    /**
     * The node cannot serve the request now.
     *
     * @param retryAfterMillis the suggested retry delay, or 0 for none
     */
    record NotServed(Reason reason, int retryAfterMillis) implements Refusal {
        public NotServed {
            if (retryAfterMillis < 0 || retryAfterMillis > WireLimits.MAX_BUDGET_MILLIS) {
                throw new IllegalArgumentException("invalid retry delay: " + retryAfterMillis + " ms");
            }
        }

        public NotServed(Reason reason) {
            this(reason, 0);
        }
    }

    /** The reason why a request is not served. The codes must never change. */
    enum Reason {
        /** The node is starting, restored or without a ring. */
        NOT_READY(0, "not ready"),
        /** The node is overloaded; retry later or on another node. */
        OVERLOADED(1, "overloaded"),
        /** The node is stopping. */
        DRAINING(2, "draining"),
        /** The node has no handler for this message, because of its version or a disabled component. */
        UNSUPPORTED(3, "unsupported"),
        /** The request's time budget ran out before it was handled. */
        EXPIRED(4, "expired"),
        /** The frame was intact, but its message was invalid. */
        MALFORMED(5, "malformed"),
        /** This connection allows only bootstrap and join messages. */
        NO_CLUSTER_ID(6, "unfounded"),
        /** Another node is running the same operation; retry later. */
        BUSY(7, "busy");

        private final int code;
        private final String text;

        Reason(int code, String text) {
            this.code = code;
            this.text = text;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }

        /** The name in problem responses. */
        public String text() {
            return text;
        }
    }
}
