package io.gramme.node.base.requests;

import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/**
 * A request that was among the slowest of its minute.
 *
 * @param id the response's {@code Gramme-Request-Id}, which a forwarded write keeps
 * @param operation the operation, such as {@code get} or {@code put}
 * @param bucket the bucket's name; must not be modified
 * @param key the key, or {@code null} for a list
 * @param status the response's status, or 0 if another node responds to the client
 * @param bytes the size of the request and response bodies
 * @param caller the access token's name, the certificate's subject, {@code anyone}, or the forwarding node
 * @param forwarded whether another node received the request from the client
 * @param traceId the trace id, or {@code null}; spans exist only if the trace was sampled
 * @param atMillis the wall clock time of the response
 * @param respondedNanos the time of the response, on the same clock as the phases
 */
public record SlowRequest(
        String id,
        String operation,
        byte[] bucket,
        @Nullable Key key,
        int status,
        long bytes,
        String caller,
        boolean forwarded,
        @Nullable String traceId,
        long atMillis,
        long respondedNanos,
        RequestTimeline phases) {
    /** Returns the time since the request was fully received, so a slow upload does not count. */
    public long nanos() {
        return respondedNanos - phases.dispatchedNanos();
    }

    /** Returns the phase that took longest. */
    public Bottleneck bottleneck() {
        return Bottleneck.of(phases, respondedNanos);
    }
}
