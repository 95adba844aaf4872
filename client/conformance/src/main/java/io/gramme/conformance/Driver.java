package io.gramme.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A running driver process, which executes calls with one client library. Thread-safe. */
public final class Driver implements AutoCloseable {
    private static final long STARTUP_MINUTES = 5;

    private final Process process;
    private final PrintStream input;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<Long, CompletableFuture<JsonNode>> pending = new ConcurrentHashMap<>();
    private final CompletableFuture<JsonNode> greeting = new CompletableFuture<>();
    private final CompletableFuture<RuntimeException> ended = new CompletableFuture<>();

    /** A call in flight. Its response has the member {@code ok} or {@code error}, and fails if the driver exits. */
    public record Call(long id, CompletableFuture<JsonNode> response) {}

    private Driver(Process process) {
        this.process = process;
        this.input = new PrintStream(process.getOutputStream(), true, UTF_8);
    }

    /** Starts a driver and waits for its greeting. */
    public static Driver start(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        // The user's settings for other clusters must not reach the client.
        builder.environment().keySet().removeIf(name -> name.startsWith("GRAMME_"));
        Driver driver;
        try {
            driver = new Driver(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the driver: " + e.getMessage(), e);
        }
        startDaemon(driver::readResponses);
        // An inherited stream would bypass the test runner's capture.
        startDaemon(() -> driver.process.errorReader(UTF_8).lines().forEach(System.err::println));
        try {
            driver.greeting.orTimeout(STARTUP_MINUTES, TimeUnit.MINUTES).join();
            return driver;
        } catch (RuntimeException e) {
            driver.close();
            throw new IllegalStateException("the driver sent no greeting: " + e.getCause(), e);
        }
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "driver-output");
        thread.setDaemon(true);
        thread.start();
    }

    private void readResponses() {
        RuntimeException reason = new IllegalStateException("the driver has exited");
        try (BufferedReader output = process.inputReader(UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                JsonNode message = Messages.decode(line);
                if (!greeting.complete(message)) {
                    CompletableFuture<JsonNode> call =
                            pending.remove(message.path("id").asLong());
                    if (call == null || message.has("ok") == message.has("error")) {
                        throw new IOException("not a response to a pending call: " + Messages.abbreviate(line));
                    }
                    call.complete(message);
                }
            }
        } catch (IOException | RuntimeException e) {
            reason = new IllegalStateException("the driver broke the protocol: " + e.getMessage(), e);
        }
        ended.complete(reason);
        greeting.completeExceptionally(reason);
        pending.values().forEach(call -> call.completeExceptionally(ended.join()));
    }

    public String name() {
        return greeting.join().path("name").asText();
    }

    boolean has(String capability) {
        return greeting.join().path("capabilities").valueStream().anyMatch(c -> capability.equals(c.asText()));
    }

    /** Sends a call without waiting for its response. */
    public Call send(String op, ObjectNode arguments) {
        Call call = new Call(lastId.incrementAndGet(), new CompletableFuture<>());
        pending.put(call.id(), call.response());
        input.println(Messages.encode(arguments.deepCopy().put("id", call.id()).put("op", op)));
        if (ended.isDone()) {
            call.response().completeExceptionally(ended.join());
        }
        return call;
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        input.close();
        process.onExit().completeOnTimeout(process, 5, TimeUnit.SECONDS).join();
        children.forEach(ProcessHandle::destroyForcibly);
        process.toHandle().destroyForcibly();
    }
}
