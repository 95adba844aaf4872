package io.gramme.node.app;

import io.gramme.node.base.config.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Waits for a port to open, and names its setting if it does not. */
final class Listening {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private Listening() {}

    static Address open(
            String description, Address address, BiFunction<String, Integer, CompletionStage<Integer>> server)
            throws IOException, InterruptedException {
        return new Address(address.host(), await(description, address, server.apply(address.host(), address.port())));
    }

    static <T> T await(String description, Address address, CompletionStage<T> listening)
            throws IOException, InterruptedException {
        try {
            return listening.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException fault) {
            throw new IOException(
                    "listen." + description + " " + address + " cannot be used: " + reason(fault.getCause()), fault);
        } catch (TimeoutException e) {
            throw new IOException("listen." + description + " " + address + " did not open in time", e);
        }
    }

    private static String reason(@Nullable Throwable cause) {
        return cause == null ? "unknown" : String.valueOf(cause.getMessage());
    }
}
