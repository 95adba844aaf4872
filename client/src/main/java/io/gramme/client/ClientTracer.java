package io.gramme.client;

import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates spans for a client's requests, so that a distributed trace continues into the nodes. The package
 * {@code io.gramme.client.traces} provides an implementation for OpenTelemetry.
 *
 * <p>Implementations must be thread-safe and return quickly, because spans also start and end on the client's own
 * threads.
 */
public interface ClientTracer {
    /**
     * Starts the span of a request. Called on the requesting thread, whose current trace context is the span's parent.
     *
     * @param operation the operation's name, as in {@link ClientListener#onRequest}
     * @param bucket the bucket's name, or {@code null} for a batch or a ring request
     */
    RequestSpan onRequest(String operation, @Nullable String bucket);

    /** The span of a whole request, including its retries and backoff. */
    interface RequestSpan {
        /**
         * Starts the span of an attempt on one node. Several attempts may be in flight concurrently.
         *
         * @param method the HTTP method
         * @param earlierAttempts the number of earlier attempts of this request
         */
        AttemptSpan onAttempt(URI node, String method, int earlierAttempts);

        /** Ends the span. Called once; an attempt that lost to a faster one may end later. */
        void end(@Nullable Throwable failure);

        /**
         * Restores the requesting thread's trace context on the current thread, before the dependent stages of the
         * request's future run.
         *
         * @return an action that restores the previous context; it is run on the same thread
         */
        Runnable resume();
    }

    /** The span of one attempt on one node. */
    interface AttemptSpan {
        /** Returns the headers that propagate this span to the node, such as {@code traceparent}. */
        Map<String, String> headers();

        /**
         * Ends the span. Called once.
         *
         * @param status the HTTP status, or 0 if there was no response
         * @param failure the reason that there was no response, or {@code null}
         */
        void end(int status, @Nullable Throwable failure);
    }
}
