package io.gramme.node.base.traces;

import java.io.IOException;
import java.util.List;

/** Sends spans to a collector. */
public interface SpanSender {
    /**
     * Sends spans and waits up to a few seconds for the response.
     *
     * @throws IOException if they were not accepted; the message gives a short reason
     */
    void send(List<Span> spans) throws IOException;
}
