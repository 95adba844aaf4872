package io.gramme.node.base.traces;

import java.io.IOException;
import java.io.Serial;
import java.util.List;

/** Sends spans to a collector. */
public interface SpanSender {
    /**
     * Sends spans and waits up to a few seconds for the response.
     *
     * @throws BusyException if they may be sent again later
     * @throws IOException if they were not accepted; the message gives a short reason
     */
    CollectorResponse send(List<Span> spans) throws IOException;

    /**
     * The response of a collector that accepted the request.
     *
     * @param rejected the number of spans that it discarded nevertheless; they must not be sent again
     * @param message its reason, or a warning if it rejected none; may be empty
     */
    record CollectorResponse(int rejected, String message) {
        public static final CollectorResponse ACCEPTED = new CollectorResponse(0, "");
    }

    /** The collector is overloaded or temporarily unavailable. */
    final class BusyException extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        private final long retryAfterMillis;

        /** @param retryAfterMillis the delay that the collector requested, or 0 */
        public BusyException(String reason, long retryAfterMillis) {
            super(reason);
            this.retryAfterMillis = retryAfterMillis;
        }

        public long retryAfterMillis() {
            return retryAfterMillis;
        }
    }
}
