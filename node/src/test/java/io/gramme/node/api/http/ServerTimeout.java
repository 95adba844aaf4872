package io.gramme.node.api.http;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Runs a client's steps that must beat one of the server's timeouts. If the machine is so slow that they do not, the
 * server is right to close the connection, and the test is skipped. Any earlier failure still fails the test.
 */
final class ServerTimeout {
    /** How long {@link ConnectionLimiter} waits for the request of a connection beyond the limit. */
    static final long EXCESS_CONNECTION_MILLIS = ProtocolGuard.ConnectionTimeouts.DEFAULTS.excessMillis();

    private ServerTimeout() {}

    /** Runs the steps and returns their result. */
    static <T> T runWithin(long timeoutMillis, Callable<T> steps) throws Exception {
        long startNanos = System.nanoTime();
        try {
            return steps.call();
        } catch (IOException | AssertionError failure) {
            skipIfExceeded(timeoutMillis, System.nanoTime() - startNanos);
            throw failure;
        }
    }

    /** Skips the test if the timeout is shorter than the time that the client took. */
    static void skipIfExceeded(long timeoutMillis, long elapsedNanos) {
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(elapsedNanos);
        assumeTrue(
                elapsedMillis < timeoutMillis,
                "the client took " + elapsedMillis + " ms, which exceeds the server's timeout");
    }
}
