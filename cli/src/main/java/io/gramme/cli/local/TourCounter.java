package io.gramme.cli.local;

import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.RetryingSender;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** The tour's clients that increment one counter, each on its own thread, and retry as {@code gramme inc} does. */
final class TourCounter {
    static final KeyName KEY = KeyName.of("hits/home");
    static final int CLIENTS = 4;
    static final int INCREMENTS_PER_CLIENT = 25;
    static final int TOTAL = CLIENTS * INCREMENTS_PER_CLIENT;

    private static final int INCREMENTS_BEFORE_KILL = 5;

    private final List<URI> nodes;
    private final Duration timeout;
    private final CompletableFuture<Void> killPoint = new CompletableFuture<>();
    private final CompletableFuture<Void> killed = new CompletableFuture<>();

    /** @param nodes in the order in which the clients try them */
    TourCounter(List<URI> nodes, Duration timeout) {
        this.nodes = nodes;
        this.timeout = timeout;
    }

    /** Runs all increments, and kills a node while they are in flight. */
    void run(LocalCluster cluster, LocalNode victim) throws IOException {
        CompletableFuture<Void> clients = CompletableFuture.allOf(Stream.generate(
                        () -> CompletableFuture.runAsync(this::increment, task -> new Thread(task).start()))
                .limit(CLIENTS)
                .toArray(CompletableFuture<?>[]::new));
        killPoint.join();
        try {
            cluster.stop(victim, true);
        } finally {
            killed.complete(null);
        }
        try {
            clients.join();
        } catch (CompletionException e) {
            throw new CommandFailure(ExitCodes.ERROR, "an increment failed: " + e.getCause());
        }
    }

    private void increment() {
        NodeHttp http = new NodeHttp(timeout);
        try {
            for (int i = 1; i <= INCREMENTS_PER_CLIENT; i++) {
                if (i == INCREMENTS_PER_CLIENT) {
                    // However fast the clients are, some increments follow the kill.
                    killed.join();
                }
                RetryingSender.patch(http, nodes, KEY, request()).orFail();
                if (i == INCREMENTS_BEFORE_KILL) {
                    killPoint.complete(null);
                }
            }
        } finally {
            killPoint.complete(null);
        }
    }

    private static CliRequest request() {
        Map<String, String> headers = Map.of(
                "Content-Type",
                DocumentSupport.PATCH_CONTENT_TYPE,
                "Idempotency-Key",
                UUID.randomUUID().toString());
        return new CliRequest("PATCH", KEY.valuePath(), headers, "{\"inc\":{\"\":1}}".getBytes(StandardCharsets.UTF_8));
    }
}
