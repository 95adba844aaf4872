package io.gramme.node.api.http.exchange;

import io.gramme.node.cluster.access.Grant;
import org.jspecify.annotations.Nullable;

/** The result of authenticating a request: the caller and its permissions. Confined to the connection's event loop. */
public interface AuthenticatedCaller {
    /** Used for requests that need no authentication. */
    AuthenticatedCaller ANONYMOUS = new AuthenticatedCaller() {
        @Override
        public Grant grant() {
            return Grant.EVERYTHING;
        }

        @Override
        public @Nullable String callerName() {
            return null;
        }
    };

    Grant grant();

    /** The name of the access token, or {@code null} if there is none. */
    @Nullable
    String callerName();

    /** Whether the credentials are still valid. Long-running requests check this at least once per second. */
    default boolean isValid() {
        return true;
    }

    /** Charges received or sent body bytes to the rate limit. */
    default void charge(long bytes) {}

    /** Charges the work of a request beyond its message, if the token pays for that. Later requests wait for it. */
    default void chargeWork(long requests, long bytes) {}

    /** The rate at which the token can pay for operations. A step of a clear does a second's worth by default. */
    default long operationsPerSecond() {
        return Long.MAX_VALUE;
    }

    /** Returns the time until the byte rate limit allows more, or 0 if it does now. */
    default long byteDelayNanos() {
        return 0;
    }
}
